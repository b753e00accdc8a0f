using FsCheck;
using FsCheck.Fluent;
using Vigil.Core;
using Vigil.Sim.Concurrency;
using Vigil.Simulation.Xunit;
using Xunit;

namespace Vigil.Properties.Threads;

/// <summary>The store and its watch streams are linearizable, wherever a thread is preempted.</summary>
public sealed class StoreThreads
{
    private static readonly Gen<string> Keys = Gen.Elements("a", "b");
    private static readonly Gen<string> Values = Gen.Elements("x", "y", "z");
    private static readonly Gen<int> Revisions = Gen.Elements(0, 0, 2, 3, 4, 5);
    private static readonly Gen<int> Ids = Gen.Choose(0, 1);

    private static readonly ConcurrentTest<WatchableStore> Store = Concurrently.Test(NewStore)
        .Operation(Keys, Values, Ids, (store, key, value, id) => Of(store.Put(new(key, value) { Lease = id })), "Put")
        .Operation(Values, PutBoth)
        .Operation(Keys, (store, key) => Of(store.DeleteRange(new(KeyRange.Exact(key)))), "Delete")
        .Operation(Revisions, (store, at) => Of(store.Range(new(KeyRange.All) { Revision = at })), "Range")
        .Operation(Revisions, (store, revision) => Of(store.Compact(revision)), "Compact")
        .Operation(store => { store.Scrub(1); }, "Scrub")
        .Operation(store => Of(store.GrantLease(1, seconds: 10)), "GrantLease")
        .Operation(store => Of(store.RevokeLease(1)), "RevokeLease")
        .Operation(store => store.FindLease(1))
        .Operation(store => store.ListLeases())
        .Operation(store => Of(store.ReadSnapshot()), "ReadSnapshot")
        .Operation(store => Of(store.Hash()), "Hash")
        .Operation(store => store.CurrentRevision)
        .Operation(store => store.CompactRevision)
        .Operation(store => store.ReadStats().Keys);

    private static readonly ConcurrentTest<Watched> Watch = Concurrently.Test(() => new Watched())
        .Operation(Keys, Values, (watched, key, value) => Of(watched.Store.Put(new(key, value))), "Put")
        .Operation(Values, (watched, value) => PutBoth(watched.Store, value))
        .Operation(Revisions, (watched, revision) => Of(watched.Store.Compact(revision)), "Compact")
        .Operation(Revisions, (watched, start) => watched.Create(start))
        .Operation(Ids, (watched, id) => watched.Stream.Cancel(id))
        .Operation(watched => watched.Stream.RequestProgress())
        .Operation(watched => watched.Stream.NotifyProgress())
        .Operation(watched => watched.Stream.Refuse("rejected"))
        .Operation(watched => watched.TryRead())
        .Finally(watched => watched.WriteAndReadAll());

    private static readonly ConcurrentTest<Watched> WatchWithReader = Watch
        .Operation((watched, token) => watched.Stream.WaitToReadAsync(token)).OnThread(1)
        .Operation(watched => watched.Stream.Dispose()).OnThread(3);

    [Simulated(Executions = 1000)]
    public Task The_store_is_linearizable() => Store.CheckAsync();

    [Simulated(Executions = 2000)]
    public Task A_shared_stream_is_linearizable_and_wakes_its_reader() => WatchWithReader.CheckAsync();

    [Simulated(Executions = 10_000, Seed = 100_000)]
    [Trait("Category", "Long")]
    public Task The_store_is_linearizable_in_a_long_search() => Store.CheckAsync();

    [Simulated(Executions = 10_000, Seed = 100_000)]
    [Trait("Category", "Long")]
    public Task A_shared_stream_is_linearizable_in_a_long_search() => WatchWithReader.CheckAsync();

    [Fact]
    public async Task Both_are_linearizable_on_real_threads()
    {
        await Store.CheckOnRealThreadsAsync(scenarios: 300);
        await Watch.CheckOnRealThreadsAsync(scenarios: 300);
    }

    /// <summary>A store with some history, whose buffers fill and whose long reads take several steps.</summary>
    private static WatchableStore NewStore()
    {
        var store = new WatchableStore(new StoreOptions
        {
            BufferEventsMax = 1,
            BatchEventsMax = 1,
            SyncRevisionsMax = 1,
            ScrubRevisionsMax = 1,
            Scale = StoreScale.Small,
        });
        PutBoth(store, "first");
        PutBoth(store, "second");
        return store;
    }

    private static object PutBoth(WatchableStore store, string value) =>
        Of(store.Txn(new TxnOp([], [new PutOp("a", value), new PutOp("b", value)], [])));

    private static object Of<T>(Result<T> result)
        where T : class => result.IsOk ? result.Value : result.Error;

    /// <summary>A store with a stream that has one synced watcher and nothing to read.</summary>
    private sealed class Watched
    {
        public Watched()
        {
            Stream = Store.OpenStream();
            Create(start: 0);
            TryRead();
        }

        public WatchableStore Store { get; } = NewStore();

        public WatchStream Stream { get; }

        public long? Create(long start) => Stream.Create(
            new WatchOptions { Range = KeyRange.All, StartRevision = start, PrevKv = true, ProgressNotify = true });

        public string? TryRead()
        {
            if (!Stream.TryRead(out var response))
            {
                return null;
            }

            var events = response.Events.ToArray().Select(static change => $" {change.Kv} after {change.PrevKv}");
            return $"{response.Kind} for {response.WatchId} at {response.Revision}{string.Concat(events)}"
                + (response.CompactRevision > 0 ? $", compacted at {response.CompactRevision}" : "");
        }

        /// <summary>Reveals lost or repeated events, and dropped watchers.</summary>
        public List<string> WriteAndReadAll()
        {
            Store.Put(new PutOp("a", "last"));
            List<string> responses = [];
            while (TryRead() is { } response)
            {
                responses.Add(response);
            }

            return responses;
        }
    }
}
