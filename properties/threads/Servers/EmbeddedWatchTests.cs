using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Vigil.Core;
using Vigil.Embedded;
using Vigil.Embedded.Hosting;
using Vigil.Properties.Threads.Stores;

namespace Vigil.Properties.Threads.Servers;

/// <summary>The watches of an embedded store deliver every revision once, and end when the store closes.</summary>
[SharesWorker]
public sealed class EmbeddedWatchTests
{
    [Simulated(Executions = 200)]
    public Task A_watch_misses_nothing_until_the_store_closes() => Concurrently.Test(() => new Watches())
        .Operation(watches => watches.Store.PutAsync("a", "x"))
        .Operation(watches => watches.PutAndCompactAsync()).OnThread(1)
        .Operation(watches => watches.WatchEvents()).OnThread(2)
        .Operation(watches => watches.WatchWithSnapshots()).OnThread(2)
        .Operation(watches => watches.CloseAsync())
        .Operation(watches => watches.Fail()).OnThread(1)
        .WithMaxCalls(before: 1, perThread: 2, after: 0)
        .CheckInvariantAsync(watches => watches.AssertCaughtUp());

    [UnsafeAccessor(UnsafeAccessorKind.Method, Name = "Fail")]
    private static extern void FailEngine(StoreEngine engine, Exception failure);

    private sealed class Watches : IDisposable
    {
        private readonly ConcurrentQueue<(Task Reading, StrongBox<long> Delivered)> _readers = new();
        private readonly StoreEngine _engine =
            StoreEngine.CreateInMemory(new() { Limits = SmallStore.Options }, RealEnvironment.Instance);

        private volatile bool _isClosed;

        public Watches()
        {
            Store = new VigilStore(_engine);
            WatchWithSnapshots();
        }

        public VigilStore Store { get; }

        /// <summary>Overflows the buffers of the watches, and then removes the history that they need.</summary>
        public async Task PutAndCompactAsync()
        {
            await Store.PutAsync("a", "x");
            await Store.PutAsync("a", "y");
            await Store.CompactAsync((await Store.PutAsync("a", "z")).Revision);
        }

        public void WatchEvents()
        {
            var before = Store.CurrentRevision;
            var events = Store.WatchAsync(KeyRange.All);
            var delivered = new StrongBox<long>(Store.CurrentRevision);
            _readers.Enqueue((ReadAsync(), delivered));

            async Task ReadAsync()
            {
                try
                {
                    await foreach (var change in events)
                    {
                        Assert.InRange(change.Kv.ModRevision, before + 1, delivered.Value + 1);
                        before = delivered.Value = change.Kv.ModRevision;
                    }

                    Assert.Fail("The watch ended without an exception.");
                }
                catch (WatchCompactedException compacted)
                {
                    Assert.InRange(compacted.CompactRevision, before + 2, Store.CompactRevision);
                }
            }
        }

        public void WatchWithSnapshots()
        {
            var options = new StoreWatchOptions { Range = KeyRange.All, SnapshotFirst = true, Resync = true };
            var delivered = new StrongBox<long>();
            _readers.Enqueue((ReadAsync(), delivered));

            async Task ReadAsync()
            {
                await foreach (var response in Store.WatchAsync(options))
                {
                    if (response.Snapshot is { } snapshot)
                    {
                        delivered.Value = snapshot.Kvs is [var latest] ? latest.ModRevision : 1;
                    }

                    Assert.All(response.Events, change => Assert.Equal(++delivered.Value, change.Kv.ModRevision));
                    Assert.Equal(delivered.Value, response.Revision);
                }

                Assert.Fail("The watch ended without an exception.");
            }
        }

        public async Task CloseAsync()
        {
            _isClosed = true;
            await Store.DisposeAsync();
            Assert.True(_engine.Closed.IsCancellationRequested, "DisposeAsync returned before the store had stopped.");
        }

        /// <summary>Does what a failed background task does.</summary>
        public void Fail()
        {
            _isClosed = true;
            FailEngine(_engine, new InvalidDataException("A background task failed."));
        }

        public void AssertCaughtUp()
        {
            foreach (var (reading, delivered) in _readers)
            {
                if (reading.Exception?.InnerException is { } failure)
                {
                    Assert.True(_isClosed && failure is ObjectDisposedException or IOException, $"{failure}");
                }
                else if (!reading.IsCompletedSuccessfully)
                {
                    Assert.False(_isClosed, "A watch is still waiting although the store has closed.");
                    Assert.Equal(Store.CurrentRevision, delivered.Value);
                }
            }
        }

        public void Dispose() => Store.Dispose();
    }
}
