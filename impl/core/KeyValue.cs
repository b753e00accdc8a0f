namespace Vigil.Core;

/// <summary>A version of a key. Immutable.</summary>
/// <remarks>A deletion creates a tombstone: a version with only a key and a modification revision.</remarks>
public sealed class KeyValue
{
    internal KeyValue(Bytes key, Bytes value, long createRevision, long modRevision, long version, long lease)
    {
        Key = key;
        Value = value;
        CreateRevision = createRevision;
        ModRevision = modRevision;
        Version = version;
        Lease = lease;
    }

    /// <summary>The key; never empty.</summary>
    public Bytes Key { get; }

    /// <summary>The value; may be empty.</summary>
    public Bytes Value
    {
        get;

        // For UnreadValues, before anybody else sees the pair.
        internal set;
    }

    /// <summary>The revision at which the key was last created; 0 in a tombstone.</summary>
    public long CreateRevision { get; }

    /// <summary>The revision at which this version was written.</summary>
    public long ModRevision { get; }

    /// <summary>The number of puts since the key was created, including this one; 0 in a tombstone.</summary>
    public long Version { get; }

    /// <summary>The lease that the key is attached to; 0 for none.</summary>
    public long Lease { get; }

    /// <summary>True if this version marks a deletion.</summary>
    public bool IsTombstone => Version == 0;

    internal int SizeBytes => Key.Length + Value.Length;

    internal static KeyValue Tombstone(Bytes key, long modRevision) => new(key, default, 0, modRevision, 0, 0);

    /// <summary>Formats the key, the value and the revisions for people.</summary>
    public override string ToString() =>
        IsTombstone
            ? $"{Key.ToEscapedString()} deleted @{ModRevision}"
            : $"{Key.ToEscapedString()}={Value.ToEscapedString()} @{ModRevision} v{Version} since {CreateRevision}";
}
