using System.Runtime.InteropServices;
using LightningDB;

namespace Vigil.Bench.Embedded;

/// <summary>LMDB, with a transaction for each call.</summary>
internal sealed class LmdbAdapter : IStore
{
    private readonly LightningEnvironment _environment;
    private readonly LightningDatabase _database;

    public LmdbAdapter(string directory)
    {
        // The library in the package needs glibc 2.38, so the system's library is preferred.
        NativeLibrary.SetDllImportResolver(
            typeof(LightningEnvironment).Assembly,
            static (_, _, _) => NativeLibrary.TryLoad("liblmdb.so.0", out var library) ? library : 0);
        _environment = new LightningEnvironment(directory, new() { MapSize = 64L << 30 });
        _environment.Open();
        using var transaction = _environment.BeginTransaction();
        _database = transaction.OpenDatabase();
        transaction.Commit().ThrowOnError();
    }

    public Task PutAsync(byte[] key, byte[] value) => PutAsync([(key, value)]);

    public Task PutAsync((byte[] Key, byte[] Value)[] batch)
    {
        using var transaction = _environment.BeginTransaction();
        foreach (var (key, value) in batch)
        {
            transaction.Put(_database, key, value).ThrowOnError();
        }

        transaction.Commit().ThrowOnError();
        return Task.CompletedTask;
    }

    public int Get(byte[] key)
    {
        using var transaction = _environment.BeginTransaction(TransactionBeginFlags.ReadOnly);
        return transaction.Get(_database, key).value.CopyToNewArray().Length;
    }

    public int Scan(byte[] first, byte[] end)
    {
        using var transaction = _environment.BeginTransaction(TransactionBeginFlags.ReadOnly);
        using var cursor = transaction.CreateCursor(_database);
        cursor.SetRange(first);
        var (row, bytes) = (cursor.GetCurrent(), 0);
        while (row.resultCode == MDBResultCode.Success && row.key.AsSpan().SequenceCompareTo(end) < 0)
        {
            bytes += row.key.CopyToNewArray().Length + row.value.CopyToNewArray().Length;
            row = cursor.Next();
        }

        return bytes;
    }

    public byte[] FindLast(byte[] first, byte[] end)
    {
        using var transaction = _environment.BeginTransaction(TransactionBeginFlags.ReadOnly);
        using var cursor = transaction.CreateCursor(_database);
        cursor.SetRange(end);
        return cursor.Previous().key.CopyToNewArray();
    }

    public void Dispose() => _environment.Dispose();
}
