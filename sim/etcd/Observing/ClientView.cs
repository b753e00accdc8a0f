using Vigil.Model;
using Vigil.Sim.Engine;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Etcd;

/// <summary>What the servers have seen of one client machine.</summary>
/// <param name="machine">The machine.</param>
internal sealed class ClientView(SimMachine machine)
{
    private readonly List<Baseline> _baselines = [];

    public SimMachine Machine => machine;

    public string Name => machine.Name;

    /// <summary>Whether the client's program is running, and has not returned.</summary>
    public bool IsAtWork =>
        machine is { IsAlive: true, IsPaused: false, IsStopping: false, Completion.IsCompleted: false };

    /// <summary>The member of the last call; null before the first call.</summary>
    public string? LastMember { get; set; }

    /// <summary>The last response that a member has sent, with the method of its call.</summary>
    public (string? Method, Frame Frame) LastResponse { get; set; }

    /// <summary>The highest revision in the responses that have arrived.</summary>
    public long HighestRevision { get; set; }

    /// <summary>Whether a fault has ended one of the client's watches.</summary>
    public bool HasLostWatch { get; set; }

    /// <summary>The IDs of the leases that the client was granted.</summary>
    public List<long> Leases { get; } = [];

    /// <summary>The keys that the client has put.</summary>
    public SortedSet<Blob> Keys { get; } = [];

    /// <summary>The watch streams. Closed streams are removed when the next stream opens.</summary>
    public List<WatchObserver> Streams { get; } = [];

    /// <summary>The members at which the client has a watch.</summary>
    public IEnumerable<string> WatchedMembers =>
        Streams.Where(static stream => stream.HasWatches).Select(static stream => stream.Member);

    /// <summary>Whether the client has not called yet, or has lost a watch and has no watch now.</summary>
    public bool IsConnecting => LastMember is null || (HasLostWatch && !WatchedMembers.Any());

    /// <summary>Records a read whose response has arrived.</summary>
    public void AddRead(KeyRange range, long revision) => _baselines.Add(new Baseline(range, revision, IsRead: true));

    /// <summary>Records a watch that delivers the changes after a revision.</summary>
    /// <returns>The revision of a read of the range that directly preceded the watch; null for none.</returns>
    public long? AddWatch(KeyRange range, long after)
    {
        var previous = _baselines.FindLast(baseline => baseline.Covers(range));
        _baselines.Add(new Baseline(range, after, IsRead: false));
        return previous is { IsRead: true } ? previous.Revision : null;
    }

    /// <summary>The revisions of the client's reads of a range, and of a watch with which the client began.</summary>
    public IEnumerable<long> BaselinesOf(KeyRange range) => _baselines
        .Where(baseline => baseline.Covers(range))
        .Where(static (baseline, index) => baseline.IsRead || index == 0)
        .Select(static baseline => baseline.Revision);

    private sealed record Baseline(KeyRange Range, long Revision, bool IsRead)
    {
        public bool Covers(KeyRange other) => Range.Contains(other.Key);
    }
}
