namespace Vigil.Server.Bolt;

/// <summary>A key and its value. Shares the memory of its page.</summary>
/// <param name="Key">Never empty.</param>
/// <param name="Value">The value; for a bucket its head, and its items if they are few.</param>
/// <param name="IsBucket">Whether it is a bucket.</param>
internal readonly record struct BoltItem(ReadOnlyMemory<byte> Key, ReadOnlyMemory<byte> Value, bool IsBucket)
{
    /// <summary>In a branch, the page with the keys from this one up to the next item's; otherwise 0.</summary>
    public ulong Child { get; init; }
}
