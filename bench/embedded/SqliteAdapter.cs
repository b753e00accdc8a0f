using Microsoft.Data.Sqlite;

namespace Vigil.Bench.Embedded;

/// <summary>SQLite in WAL mode, with a table that is clustered by key, and prepared statements.</summary>
internal sealed class SqliteAdapter : IStore
{
    private readonly Lock _writing = new();
    private readonly SqliteConnection _connection;
    private readonly SqliteCommand _put;
    private readonly SqliteCommand _get;
    private readonly SqliteCommand _scan;
    private readonly SqliteCommand _last;

    public SqliteAdapter(string directory)
    {
        _connection = new SqliteConnection($"Data Source={Path.Combine(directory, "db")};Pooling=false");
        _connection.Open();
        Execute("pragma journal_mode=wal; pragma synchronous=full");
        Execute("create table if not exists kv(k blob primary key, v blob) without rowid");
        _put = Prepare("insert or replace into kv values($k, $v)", "$k", "$v");
        _get = Prepare("select v from kv where k = $k", "$k");
        _scan = Prepare("select k, v from kv where k >= $a and k < $b order by k", "$a", "$b");
        _last = Prepare("select k, v from kv where k >= $a and k < $b order by k desc limit 1", "$a", "$b");
    }

    public Task PutAsync(byte[] key, byte[] value)
    {
        lock (_writing)
        {
            Bind(_put, key, value).ExecuteNonQuery();
        }

        return Task.CompletedTask;
    }

    public Task PutAsync((byte[] Key, byte[] Value)[] batch)
    {
        Execute("begin");
        foreach (var (key, value) in batch)
        {
            Bind(_put, key, value).ExecuteNonQuery();
        }

        Execute("commit");
        return Task.CompletedTask;
    }

    public int Get(byte[] key) => Bind(_get, key).ExecuteScalar() is byte[] value ? value.Length : 0;

    public int Scan(byte[] first, byte[] end)
    {
        using var rows = Bind(_scan, first, end).ExecuteReader();
        var bytes = 0;
        while (rows.Read())
        {
            bytes += ((byte[])rows[0]).Length + ((byte[])rows[1]).Length;
        }

        return bytes;
    }

    public byte[] FindLast(byte[] first, byte[] end) => Bind(_last, first, end).ExecuteScalar() as byte[] ?? [];

    /// <remarks>Closing the connection also disposes its commands.</remarks>
    public void Dispose() => _connection.Dispose();

    private static SqliteCommand Bind(SqliteCommand command, params ReadOnlySpan<byte[]> values)
    {
        for (var i = 0; i < values.Length; i++)
        {
            command.Parameters[i].Value = values[i];
        }

        return command;
    }

    private void Execute(string sql)
    {
        using var command = Prepare(sql);
        command.ExecuteNonQuery();
    }

    private SqliteCommand Prepare(string sql, params string[] parameters)
    {
        var command = new SqliteCommand(sql, _connection);
        command.Parameters.AddRange(parameters.Select(name => new SqliteParameter(name, SqliteType.Blob)));
        return command;
    }
}
