using Microsoft.Extensions.Time.Testing;
using Vigil.Core;
using Vigil.Raft;
using Vigil.Replica;
using Vigil.Seams.Hosting;
using Vigil.Tests.Impl.Storage.Disk;
using Xunit;

namespace Vigil.Tests.Impl.Node;

/// <summary>The memory that is reported for leases agrees with the real heap.</summary>
[Trait("Category", "Slow")]
public sealed class LeaseMemoryTests
{
    private const int Leases = 20_000;

    /// <summary>The objects that the runtime allocates for itself meanwhile.</summary>
    private const int NoiseBytes = 50_000;

    /// <remarks>Other tests would change the heap, so the measurements run in a process of their own.</remarks>
    [Fact]
    public void Reported_bytes_agree_with_the_heap() => DiskProcess.Run(
        "dotnet",
        [typeof(Measurements).Assembly.Location, typeof(Measurements).FullName!, nameof(Measurements.Run), "3"]);

    [Fact]
    public void A_revocation_allocates_no_more_than_a_delete_of_the_same_keys()
    {
        var deleted = CountAllocatedBytes(store => store.DeleteRange(new DeleteRangeOp(KeyRange.All)));
        Assert.InRange(CountAllocatedBytes(store => store.RevokeLease(7)), 1, deleted + NoiseBytes);

        static long CountAllocatedBytes(Action<WatchableStore> empty)
        {
            var store = new WatchableStore();
            store.GrantLease(7, 60);
            for (var i = 0; i < Leases; i++)
            {
                store.Put(new PutOp($"key/{i}", "") { Lease = 7 });
            }

            var before = GC.GetAllocatedBytesForCurrentThread();
            empty(store);
            var allocated = GC.GetAllocatedBytesForCurrentThread() - before;
            Assert.Empty(store.Range(new RangeOp(KeyRange.All)).Value.Kvs);
            return allocated;
        }
    }

    internal static class Measurements
    {
        private static long HeapBytes => GC.GetTotalMemory(forceFullCollection: true);

        public static void Run(string seeds)
        {
            foreach (var seed in Enumerable.Range(0, int.Parse(seeds, provider: null)))
            {
                MeasureSet(new Random(seed), leases: (int)Math.Pow(Leases, 1.0 / (1 + seed)));
                MeasureNode(new Random(seed), idStep: seed == 0 ? 1 : new Random(seed).NextInt64() | 1);
            }
        }

        private static void MeasureSet(Random random, int leases)
        {
            var table = new KeyTable(StoreScale.Default, new MemoryTally());
            var keys = Enumerable.Range(0, 2 * Leases)
                .Select(i => (Key: table.Add(((Bytes)$"{i}".PadRight(1 << random.Next(10))).Span), Lease: 0L))
                .ToArray();
            var before = HeapBytes;
            var set = new LeaseSet(table, StoreScale.Default);
            foreach (var id in Enumerable.Range(1, leases).OrderBy(_ => random.Next()))
            {
                set.Add(new Lease(id, Seconds: 60, Grant: id));
            }

            foreach (var attachedShare in new[] { 1, 0.9, 0.1, 0 })
            {
                foreach (ref var key in keys.AsSpan())
                {
                    var lease = random.NextDouble() < attachedShare ? random.Next(leases) + 1 : 0;
                    set.Move(key.Key, key.Lease, lease);
                    key.Lease = lease;
                }

                Assert.InRange(HeapBytes - before - set.MemoryBytes, -NoiseBytes, NoiseBytes);
            }

            GC.KeepAlive(keys);
        }

        private static void MeasureNode(Random random, long idStep)
        {
            var (store, time) = (new WatchableStore(), new FakeTimeProvider());
            var lessor = new Lessor(store, time, new OsEntropy());
            var auth = new AuthStore(time, TimeSpan.FromMinutes(5));
            var state = new ReplicatedState(store, lessor, new Alarms(), auth, new(), self: 1, Versions.Known)
            {
                LeaseCheckpoints = new LeaseCheckpoints(store, TimeSpan.Zero, time),
            };
            var before = HeapBytes;
            var ids = Enumerable.Range(1, Leases).Select(i => unchecked(i * idStep));
            Apply(ids.Select(id => new GrantLeaseCommand(id, 2 + (1L << random.Next(20)))));
            time.Advance(TimeSpan.FromSeconds(1));
            Assert.All(ids.Where(_ => random.Next(2) == 0), id => Assert.NotEqual(0, lessor.KeepAlive(id)));
            var latest = state.CaptureState();
            state.LeaseMemory.ReportLatest(latest);
            var next = state.CaptureState();

            // Only the memory that is set aside for a checkpoint is not in use.
            Assert.InRange(CountUnusedBytes(), (64 * Leases) - NoiseBytes, (64 * Leases) + NoiseBytes);

            // A member with peers counts the store's part twice.
            var maxBytes = Leases * Growth.Of(new GrantLeaseCommand(1, 60), store).IndexBytes;
            Assert.InRange(lessor.MemoryBytes + (2 * store.Segments.Measure().LeaseBytes), 1, maxBytes);

            // The snapshots outlive the leases.
            Apply(ids.Select(id => new RevokeLeaseCommand(id)));
            Assert.InRange(CountUnusedBytes(), -NoiseBytes, NoiseBytes);
            GC.KeepAlive((latest, next));

            long CountUnusedBytes() => store.Segments.Measure().LeaseBytes + lessor.MemoryBytes - (HeapBytes - before);

            void Apply(IEnumerable<StoreCommand> commands)
            {
                foreach (var command in commands)
                {
                    var entry = new Entry(Term: 1, Index: state.Applied + 1, EntryKind.Normal, default);
                    var proposal = new StoreProposal(Origin: 1, Sequence: 1, Term: 0, command);
                    Assert.Equal(StoreError.None, state.Apply(entry, proposal).Store.Error);
                }

                state.LeaseMemory.Report(state.LeaseCheckpoints.MemoryBytes, extendedBytes: 0);
            }
        }
    }
}
