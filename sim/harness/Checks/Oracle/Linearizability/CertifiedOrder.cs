using Vigil.Model;

namespace Vigil.Sim.Harness;

/// <summary>
/// The order of writes that explains every response: the changes of each revision, and the operation that made them.
/// </summary>
internal sealed class CertifiedOrder
{
    private readonly IReadOnlyList<Change>[] _changes;
    private readonly int[] _writers;

    internal CertifiedOrder(IReadOnlyList<Change>[] changes, int[] writers)
    {
        _changes = changes;
        _writers = writers;
    }

    /// <summary>The largest revision; 1 when nothing was written.</summary>
    public long LastRevision => _changes.Length - 1;

    /// <summary>
    /// The changes of a revision in sub-revision order; empty for revisions below 2 and above the last.
    /// </summary>
    public IReadOnlyList<Change> Changes(long revision) =>
        revision >= 2 && revision < _changes.Length ? _changes[revision] : [];

    /// <summary>The index of the operation that created a revision; −1 for none.</summary>
    public int Writer(long revision) => revision >= 2 && revision < _writers.Length ? _writers[revision] : -1;
}
