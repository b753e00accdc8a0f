namespace Vigil.Model;

/// <summary>One version of one key.</summary>
/// <param name="Key">The key, not empty.</param>
/// <param name="Value">The value; may be empty.</param>
/// <param name="CreateRevision">The revision at which the key was last created. 0 for a deletion.</param>
/// <param name="ModRevision">The revision of the write that created this version.</param>
/// <param name="Version">The number of puts since the key was created, starting at 1. 0 for a deletion.</param>
/// <param name="Lease">The attached lease; 0 = none.</param>
internal sealed record KeyValue(
    Blob Key, Blob Value, long CreateRevision, long ModRevision, long Version, long Lease = 0)
{
    /// <summary>Creates the tombstone of a deletion, which has only the key and the revision.</summary>
    public static KeyValue Tombstone(Blob key, long revision) => new(key, Blob.Empty, 0, revision, 0);

    /// <summary>True for the tombstone of a deletion.</summary>
    public bool IsTombstone => Version == 0;

    /// <summary>True when this version created the key.</summary>
    public bool IsCreate => Version != 0 && CreateRevision == ModRevision;

    /// <summary>A readable form for reports.</summary>
    public override string ToString()
    {
        if (IsTombstone)
        {
            return $"{Key} deleted (mod {ModRevision})";
        }

        var lease = Lease == 0 ? "" : $", lease {Lease}";
        return $"{Key}={Value.ToBrief()} (mod {ModRevision}, create {CreateRevision}, version {Version}{lease})";
    }
}
