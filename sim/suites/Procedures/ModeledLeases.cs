using Google.Protobuf;
using Vigil.Api;
using Vigil.Sim.Harness;

namespace Vigil.Sim.Suites;

/// <summary>The earliest and the latest end of each lease, by the table in docs/server/operations.md.</summary>
internal sealed class ModeledLeases(ModeledCluster cluster)
{
    /// <summary>After so many renewals since a checkpoint, all leases of a TTL may count as renewed.</summary>
    private const int SingleRenewalsMax = 32;

    /// <summary>The number of leases that are looked up after each procedure.</summary>
    private const int Looks = 3;

    private static readonly int[] Renewals = [1, 1, 20];
    private static readonly int[] Ttls = [3, 10, 11, 25, 60, 600];

    /// <summary>Times are rounded up to milliseconds whenever they are written.</summary>
    private static readonly TimeSpan Rounding = TimeSpan.FromMilliseconds(100);

    private readonly List<Lease> _leases = [];
    private readonly List<(TimeSpan At, TimeSpan Ttl)> _renewals = [];

    /// <summary>The procedures during which there may have been no majority to commit a checkpoint.</summary>
    private readonly List<(TimeSpan End, TimeSpan Length)> _outages = [];

    /// <summary>When each member last caught up, and the checkpoint that it had then.</summary>
    private readonly Dictionary<ulong, (TimeSpan At, TimeSpan Checkpoint)> _caughtUp = [];

    /// <summary>A checkpoint was written at this time or later.</summary>
    private TimeSpan _checkpoint;
    private int _elections;
    private long _granted;

    private TimeSpan Now => cluster.Now;

    /// <summary>Grants a lease with a key, or rarely more of one TTL than have their renewals written singly.</summary>
    public async Task GrantAsync()
    {
        var ttl = TimeSpan.FromSeconds(cluster.Draw.OneOf("ttl", Ttls));
        for (var left = cluster.Draw.Chance("many leases", 3) ? SingleRenewalsMax + 3 : 1; left > 0; left--)
        {
            var (asked, lease) = (cluster.DrawAsked(), new Lease(++_granted, ttl));
            var (grant, begin) = (new LeaseGrantRequest { ID = lease.Id, TTL = (long)ttl.TotalSeconds }, Now);
            await cluster.CallAsync(asked, null, (server, to) => Of(server).LeaseGrantAsync(grant, to));
            lease.Restart(begin, Now);
            _leases.Add(lease);
            await cluster.CallAsync(asked, null, (server, to) =>
                new KV.KVClient(server).PutAsync(new() { Key = lease.Key, Lease = lease.Id }, to));
        }
    }

    /// <summary>Renews all leases but the first.</summary>
    public async Task RenewAsync()
    {
        foreach (var lease in _leases.Skip(1))
        {
            await RenewAsync(lease);
        }
    }

    /// <summary>Renews a lease once, or again and again for some seconds.</summary>
    public async Task KeepAsync()
    {
        var kept = _leases.Count == 0 ? null : cluster.Draw.OneOf("kept", _leases);
        for (var left = cluster.Draw.OneOf("renewals", Renewals); kept is not null && left > 0; left--)
        {
            await RenewAsync(kept);
            await cluster.World.Delay(cluster.Options.TickInterval / 2);
            CheckSuccessors();
        }
    }

    /// <summary>Notes that the leader has written a checkpoint now.</summary>
    public void NoteCheckpoint() => _checkpoint = Now;

    /// <summary>Follows what a procedure has done to the leases, and looks some up.</summary>
    /// <param name="begin">When the procedure began. The cluster has settled since.</param>
    public async Task CheckAsync(TimeSpan begin)
    {
        _checkpoint = Max(_checkpoint, begin - cluster.Options.LeaseCheckpointInterval - cluster.Options.TickInterval);
        foreach (var member in cluster.Members.Where(one => one.PresentSince >= begin))
        {
            _caughtUp[member.Id] = (Now, _checkpoint);
            _outages.Add((Now, Now - begin));
        }

        if (cluster.Elections.Count > _elections)
        {
            // Followers learn of a commit with the next heartbeat, and of one that was under way from the next leader.
            var reign = Now - cluster.Elections[Math.Max(0, _elections - 1)];
            var late = _outages.Where(one => one.End >= _checkpoint).Select(static one => one.Length)
                .Append(reign > cluster.Options.LeaseCheckpointInterval / 2 ? Now - begin : TimeSpan.Zero)
                .Max() + (2 * cluster.Options.TickInterval);
            _leases.ForEach(lease => Elect(lease, late));
            (_checkpoint, _elections) = (cluster.Elections[^1], cluster.Elections.Count);
        }

        CheckSuccessors();
        foreach (var lease in _leases.Take(Looks - 1).Union(_leases.TakeLast(1)).ToList())
        {
            await LookUpAsync(lease);
        }
    }

    private static TimeSpan Max(TimeSpan one, TimeSpan other) => one > other ? one : other;

    private static TimeSpan Min(TimeSpan one, TimeSpan other) => one < other ? one : other;

    private static Api.Lease.LeaseClient Of(Grpc.Core.CallInvoker server) => new(server);

    private Task RenewAsync(Lease lease)
    {
        var (asked, begin) = (cluster.DrawAsked(), Now);
        return cluster.CallsTo(asked).AnswerFirstAsync(
            to => Of(cluster.To(asked)).LeaseKeepAlive(to),
            new LeaseKeepAliveRequest { ID = lease.Id },
            answer => answer.ID == lease.Id && IsRight(answer.TTL));

        bool IsRight(long seconds)
        {
            if (seconds == 0)
            {
                return Now >= lease.Earliest - Rounding;
            }

            var mayLive = begin <= lease.Latest + Rounding;
            lease.Restart(begin, Now);
            (lease.RenewedAt, lease.IsExtended) = (Now, false);
            _renewals.Add((Now, lease.Ttl));
            return mayLive && seconds == lease.Ttl.TotalSeconds;
        }
    }

