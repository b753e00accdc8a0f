using Google.Protobuf;
using Vigil.Api;
using Vigil.Api.Peers;
using Vigil.Core;
using Vigil.Raft;

namespace Vigil.Replica;

/// <summary>
/// The leader's part of <see cref="LeaseCheckpoints"/>: it continues with the times that it knows, writes them to the
/// log, and decides which renewals are written too. Used by the node's loop only.
/// </summary>
/// <remarks>
/// On a server, only the first renewal after a grant or a checkpoint is written, so a lease that is kept alive costs
/// at most one entry for each <see cref="NodeOptions.LeaseCheckpointInterval"/>. An embedded store writes every renewal
/// with its date.
/// </remarks>
internal sealed class LeaseCheckpointer(RaftNode raft, ReplicatedState machine, NodeOptions options)
{
    /// <summary>Keeps an entry below 400 KB.</summary>
    private const int LeasesPerEntry = 10_000;

    /// <summary>
    /// The renewals after a checkpoint that are written one by one; each further entry is for all leases of a TTL.
    /// Thousands of entries would exceed the limit on waiting proposals.
    /// </summary>
    private const int MaxSingleRenewals = 32;

    /// <summary>The index of a checkpoint that Raft has not accepted yet.</summary>
    private const long NotProposed = long.MaxValue;

    /// <summary>The leases that a new leader has extended since their last renewal.</summary>
    private readonly LeaseTable<LeaseGrant> _extended = new(machine.Store.Scale);

    /// <summary>Who waits until the next checkpoint is applied.</summary>
    private readonly List<CheckpointRequest> _requests = [];

    /// <summary>The last term in which this member continued with the known times.</summary>
    private long _term;

    /// <summary>The index of this term's last checkpoint; 0 if no lease has needed one.</summary>
    private long _index;

    /// <summary>The tick of the next checkpoint.</summary>
    private long _due;

    /// <summary>The renewals that were written since the last checkpoint.</summary>
    private long _renewals;

    /// <summary>The last term that <see cref="Announce"/> has marked.</summary>
    private long _announcedTerm;

    /// <summary>The <see cref="LeaseClock.Origin"/> when the last checkpoint was dated.</summary>
    private long _origin;

    /// <summary>The date at which <see cref="RecordDate"/> writes next.</summary>
    private long _nextDate;

    private LeaseCheckpoints Checkpoints => machine.LeaseCheckpoints;

    private bool IsLeading => raft.Role == RaftRole.Leader && Checkpoints.Term == raft.Term;

    /// <summary>Marks a term of an embedded store as one in which every renewal is written.</summary>
    /// <remarks>
    /// It precedes the write of the term's first entry. The two entries then become durable together, so a kill can't
    /// leave a term that makes the next start forget all times.
    /// </remarks>
    public void Announce()
    {
        if (Checkpoints.Clock is { } clock && raft.Role == RaftRole.Leader && _announcedTerm != raft.Term)
        {
            _announcedTerm = raft.Term;
            ProposeDate(clock.Now);
        }
    }

    /// <summary>Resumes leases after an election, and proposes a checkpoint if one is due.</summary>
    /// <remarks>It follows <see cref="LeaderLeases.PromoteIfLeader"/>, and precedes the answers to reads.</remarks>
    /// <param name="ticks">The loop's tick count.</param>
    public void Advance(long ticks)
    {
        // Not when no time is known: the renewal of a whole TTL also forgets the times of abandoned leases.
        if (!IsLeading || (_extended.Count > 0 && machine.Lessor.Measured == 0))
        {
            _extended.Clear();
        }

        machine.LeaseMemory.Report(Checkpoints.MemoryBytes, _extended.MemoryBytes);
        if (!IsLeading)
        {
            Answer();
            return;
        }

        if (_term != raft.Term)
        {
            (_term, _index, _due) = (raft.Term, 0, ticks);
            Resume();
        }

        if (Checkpoints is { Clock: { } clock, IsEmpty: false })
        {
            RecordDate(clock);
        }

        if (ticks >= _due || _index == NotProposed || (_index == 0 && !Checkpoints.IsEmpty))
        {
            _due = ticks + (long)(options.LeaseCheckpointInterval / options.TickInterval);
            _renewals = 0;
            Propose();
        }

        if (_index <= machine.Applied)
        {
            Answer();
        }
    }

    /// <summary>Makes a checkpoint due.</summary>
    public void Request(CheckpointRequest request)
    {
        _requests.Add(request);
        _due = 0;
    }

