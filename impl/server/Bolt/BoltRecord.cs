namespace Vigil.Server.Bolt;

/// <summary>A key to be written to a bucket, with a value that is read only when its page is written.</summary>
/// <param name="Key">Never empty.</param>
/// <param name="Length">The length of the value in bytes.</param>
/// <param name="Read">Reads the value.</param>
internal readonly record struct BoltRecord(byte[] Key, int Length, Func<byte[]> Read)
{
    /// <summary>A record whose value is in memory.</summary>
    public static BoltRecord Of(ReadOnlySpan<byte> key, byte[] value) => new(key.ToArray(), value.Length, () => value);
}