    /// <summary>Checks the time that each member which has all entries would give the leases, if it led now.</summary>
    private void CheckSuccessors()
    {
        var last = cluster.Leader?.Host?.Node?.Status.LogEnd.Index;
        foreach (var member in cluster.Present.Where(one => one.Host?.Node?.Counted.Applied == last))
        {
            foreach (var (lease, left, _) in member.Host?.Node?.LeaseCheckpoints.Known ?? [])
            {
                cluster.Require(
                    !(Now + Max(left, TimeSpan.Zero) + Rounding < _leases.Find(one => one.Id == lease.Id)?.Earliest),
                    Law.LeaseKept,
                    $"as the leader, {member.Name} would give lease {lease.Id} only {left.TotalSeconds:0.0##} s");
            }
        }
    }

    /// <summary>Gives a lease the time that it has under a new leader.</summary>
    /// <param name="lease">The lease.</param>
    /// <param name="late">How late all members may have applied the last checkpoint.</param>
    private void Elect(Lease lease, TimeSpan late)
    {
        var (grace, timeout) = (cluster.Options.LeaseGrace, cluster.Options.ElectionTimeout);
        var (first, isOnly) = (cluster.Elections[_elections], cluster.Elections.Count == _elections + 1);
        var renewals = _renewals.FindAll(one => one.At >= _checkpoint);
        var isKnown = isOnly && lease.Ttl > grace && !(lease.RenewedAt >= _checkpoint)
            && !renewals.Skip(SingleRenewalsMax).Any(one => one.Ttl == lease.Ttl);

        // A member counts from the time at which it applies an entry.
        var (caughtUp, had) = _caughtUp.GetValueOrDefault(cluster.Leader?.Id ?? 0);
        var known = lease.Latest + late + (caughtUp > _checkpoint ? caughtUp - had : TimeSpan.Zero);
        var isShort = lease.Ttl <= grace;
        var least = isShort ? lease.Ttl : lease.IsExtended == false && isOnly ? grace : TimeSpan.Zero;
        var most = timeout + (lease.IsExtended == true ? TimeSpan.Zero : grace);
        lease.IsExtended = isKnown && (lease.IsExtended == true || known + Rounding < first + timeout + grace) ? true
            : lease.IsExtended == false && isOnly && lease.Earliest - Rounding > Now + timeout + grace ? false
            : null;
        lease.Earliest = lease.Earliest > Now ? Max(lease.Earliest, first + least) : lease.Earliest;
        lease.Latest = Min(Now + lease.Ttl + timeout, isKnown ? Max(known, Now + most) : TimeSpan.MaxValue);
        lease.Since = first;
    }

    private async Task LookUpAsync(Lease lease)
    {
        var (asked, begin) = (cluster.DrawAsked(), Now);
        if (await cluster.CallAsync(asked, null, (server, to) =>
            Of(server).LeaseTimeToLiveAsync(new() { ID = lease.Id, Keys = true }, to)) is not { } found)
        {
            return;
        }

        var (left, isGone) = (TimeSpan.FromSeconds(found.TTL), found.GrantedTTL == 0);
        var what = $"at {Now.TotalSeconds:0.0##} s, lease {lease.Id} of {lease.Ttl.TotalSeconds} s has {found.TTL} s"
            + $" left; it must end between {lease.Earliest.TotalSeconds:0.0##} and {lease.Latest.TotalSeconds:0.0##} s";
        var (earliest, latest) = (begin + left, Now + left + TimeSpan.FromSeconds(1));
        cluster.Require(latest >= lease.Earliest - Rounding, Law.LeaseKept, what);

        // Leases that are due together end in groups, one at each tick.
        var overdue = found.TTL < 0 ? _granted * cluster.Options.TickInterval : Rounding;
        cluster.Require(isGone || earliest <= lease.Latest + overdue, Law.LeaseEnds, what);
        if (isGone)
        {
            _leases.Remove(lease);
        }
        else if (found.TTL >= 0)
        {
            cluster.Require(
                found.GrantedTTL == lease.Ttl.TotalSeconds && found.Keys.SequenceEqual([lease.Key]),
                Law.Reported,
                $"lease {lease.Id} is reported as {found.ToText()}");

            // The election time-out that a leader adds is not passed on to the next one.
            lease.Earliest = Max(lease.Earliest, Min(earliest, lease.Since + lease.Ttl));
            lease.Latest = Min(lease.Latest, latest);
        }
    }

    private sealed class Lease(long id, TimeSpan ttl)
    {
        public long Id => id;

        public TimeSpan Ttl => ttl;

        public ByteString Key { get; } = ByteString.CopyFromUtf8($"lease{id}");

        public TimeSpan Earliest { get; set; }

        public TimeSpan Latest { get; set; }

        /// <summary>The time of its grant, its last renewal or the last election.</summary>
        public TimeSpan Since { get; set; }

        public TimeSpan? RenewedAt { get; set; }

        /// <summary>Whether a new leader has given it the grace since its last renewal; null if unknown.</summary>
        public bool? IsExtended { get; set; } = false;

        /// <summary>Gives it its TTL, at some time during a call.</summary>
        public void Restart(TimeSpan begin, TimeSpan end) =>
            (Since, Earliest, Latest) = (begin, begin + ttl, end + ttl);
    }
}
