namespace Vigil.Model;

/// <summary>
/// Discards every version superseded at or before <paramref name="Revision"/>. Does not create a revision.
/// </summary>
/// <param name="Revision">
/// The revision to compact at: above the compacted revision, and at most the current one.
/// </param>
internal sealed record CompactRequest(long Revision) : Request
{
    /// <summary>A readable form for reports.</summary>
    public override string ToString() => $"compact {Revision}";
}
