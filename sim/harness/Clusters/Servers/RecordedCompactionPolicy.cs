using Vigil.Core;

namespace Vigil.Sim.Harness;

/// <summary>
/// A member's compaction policy whose decisions are recorded in the history as calls with unknown outcomes. Checks
/// what it compacts against what it was shown.
/// </summary>
internal sealed class RecordedCompactionPolicy : ICompactionPolicy
{
    /// <summary>How often revision-based compaction checks the revision, in place of minutes in production.</summary>
    public static readonly TimeSpan RevisionInterval = TimeSpan.FromSeconds(4);

    private readonly string _member;
    private readonly HistoryRecorder _history;
    private readonly Action<Law, string> _fail;
    private readonly ICompactionPolicy _policy;

    /// <summary>How long history is kept; null for revision-based compaction.</summary>
    private readonly TimeSpan? _period;
    private readonly long _revisions;

    /// <summary>The newest revision at each check.</summary>
    private readonly List<(TimeSpan At, long Revision)> _looks = [];
    private long _decided;

    private RecordedCompactionPolicy(
        string member, ICompactionPolicy policy, WorldOptions world, HistoryRecorder history, Action<Law, string> fail)
    {
        _member = member;
        _policy = policy;
        _history = history;
        _fail = fail;
        _period = world.KeepsMs > 0 ? TimeSpan.FromMilliseconds(world.KeepsMs) : null;
        _revisions = world.KeepsRevisions;
    }

    /// <summary>Returns the factory for the members' policies; null when they keep all history.</summary>
    public static Func<string, ICompactionPolicy>? FactoryFor(
        WorldOptions world, HistoryRecorder history, Action<Law, string> fail)
    {
        if (world is { KeepsMs: 0, KeepsRevisions: 0 })
        {
            return null;
        }

        return member => new RecordedCompactionPolicy(
            member,
            world.KeepsMs > 0
                ? new PeriodicCompaction(TimeSpan.FromMilliseconds(world.KeepsMs))
                : new RevisionCompaction(world.KeepsRevisions),
            world,
            history,
            fail);
    }

    /// <summary>
    /// Checks, long after the last write, that all but the configured number of revisions were compacted.
    /// Period-based compaction is only checked on a single server, which is idle for much longer than any period.
    /// </summary>
    public static void CheckCompactedRevisions(WorldOptions world, WatchableStore store, Action<Law, string> fail)
    {
        var (revision, compacted) = (store.CurrentRevision, store.CompactRevision);
        var due = world.KeepsMs > 0
            ? world.Members == 0 ? revision : 0
            : world.KeepsRevisions > 0 ? revision - world.KeepsRevisions : 0;
        if (compacted < due)
        {
            fail(
                Law.HistoryKept,
                $"A store at revision {revision} is compacted at {compacted}, though its policy required "
                + $"{due} long ago.");
        }
    }

    /// <summary>
    /// Checks that automatic compaction stops when there are no writes: the leader compacts at most once more, and
    /// may have been elected just now. That compaction may end alarms, each with an entry.
    /// </summary>
    public static async Task CheckRestAsync(
        WorldOptions world, SimCluster cluster, TimeProvider clock, Action<Law, string> fail)
    {
        if (world is { KeepsMs: 0, KeepsRevisions: 0 })
        {
            return;
        }

        var (before, alarms) = (Committed(), Alarms());
        await Task.Delay(5 * RevisionInterval, clock);
        if (Committed() > before + 2 + Math.Max(0, alarms - Alarms()))
        {
            fail(
                Law.HistoryKept,
                $"There were no writes, but automatic compaction committed {Committed() - before} entries.");
        }

        long Committed() => cluster.Members.Max(member => member.Node?.Status.Committed ?? 0);

        int Alarms() => cluster.Assemblies.Select(static one => one.Member.Alarms.List(Api.AlarmType.None).Count)
            .DefaultIfEmpty(0).Max();
    }

    public TimeSpan Interval => _period is null ? RevisionInterval : _policy.Interval;

    public long? Decide(TimeSpan now, long revision)
    {
        _looks.Add((now, revision));
        var decided = _policy.Decide(now, revision);
        if (decided > _decided)
        {
            _decided = decided.Value;
            _history.Invoke(Operation.Upkeep, new Model.CompactRequest(_decided));
        }

        return decided;
    }

    public void Done(TimeSpan now, long compacted)
    {
        _policy.Done(now, compacted);
        var old = _period is { } period
            ? _looks.Where(look => look.At <= now - period).Select(look => look.Revision).DefaultIfEmpty(0).Max()
            : _looks.Max(look => look.Revision) - _revisions;
        if (compacted > old)
        {
            _fail(
                Law.HistoryKept,
                _period is { } kept
                    ? $"{_member} compacted at {compacted}, though {kept.TotalSeconds} s before the newest revision "
                        + $"was {old}."
                    : $"{_member} compacted at {compacted}, though it must keep everything from {old} on.");
        }
    }
}
