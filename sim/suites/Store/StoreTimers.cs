using Vigil.Core;
using Vigil.Model;
using Vigil.Sim.Harness;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Suites;

/// <summary>
/// The timers of a program that embeds the store: leases expire, and history is compacted by a policy. The model
/// follows them, and they must be neither early nor late.
/// </summary>
internal sealed class StoreTimers : IDisposable
{
    /// <summary>The ID of the lease that a busy program grants and revokes. No other call uses this ID.</summary>
    private const long BusyLease = 0x7e57;

    private static readonly int[] LeaseSeconds = [2, 5, 600, 200_000];
    private static readonly int[] WaitsMs = [1, 999, 2_000, 5_000, 420_000, 3_600_000];
    private static readonly int[] PeriodSeconds = [600, 3_600, 10_800];

    /// <summary>Leases that are due together end in groups, with a pause after each.</summary>
    private static readonly TimeSpan MaxOverdue = TimeSpan.FromSeconds(2);

    /// <summary>The time between the calls of a busy program. It is less than the pause between expirations.</summary>
    private static readonly TimeSpan BusyInterval = TimeSpan.FromMilliseconds(300);
    private static readonly TimeSpan LongestBusyWait = TimeSpan.FromSeconds(5);

    private readonly SimWorld _world;
    private readonly WorkloadRandom _draw;
    private readonly WatchableStore _store;
    private readonly Func<State> _model;
    private readonly Action<Request, bool> _change;
    private readonly Lessor _lessor;
    private readonly LeaseExpiry _expiry;
    private readonly AutoCompactor _compactor;

    /// <summary>The policy keeps the history of this period, or so many revisions; the other one is zero.</summary>
    private readonly (TimeSpan Period, long Revisions) _retention;

    /// <summary>The longest time for which the policy keeps history that it could drop.</summary>
    private readonly TimeSpan _maxLag;
    private readonly SortedDictionary<long, (long Seconds, TimeSpan End)> _leases = [];

    /// <summary>The revision at each time at which the clock stood still.</summary>
    private readonly SortedDictionary<TimeSpan, long> _revisions = [];

    /// <param name="world">The world, whose clock the timers use.</param>
    /// <param name="draw">Makes the choices.</param>
    /// <param name="store">The store, which is empty.</param>
    /// <param name="model">Gets the model.</param>
    /// <param name="change">Gives the model a change, and whether the store has accepted it.</param>
    public StoreTimers(
        SimWorld world, WorkloadRandom draw, WatchableStore store, Func<State> model, Action<Request, bool> change)
    {
        (_world, _draw, _store, _model, _change) = (world, draw, store, model, change);
        _lessor = new Lessor(store, world.Clock, world.Test);
        _expiry = new LeaseExpiry(_lessor, world.Clock);
        _retention = draw.Chance("keeps a period", 50)
            ? (TimeSpan.FromSeconds(draw.OneOf("period", PeriodSeconds)), 0)
            : (TimeSpan.Zero, 1 + draw.Below("retention", 8));
        ICompactionPolicy policy = _retention.Revisions == 0
            ? new PeriodicCompaction(_retention.Period)
            : new RevisionCompaction(_retention.Revisions);

        // A period is compacted at every tenth look, to a revision that was noted at an earlier one.
        _maxLag = ((_retention.Revisions == 0 ? 12 : 1) * policy.Interval) + TimeSpan.FromMilliseconds(1);
        _compactor = new AutoCompactor(store, policy, world.Clock);
    }

    private TimeSpan Now => _world.Scheduler.Now;

    /// <summary>Grants, revokes, renews or looks up a lease.</summary>
    public void UseLease(long id) => _draw.OneOf<Action<long>>("use of lease", [Grant, Grant, Revoke, Renew, Find])(id);

