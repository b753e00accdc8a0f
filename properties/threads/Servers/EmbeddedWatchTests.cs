using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Vigil.Client.Caching;
using Vigil.Core;
using Vigil.Embedded;
using Vigil.Embedded.Hosting;
using Vigil.Properties.Threads.Stores;
using Vigil.Sim.Harness;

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

    [Simulated(Executions = 30)]
    public Task A_cache_has_the_write_that_a_caller_waits_for() => Concurrently
        .Test(() => VigilStore.CreateInMemory(new() { Limits = SmallStore.Options }))
        .Operation(Inputs.Keys, (store, key) => WriteThroughCacheAsync(store, key), "Write")
        .WithoutValues()
        .WithMaxCalls(before: 0, perThread: 1, after: 0)
        .CheckAsync();

    private static async Task WriteThroughCacheAsync(VigilStore store, Bytes key)
    {
        await using var cache = await RangeCache.OpenAsync(store, "a");
        var put = await store.PutAsync(key, "x");
        var view = await cache.WaitForAsync(put.Revision, CancellationToken.None);
        Assert.True(key != "a" || view.Find("a")?.ModRevision >= put.Revision);
    }

    [UnsafeAccessor(UnsafeAccessorKind.Method, Name = "Fail")]
    private static extern void FailEngine(StoreEngine engine, Exception failure);

    /// <summary>A task that reads a watch, and the check of what it has read.</summary>
    private sealed record Reader(Task Reading, Func<Model.ModelStore, Model.WatchChecker> Check);

    private sealed class Watches : IDisposable
    {
        private readonly ConcurrentQueue<Reader> _readers = new();
        private readonly List<long> _compactions = [];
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
            await Store.PutAsync("a", "x");
            _compactions.Add((await Store.PutAsync("a", "x")).Revision);
            await Store.CompactAsync(_compactions[^1]);
        }

        public void WatchEvents()
        {
            var before = Store.CurrentRevision;
            var events = Store.WatchAsync(KeyRange.All);
            var after = Store.CurrentRevision;
            List<Model.WatchResponse> responses = [];

            // The watch starts between the two revisions. Its first event shows where.
            _readers.Enqueue(new(ReadAsync(), model => model.Check(
                responses is [Model.WatchResponse.Events first, ..] ? Math.Clamp(first.Revision, before + 1, after + 1)
                : responses is [] ? after + 1
                : before + 1,
                responses)));

            async Task ReadAsync()
            {
                try
                {
                    await foreach (var change in events)
                    {
                        responses.Add(new Model.WatchResponse.Events(change.Kv.ModRevision, [change.ToModel()]));
                    }

                    Assert.Fail("The watch ended without an exception.");
                }
                catch (WatchCompactedException compacted)
                {
                    responses.Add(new Model.WatchResponse.Compacted(compacted.CompactRevision));
                }
            }
        }

        public void WatchWithSnapshots()
        {
            var request = new Model.WatchRequest(Model.KeyRange.All) { SnapshotFirst = true, Resync = true };
            List<StoreWatchResponse> responses = [];
            _readers.Enqueue(new(ReadAsync(), Check));

            async Task ReadAsync()
            {
                await foreach (var response in Store.WatchAsync(request.ToEmbedded()))
                {
                    Assert.Equal(response.Revision + 1, response.Position.NextRevision);
                    responses.Add(response);
                }

                Assert.Fail("The watch ended without an exception.");
            }

            Model.WatchChecker Check(Model.ModelStore model)
            {
                Assert.All(responses, one => Assert.Equal(
                    one.Events is [.., var last] ? last.Kv.ModRevision : one.Snapshot?.Revision, one.Revision));
                if (responses is not [var first, ..])
                {
                    Assert.True(_isClosed, "The watch never delivered its snapshot.");
                    return model.Check(start: 0, []);
                }

                var pairs = Model.StoreHistoryExtensions.PairsAt(model, request.Range, first.Revision);
                Assert.Equal(pairs, first.Snapshot?.Kvs.Select(WatchMapping.ToModel));
                return model.Check(first.Revision + 1, responses.Skip(1).Select(WatchMapping.ToModel));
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
            var model = PutHistory.Of(_engine.Store.CurrentRevision, _compactions);
            foreach (var (reading, check) in _readers)
            {
                var watch = check(model);
                if (reading.Exception?.InnerException is { } failure)
                {
                    Assert.True(_isClosed && failure is ObjectDisposedException or IOException, $"{failure}");
                }
                else if (!reading.IsCompletedSuccessfully)
                {
                    Assert.False(_isClosed, "A watch is still waiting although the store has closed.");
                    watch.Idle(model);
                }
            }
        }

        public void Dispose() => Store.Dispose();
    }
}
