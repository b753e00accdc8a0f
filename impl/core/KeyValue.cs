namespace Vigil.Core;

/// <summary>Represents an immutable version of a key, with its value and metadata.</summary>
/// <remarks>
/// Deleting a key creates a tombstone, which is a version that has only a key and a modification revision.
/// </remarks>
public sealed class KeyValue
{
    /// <summary>
    /// Initializes a new instance of the <see cref="KeyValue"/> class with the values of its properties.
    /// </summary>
    public KeyValue(Bytes key, Bytes value, long createRevision, long modRevision, long version, long lease)
    {
        Key = key;
        Value = value;
        CreateRevision = createRevision;
        ModRevision = modRevision;
        Version = version;
        Lease = lease;
    }

    /// <summary>Gets the key, which is never empty.</summary>
    public Bytes Key { get; }

    /// <summary>Gets the value, which can be empty.</summary>
    public Bytes Value
    {
        get;

        // For UnreadValues, before anybody else sees the pair.
        internal set;
    }

    /// <summary>Gets the revision at which the key was last created, or 0 for a tombstone.</summary>
    public long CreateRevision { get; }

    /// <summary>Gets the revision at which this version was written.</summary>
    public long ModRevision { get; }

    /// <summary>
    /// Gets the number of puts since the key was created, including the put of this version, or 0 for a tombstone.
    /// </summary>
    public long Version { get; }

    /// <summary>Gets the ID of the lease that the key is attached to, or 0 if the key has no lease.</summary>
    public long Lease { get; }

    /// <summary>Gets a value that indicates whether this version marks the deletion of the key.</summary>
    public bool IsTombstone => Version == 0;

    internal int SizeBytes => Key.Length + Value.Length;

    internal static KeyValue Tombstone(Bytes key, long modRevision) => new(key, default, 0, modRevision, 0, 0);

    /// <summary>Returns the same pair without keeping the store's pages and chunks alive.</summary>
    internal KeyValue Detach() => Key.IsSmallPart || Value.IsSmallPart
        ? new(Key.Detach(), Value.Detach(), CreateRevision, ModRevision, Version, Lease)
        : this;

    /// <summary>Formats the key, the value and the revisions as readable text.</summary>
    public override string ToString() =>
        IsTombstone
            ? $"{Key.ToEscapedString()} deleted @{ModRevision}"
            : $"{Key.ToEscapedString()}={Value.ToEscapedString()} @{ModRevision} v{Version} since {CreateRevision}";
}
