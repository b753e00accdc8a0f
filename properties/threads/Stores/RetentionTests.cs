using Vigil.Core;
using static Vigil.Properties.Threads.Inputs;

namespace Vigil.Properties.Threads.Stores;

/// <summary>The classes that expire leases and compact history.</summary>
[SharesWorker]
public sealed class RetentionTests
{
    private static readonly Gen<int> Seconds = Gen.Elements(2, 5);

    [Simulated(Executions = 100)]
    public Task Grants_and_revocations_are_linearizable() => Concurrently.Test(() => new Leases())
        .Operation(Ids, Seconds, (leases, id, seconds) => leases.Lessor.Grant(id, seconds).Outcome(), "Grant")
        .Operation(Ids, (leases, id) => leases.Lessor.Revoke(id).Outcome(), "Revoke")
        .Operation(Ids, (leases, id) => leases.Lessor.Apply(new GrantLeaseCommand(id, Seconds: 5)).Error, "Apply")
        .Operation(Ids, (leases, id) => leases.Lessor.KeepAlive(id))
        .Operation(Ids, (leases, id) => leases.Lessor.Find(id))
        .Operation(leases => leases.Lessor.UntilDue()).OnThread(1)
        .Operation(leases => { leases.Lessor.ExpireDue(2); }, "ExpireDue").OnThread(1)
        .Finally(leases => leases.ReadState())
        .CheckAsync();

    [Simulated(Executions = 170)]
    public Task The_deadlines_of_a_leader_are_linearizable() => Concurrently.Test(() => new Leases())
        .Operation(Ids, (leases, id) => leases.Lessor.KeepAlive(id))
        .Operation(Ids, (leases, id) => leases.Lessor.Limit(new(id, 5) { Grant = id }, TimeSpan.Zero), "Limit")
        .Operation(Ids, (leases, id) => leases.Lessor.Overdue(new LeaseGrant(id, id)), "Overdue")
        .Operation(Ids, (leases, id) => leases.Lessor.Forget(id, grant: id))
        .Operation(Ids, (leases, id) => leases.Lessor.LeftOf(id))
        .Operation(Ids, (leases, id) => leases.Lessor.FindRemaining(id))
        .Operation(leases => leases.Lessor.Promote(TimeSpan.FromSeconds(1)))
        .Operation(leases => leases.Lessor.TakeExpired(2))
        .Operation(leases => leases.Lessor.ListByDeadline())
        .Operation(leases => leases.Lessor.Measured)
        .Finally(leases => leases.ReadState())
        .CheckAsync();

    [Simulated(Executions = 60)]
    [InlineData(true)]
    [InlineData(false)]
    public Task The_timer_is_set_for_the_next_lease(bool isStarted) => Concurrently
        .Test(() => new ExpiringLeases(isStarted))
        .Operation(Ids, Seconds, (leases, id, seconds) => leases.Lessor.Grant(id, seconds).Outcome(), "Grant")
        .Operation(Ids, (leases, id) => leases.Lessor.Revoke(id).Outcome(), "Revoke")
        .Operation(leases => leases.FireTimer())
        .Operation(Ids, (leases, id) => leases.EndLease(id)).OnThread(3)
        .Operation(leases => leases.StartOrStop()).OnThread(3)
        .CheckInvariantAsync(leases => leases.IsTimerInTime);

    [Simulated(Executions = 60)]
    public Task Overlapping_timer_callbacks_compact_once() => Concurrently.Test(() => new CompactedStore())
        .Operation(compacted => compacted.Store.PutBoth("x"))
        .Operation(compacted => compacted.Clock.Fire())
        .Operation(compacted => compacted.Compactor.CompactedTotal)
        .Operation(compacted => compacted.Compactor.Dispose())
        .CheckInvariantAsync(compacted => compacted.AssertCounted());

    [Simulated(Executions = 40)]
    public Task Holds_of_scans_are_linearizable() => Concurrently.Test(() => new ScannedStore())
        .Operation(scanned => { scanned.Store.HoldHistory(revision: null); }, "HoldHistory")
        .Operation(scanned => scanned.Hold.Renew(), "Renew")
        .Operation(scanned => scanned.Hold.Dispose(), "Release")
        .Operation(scanned => scanned.Store.LimitCompaction(3, scanned.Clock), "LimitCompaction")
        .Operation(scanned => scanned.Store.RetainedRevision, "RetainedRevision")
        .CheckAsync();