    /// <summary>Lets time pass.</summary>
    /// <param name="interrupt">Makes other calls; it is called wherever a timer releases the store's lock.</param>
    public async Task WaitAsync(Action interrupt)
    {
        _revisions[Now] = _model().Revision;
        var left = TimeSpan.FromMilliseconds(_draw.OneOf("wait", WaitsMs));
        var isBusy = left <= LongestBusyWait && _draw.Chance("stays busy", 50);
        while (isBusy && left > BusyInterval)
        {
            await PassAsync(BusyInterval);
            left -= BusyInterval;
            Grant(BusyLease, seconds: 600);
            Revoke(BusyLease);
        }

        await PassAsync(left);
        foreach (var (id, lease) in _leases)
        {
            Require(Now <= lease.End + MaxOverdue, Law.LeaseEnds, $"lease {id} has outlived its end at {lease.End}");
        }

        var due = Droppable(Now - _maxLag);
        Require(_store.CompactRevision >= due, Law.HistoryKept, $"the history below revision {due} is still kept");

        async Task PassAsync(TimeSpan time)
        {
            _store.Lock.OnReleased = OnReleased;
            await _world.Delay(time);
            _store.Lock.OnReleased = null;
        }

        void OnReleased()
        {
            _store.Lock.OnReleased = null;
            Follow();
            interrupt();
            _revisions[Now] = _model().Revision;
            _store.Lock.OnReleased = OnReleased;
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _expiry.Dispose();
        _compactor.Dispose();
    }

    /// <summary>Gives the model what a timer has done under its last hold of the store's lock.</summary>
    private void Follow()
    {
        foreach (var (id, lease) in _leases.Where(lease => _store.FindLease(lease.Key) is null).ToList())
        {
            Require(Now >= lease.End, Law.LeaseKept, $"lease {id} has expired before its end at {lease.End}");
            _leases.Remove(id);
            _change(new LeaseRevokeRequest(id), true);
        }

        if (_store.CompactRevision is var compacted && compacted > _model().CompactRevision)
        {
            _revisions[Now] = _model().Revision;
            Require(compacted <= Droppable(Now), Law.HistoryKept, $"the history is compacted at {compacted}");
            _change(new CompactRequest(compacted), true);
        }
    }

    /// <summary>The highest revision at which the policy may compact at a time.</summary>
    private long Droppable(TimeSpan at) =>
        _revisions.LastOrDefault(one => one.Key <= at - _retention.Period).Value - _retention.Revisions;

    private void Grant(long id) => Grant(id, _draw.OneOf("lease seconds", LeaseSeconds));

    private void Grant(long id, int seconds)
    {
        var isGranted = _lessor.Grant(id, seconds).IsOk;
        _change(new LeaseGrantRequest(id, seconds), isGranted);
        if (isGranted)
        {
            _leases[id] = (seconds, Now + TimeSpan.FromSeconds(seconds));
        }
    }

    private void Revoke(long id)
    {
        _leases.Remove(id);
        _change(new LeaseRevokeRequest(id), _lessor.Revoke(id).IsOk);
    }

    private void Renew(long id)
    {
        var seconds = _lessor.KeepAlive(id);
        _world.Log("store", () => $"renews lease {id} for {seconds} s");
        var isAlive = _leases.TryGetValue(id, out var lease) && Now < lease.End;
        Require(seconds == (isAlive ? lease.Seconds : 0), Law.Compatible, $"lease {id} is renewed for {seconds} s");
        if (isAlive)
        {
            _leases[id] = (seconds, Now + TimeSpan.FromSeconds(seconds));
        }
    }

    private void Find(long id)
    {
        var left = _lessor.Find(id)?.RemainingSeconds;
        var expected = !_leases.TryGetValue(id, out var lease) ? (long?)null
            : Now < lease.End ? (long)(lease.End - Now).TotalSeconds
            : -1;
        Require(left == expected, Law.Reported, $"lease {id} has {left} s left, but the model has {expected}");
    }

    private void Require(bool holds, Law law, string what)
    {
        if (!holds)
        {
            _world.Fail(law.Name, $"at {Now}, {what}");
        }
    }
}
