namespace Vigil.Bench.Embedded;

/// <summary>A store with its default settings, except that it flushes every commit. Reads return copies.</summary>
internal interface IStore : IDisposable
{
    /// <summary>Writes one pair. Thread-safe.</summary>
    Task PutAsync(byte[] key, byte[] value);

    /// <summary>Writes pairs in one transaction.</summary>
    Task PutAsync((byte[] Key, byte[] Value)[] batch);

    /// <summary>Reads a value, and returns its length.</summary>
    int Get(byte[] key);

    /// <summary>Reads a half-open range, and returns the total length of its keys and values.</summary>
    int Scan(byte[] first, byte[] end);

    /// <summary>Returns the last key of a half-open range.</summary>
    byte[] FindLast(byte[] first, byte[] end);
}
