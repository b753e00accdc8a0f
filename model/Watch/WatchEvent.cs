namespace Vigil.Model;

/// <summary>One event as delivered by a watch.</summary>
/// <param name="Type">Put or delete.</param>
/// <param name="Kv">The pair after the change; for a deletion only the key and mod_revision are set.</param>
/// <param name="PrevKv">
/// The pair before the change; null when it was not requested, is compacted, or did not exist.
/// </param>
internal sealed record WatchEvent(ChangeType Type, KeyValue Kv, KeyValue? PrevKv)
{
    /// <summary>The revision of the event.</summary>
    public long Revision => Kv.ModRevision;

    /// <summary>Whether both events report the same change, even if they differ in what they say about it.</summary>
    public bool IsSameChange(WatchEvent other) =>
        Revision == other.Revision && Type == other.Type && Kv.Key == other.Kv.Key;

    /// <summary>A readable form for reports.</summary>
    public override string ToString() => $"{(Type == ChangeType.Put ? "PUT" : "DELETE")} {Kv}";
}
