using Vigil.Core;
using Vigil.Seams.Hosting;
using static Vigil.Properties.Threads.Inputs;

namespace Vigil.Properties.Threads.Stores;

/// <summary>The classes that expire leases and compact history.</summary>
[Trait("Category", "Slow")]
public sealed class RetentionTests
{
    private static readonly Gen<int> Seconds = Gen.Elements(2, 5);

    private static readonly ConcurrentTest<ExpiringLeases> Expiry = Concurrently.Test(() => new ExpiringLeases())
        .Operation(Ids, Seconds, (leases, id, seconds) => leases.Lessor.Grant(id, seconds).Outcome(), "Grant")
        .Operation(Ids, (leases, id) => leases.Lessor.Revoke(id).Outcome(), "Revoke")
        .Operation(leases => leases.Clock.Fire());

    [Simulated(Executions = 500)]
    [Covers(typeof(Lessor))]
    public Task Grants_and_revocations_are_linearizable() => Concurrently.Test(() => new Leases())
        .Operation(Ids, Seconds, (leases, id, seconds) => leases.Lessor.Grant(id, seconds).Outcome(), "Grant")
        .Operation(Ids, (leases, id) => leases.Lessor.Revoke(id).Outcome(), "Revoke")
        .Operation(Ids, (leases, id) => leases.Lessor.KeepAlive(id))
        .Operation(Ids, (leases, id) => leases.Lessor.Find(id))
        .Operation(leases => leases.Lessor.UntilDue()).OnThread(1)
        .Operation(leases => { leases.Lessor.ExpireDue(2); }, "ExpireDue").OnThread(1)
        .Finally(leases => leases.ReadState())
        .CheckAsync();

    [Simulated(Executions = 500)]
    [Covers(typeof(Lessor))]
    public Task The_deadlines_of_a_leader_are_linearizable() => Concurrently.Test(() => new Leases())
        .Operation(Ids, (leases, id) => leases.Lessor.KeepAlive(id))
        .Operation(Ids, (leases, id) => leases.Lessor.Limit(new(id, 5) { Grant = id }, TimeSpan.Zero), "Limit")
        .Operation(Ids, (leases, id) => leases.Lessor.Overdue(new LeaseGrant(id, id)), "Overdue")
        .Operation(Ids, (leases, id) => leases.Lessor.Forget(id, grant: id))
        .Operation(Ids, (leases, id) => leases.Lessor.LeftOf(id))
        .Operation(Ids, (leases, id) => leases.Lessor.FindRemaining(id))
        .Operation(leases => leases.Lessor.Promote(TimeSpan.FromSeconds(1)))
        .Operation(leases => leases.Lessor.TakeDue(2))
        .Operation(leases => leases.Lessor.ListByDeadline())
        .Operation(leases => leases.Lessor.Measured)
        .Finally(leases => leases.ReadState())
        .CheckAsync();

    [Simulated(Executions = 500)]
    [Covers(typeof(LeaseExpiry))]
    public Task The_timer_is_set_for_the_next_lease() => Expiry.CheckInvariantAsync(leases => leases.IsTimerInTime);

    /// <summary>In a longer scenario, a later call usually corrects the timer.</summary>
    [Simulated(Executions = 500)]
    [Covers(typeof(LeaseExpiry))]
    [Trait("Category", "Long")]
    public Task The_timer_is_set_after_single_calls() =>
        Expiry.WithMaxCalls(before: 0, perThread: 1, after: 0).CheckInvariantAsync(leases => leases.IsTimerInTime);

    [Simulated(Executions = 300)]
    [Covers(typeof(AutoCompactor))]
    public Task Overlapping_timer_callbacks_compact_once() => Concurrently.Test(() => new CompactedStore())
        .Operation(compacted => compacted.Store.PutBoth("x"))
        .Operation(compacted => compacted.Clock.Fire())
        .Operation(compacted => compacted.Compactor.CompactedTotal)
        .CheckInvariantAsync(compacted => compacted.AssertCounted());

    /// <summary>Lease 1 has expired, and lease 2 has two seconds left.</summary>
    private class Leases
    {
        public Leases()
        {
            Lessor = new Lessor(new WatchableStore(SmallStore.Options), Clock, new OsEntropy());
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

    private sealed class ExpiringLeases : Leases, IDisposable
    {
        private readonly LeaseExpiry _expiry;

        public ExpiringLeases()
        {
            Lessor.Revoke(2);
            _expiry = new LeaseExpiry(Lessor, Clock);
            Clock.Fire();
        }

        public bool IsTimerInTime => Lessor.UntilDue() is not { } due || Clock.UntilDue < due + TimeSpan.FromSeconds(1);

        public void Dispose() => _expiry.Dispose();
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