    [Simulated(Executions = 70)]
    public Task A_lease_does_not_expire_after_its_renewal() => Concurrently.Test(() => new RenewedLeases())
        .Operation(leases => leases.Renew())
        .Operation(leases => leases.GrantAgain())
        .Operation(leases => leases.Lessor.Grant(id: 0, seconds: 5).Value, "GrantAnyId")
        .Operation(leases => leases.PassDeadline()).OnThread(1)
        .WithMaxCalls(before: 1, perThread: 2, after: 0)
        .CheckInvariantAsync(leases => leases.AssertAlive());

    /// <summary>Lease 1 has expired, and lease 2 has two seconds left.</summary>
    private class Leases
    {
        public Leases()
        {
            Lessor = new Lessor(new WatchableStore(SmallStore.Options), Clock, new ConstantEntropy());
            Lessor.Grant(1, seconds: 2);
            Lessor.Grant(2, seconds: 5);
            Clock.Advance(seconds: 3);
        }

        public SteppedClock Clock { get; } = new();

        public Lessor Lessor { get; }

        public object ReadState()
        {
            var left = (Lessor.LeftOf(1), Lessor.LeftOf(2));
            Clock.Advance(seconds: 100);
            return (left, Lessor.TakeDue(leasesMax: 10));
        }
    }

    /// <summary>Time stops after the first deadline of lease 2, and before any later deadline.</summary>
    private sealed class RenewedLeases : Leases
    {
        private volatile bool _isRenewed;
        private volatile bool _isGrantedAgain;

        public void Renew()
        {
            if (Lessor.KeepAlive(2) > 0)
            {
                _isRenewed = true;
            }
        }

        public void GrantAgain()
        {
            Lessor.Revoke(1);
            Lessor.Grant(1, seconds: 5);
            _isGrantedAgain = true;
        }

        public void PassDeadline()
        {
            Clock.Advance(seconds: 6 - Clock.GetElapsedTime(0).Seconds);
            Lessor.ExpireDue(leasesMax: 10);
        }

        public void AssertAlive()
        {
            Assert.True(!_isGrantedAgain || Lessor.Find(1)?.RemainingSeconds > 0, "A new lease has expired.");
            Assert.True(!_isRenewed || Lessor.Find(2)?.RemainingSeconds > 0, "A renewed lease has expired.");
        }
    }

    private sealed class ExpiringLeases : Leases, IDisposable
    {
        private volatile LeaseExpiry? _expiry;
        private bool _isDisposed;

        public ExpiringLeases(bool isStarted)
        {
            Lessor.Revoke(1);
            Lessor.Revoke(2);
            _expiry = isStarted ? new LeaseExpiry(Lessor, Clock) : null;
        }

        public bool IsTimerInTime => _expiry is null || _isDisposed
            || Lessor.UntilDue() is not { } due || Clock.UntilDue < due + TimeSpan.FromSeconds(1);

        public void FireTimer()
        {
            if (_expiry is not null)
            {
                Clock.Fire();
            }
        }

        /// <summary>Lets a lease expire, which makes the timer pause.</summary>
        public void EndLease(int id)
        {
            if (Lessor.Find(id) is { } lease)
            {
                Lessor.Limit(lease, TimeSpan.Zero);
                FireTimer();
            }
        }

        public void StartOrStop()
        {
            Dispose();
            _expiry ??= new LeaseExpiry(Lessor, Clock);
        }

        public void Dispose()
        {
            _isDisposed = _expiry is not null;
            _expiry?.Dispose();
        }
    }

    /// <summary>A store at revision 3, with a scan at revision 2.</summary>
    private sealed class ScannedStore
    {
        public ScannedStore() => Hold = Store.HoldHistory(2);

        public WatchableStore Store { get; } = SmallStore.Create();

        public SteppedClock Clock { get; } = new();

        public HistoryHold Hold { get; }
    }

    /// <summary>A store with a policy that compacts everything. Like any policy, it is not thread-safe.</summary>
    private sealed class CompactedStore : ICompactionPolicy, IDisposable
    {
        private readonly List<long> _done = [0];

        public CompactedStore() => Compactor = new AutoCompactor(Store, this, Clock);

        public WatchableStore Store { get; } = SmallStore.Create();

        public SteppedClock Clock { get; } = new();

        public AutoCompactor Compactor { get; }

        public TimeSpan Interval => TimeSpan.FromMinutes(1);

        public long? Decide(TimeSpan now, long revision) => revision > _done[^1] ? revision : null;

        public void Done(TimeSpan now, long compacted) => _done.Add(compacted);

        public void AssertCounted() =>
            Assert.Equal((_done.Count - 1L, _done[^1]), (Compactor.CompactedTotal, Store.CompactRevision));

        public void Dispose() => Compactor.Dispose();
    }
}
