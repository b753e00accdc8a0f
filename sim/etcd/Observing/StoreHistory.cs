using System.Text;
using Vigil.Model;
using Vigil.Seams;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Etcd;

/// <summary>Records each revision when the first member applies it. Compaction doesn't affect this record.</summary>
internal sealed class StoreHistory(SimWorld world)
{
    /// <summary>The name of the store in the trace.</summary>
    public const string TraceName = "etcd";

    /// <summary>The changes by revision. The first write has revision 2.</summary>
    private readonly List<Change[]> _revisions = [[], []];

    /// <summary>The last revision.</summary>
    public long Revision => _revisions.Count - 1;

    /// <summary>The changes, indexed by revision.</summary>
    public IReadOnlyList<Change[]> Revisions => _revisions;

    /// <summary>The virtual time of the last revision.</summary>
    public TimeSpan ChangedAt { get; private set; }

    /// <summary>Whether the trace gets a line for each revision.</summary>
    public bool IsTraced { get; init; } = true;

    /// <summary>The beginning of a revision's trace line.</summary>
    public static string LabelOf(long revision) => $"revision {revision}: ";

    /// <summary>Converts a version of a key to the public form.</summary>
    public static EtcdEvent ToEvent(KeyValue kv) => new(
        Encoding.UTF8.GetString(kv.Key.Span),
        kv.IsTombstone ? null : Encoding.UTF8.GetString(kv.Value.Span),
        kv.ModRevision);

    /// <summary>Begins to record the writes of a store.</summary>
    public void Observe(Core.WatchableStore store) => store.OnWritten = Record;

    /// <summary>Forgets the revisions that a restored store lacks, and begins to record its writes.</summary>
    public void RollBack(Core.WatchableStore restored)
    {
        var count = (int)restored.CurrentRevision + 1;
        _revisions.RemoveRange(count, _revisions.Count - count);
        Observe(restored);
    }

    /// <summary>Returns the changes of a range from a revision on.</summary>
    public IEnumerable<Change> Since(long revision, KeyRange range) => _revisions
        .Skip((int)Math.Clamp(revision, 0, _revisions.Count))
        .SelectMany(static changes => changes)
        .Where(change => range.Contains(change.Kv.Key));

    private static Change ToChange(Core.Event change)
    {
        var kv = change.Kv;
        var (key, value) = (Blob.Wrap(kv.Key.Span.ToArray()), Blob.Wrap(kv.Value.Span.ToArray()));
        return new Change(
            kv.IsTombstone ? ChangeType.Delete : ChangeType.Put,
            new KeyValue(key, value, kv.CreateRevision, kv.ModRevision, kv.Version, kv.Lease),
            PrevKv: null,
            change.Revision.Sub);
    }

    private void Record(ReadOnlySpan<Core.Event> lastWrite)
    {
        var revision = lastWrite[0].Revision.Main;
        Invariant.Holds(revision <= Revision + 1, "Each store is observed before it applies a write.");
        if (revision <= Revision)
        {
            return;
        }

        var changes = Array.ConvertAll(lastWrite.ToArray(), ToChange);
        _revisions.Add(changes);
        ChangedAt = world.Scheduler.Now;
        if (IsTraced && world.Trace is not null && changes[0].Kv.Key != EtcdScript.OtherKey)
        {
            world.Log(TraceName, LabelOf(Revision) + EtcdText.List(changes.Select(static one => EtcdText.Of(one.Kv))));
        }
    }
}