    /// <summary>Renews leases, of which some are long.</summary>
    public void Renew(LeaseRenewal renewal)
    {
        if (!IsLeading || _term != raft.Term)
        {
            renewal.TrySetException(EtcdErrors.LeaderChanged.ToException());
            return;
        }

        if (Checkpoints.Clock is { } clock)
        {
            RenewWithDates(renewal, clock);
            return;
        }

        var ttls = new List<long>(renewal.Ids.Length);
        var proposals = new List<Proposal>();
        var coveredTtls = new HashSet<long>();
        foreach (var id in renewal.Ids)
        {
            _extended.Remove(id);
            var seconds = machine.Lessor.KeepAlive(id);
            ttls.Add(seconds);

            // A checkpoint that is not applied yet has the time from before this renewal.
            var isKnown = Checkpoints.IsLong(seconds) && (_index > machine.Applied || Checkpoints.Contains(id));
            if (isKnown && !coveredTtls.Contains(seconds))
            {
                var renewed = Renewed(id, seconds);
                coveredTtls.Add(renewed.RenewedSeconds);
                proposals.Add(ProposalOf(renewed));
            }
        }

        renewal.TrySetResult(([.. ttls], proposals));
    }

    private void RenewWithDates(LeaseRenewal renewal, LeaseClock clock)
    {
        var ttls = Array.ConvertAll(renewal.Ids, machine.Lessor.KeepAlive);
        var renewed = new LeaseTimes { Term = _term, UtcTicks = clock.Now };
        var leases = renewal.Ids.Where((_, i) => ttls[i] > 0).Select(machine.Store.FindGrant).OfType<LeaseInfo>();
        renewed.Times.Add(leases.Select(static lease =>
            LeaseCheckpoints.Write(Core.Lease.Of(lease), TimeSpan.FromSeconds(lease.Seconds), isExtended: false)));
        renewal.TrySetResult((ttls, [ProposalOf(renewed)]));
    }

    /// <summary>Keeps the dates in the log usable when the wall clock is wrong.</summary>
    /// <remarks>
    /// A jump forward would shorten the times that are dated before it, so they are written again. If the next start
    /// finds the wall clock behind, it continues from the last date. That date is written whenever the uptime has
    /// doubled, so at least half of a run counts.
    /// </remarks>
    private void RecordDate(LeaseClock clock)
    {
        var (origin, now) = (clock.Origin, clock.Now);
        if (origin - _origin > options.TickInterval.Ticks)
        {
            _due = 0;
        }
        else if (now >= _nextDate)
        {
            _nextDate = now + Math.Max(TimeSpan.TicksPerSecond, now - origin);
            ProposeDate(now);
        }
    }

    private void ProposeDate(long date) =>
        raft.Propose(ProposalOf(new LeaseTimes { Term = raft.Term, UtcTicks = date }).ToByteArray());

    private LeaseTimes Renewed(long id, long seconds) =>
        new() { Term = _term, Renewed = id, RenewedSeconds = ++_renewals > MaxSingleRenewals ? seconds : 0 };

    /// <remarks>Earlier builds see only the alarm request, which changes nothing.</remarks>
    private static Proposal ProposalOf(LeaseTimes checkpoint) =>
        new() { Alarm = new AlarmRequest(), Leases = checkpoint };

    private void Answer()
    {
        _requests.ForEach(static request => request.TrySetResult(true));
        _requests.Clear();
    }

    /// <remarks>
    /// The holder may have been unable to renew while there was no leader. It gets the grace once, or a lease would
    /// never end while leaders keep changing. An embedded store gives no grace.
    /// </remarks>
    private void Resume()
    {
        _extended.Clear();
        if (Checkpoints.Clock is not null)
        {
            Checkpoints.Limit(machine.Lessor);
            return;
        }

        foreach (var (lease, left, isExtended) in Checkpoints.Known)
        {
            var least = options.ElectionTimeout + (isExtended ? TimeSpan.Zero : options.LeaseGrace);
            machine.Lessor.Limit(lease, left > least ? left : least);
            if (isExtended || left < least)
            {
                _extended.Set(new LeaseGrant(lease.Id, lease.Grant));
            }
        }
    }

    /// <remarks>
    /// An embedded store writes only the date, and the times that its dates no longer give. It can therefore open and
    /// close on a full disk, however many leases it has.
    /// </remarks>
    private void Propose()
    {
        var clock = machine.Lessor.Measured == 0 ? null : Checkpoints.Clock;
        _origin = clock?.Origin ?? 0;
        var leases = machine.Lessor.Measured == 0 ? [] : LeaseList.RowsOf(machine.Store.ListLeases());
        var chunks = leases.Where(lease => Checkpoints.IsLong(lease.Seconds))
            .Select(lease => (Lease: lease, Left: machine.Lessor.LeftOf(lease.Id)))
            .Where(one => !Checkpoints.IsDated(one.Lease.Id, one.Left, tolerance: options.TickInterval / 10))
            .Select(one => LeaseCheckpoints.Write(
                one.Lease, one.Left, (_extended.Find(one.Lease.Id)?.Grant ?? 0) == one.Lease.Grant))
            .Chunk(LeasesPerEntry);
        ReadOnlyMemory<byte>[] entries =
        [
            .. (clock is null ? chunks : chunks.DefaultIfEmpty([]))
                .Select(times => new LeaseTimes { Term = _term, Times = { times }, UtcTicks = clock?.Now ?? 0 })
                .Select(static checkpoint => ProposalOf(checkpoint).ToByteArray()),
        ];
        _index = entries.Length == 0 ? 0 : raft.Propose(entries) ? raft.Log.Last : NotProposed;
    }
}
