using RocksDbSharp;

namespace Vigil.Bench.Embedded;

/// <summary>RocksDB with synchronous writes.</summary>
internal sealed class RocksDbAdapter(string directory) : IStore
{
    private readonly RocksDb _database = RocksDb.Open(new DbOptions().SetCreateIfMissing(), directory);
    private readonly WriteOptions _flushed = new WriteOptions().SetSync(true);

    public Task PutAsync(byte[] key, byte[] value)
    {
        _database.Put(key, value, cf: null, _flushed);
        return Task.CompletedTask;
    }

    public Task PutAsync((byte[] Key, byte[] Value)[] batch)
    {
        using var writes = new WriteBatch();
        foreach (var (key, value) in batch)
        {
            writes.Put(key, value);
        }

        _database.Write(writes, _flushed);
        return Task.CompletedTask;
    }

    public int Get(byte[] key) => _database.Get(key).Length;

    public int Scan(byte[] first, byte[] end)
    {
        using var rows = _database.NewIterator();
        var bytes = 0;
        for (rows.Seek(first); rows.Valid() && rows.Key() is var key && key.SequenceCompareTo(end) < 0; rows.Next())
        {
            bytes += key.Length + rows.Value().Length;
        }

        return bytes;
    }

    public byte[] FindLast(byte[] first, byte[] end)
    {
        using var rows = _database.NewIterator();
        return rows.Seek(end).Prev().Key();
    }

    public void Dispose() => _database.Dispose();
}
