namespace Vigil.Core;

/// <summary>A key-value pair that refers to the store's bytes, and needs no allocation.</summary>
internal readonly ref struct PairView
{
    public PairView(KeyValue kv)
    {
        Key = kv.Key.Span;
        Value = kv.Value.Span;
        CreateRevision = kv.CreateRevision;
        ModRevision = kv.ModRevision;
        Version = kv.Version;
        Lease = kv.Lease;
    }

    public PairView(scoped in IndexEntry entry, ReadOnlySpan<byte> value)
    {
        Key = entry.Key.Span;
        Value = value;
        CreateRevision = entry.Version.CreateRevision;
        ModRevision = entry.Version.ModRevision;
        Version = entry.Version.Number;
        Lease = entry.Version.Lease;
    }

    public ReadOnlySpan<byte> Key { get; }

    public ReadOnlySpan<byte> Value { get; }

    public long CreateRevision { get; }

    public long ModRevision { get; }

    public long Version { get; }

    public long Lease { get; }
}
