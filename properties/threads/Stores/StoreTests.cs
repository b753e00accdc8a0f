using System.Runtime.CompilerServices;
using Vigil.Core;
using static Vigil.Properties.Threads.Inputs;

namespace Vigil.Properties.Threads.Stores;

/// <summary>The store is linearizable, wherever a thread is preempted.</summary>
[SharesWorker]
public sealed class StoreTests
{
    private static readonly Gen<RangeOp> OldRanges =
        Gen.Elements(KeyRange.All, KeyRange.Exact("a")).Select(range => new RangeOp(range) { Revision = 2 });

    private static readonly ConcurrentTest<WatchableStore> Writes = Concurrently.Test(CreateWithLease)
        .Operation(Values, (store, value) => store.PutBoth(value))
        .Operation(Keys, (store, key) => store.DeleteRange(new(KeyRange.Exact(key))).Outcome(), "Delete")
        .Operation(Gen.Choose(3, 5), (store, revision) => store.Compact(revision).Outcome(), "Compact")
        .Operation(store => { store.Scrub(1); }, "Scrub")
        .Finally(store => (store.ReadSnapshot().Outcome(), store.IsHistoryHeld), "ReadState");

    private static readonly ConcurrentTest<WatchableStore> LongReads = Writes
        .Operation(Values, Values, (store, from, to) => store.Txn(SmallStore.Swap(from, to)).Outcome(), "Swap")
        .Operation(Keys, (store, key) => store.Put(SmallStore.Touch(key)).Outcome(), "Touch")
        .Operation(Revisions, (store, at) => store.Range(new(KeyRange.All) { Revision = at }).Outcome(), "Range")
        .Operation(Revisions, (store, at) => store.ReadSnapshot(at).Outcome(), "ReadSnapshot")
        .Operation(store => store.Hash().Outcome(), "Hash")
        .Operation(store => { _ = store.IsHistoryHeld; }, "IsHistoryHeld");

    private static readonly ConcurrentTest<WatchableStore> ShortReads = Writes
        .Operation(Keys, Indexes, (store, key, lease) => store.Put(new(key, "y") { Lease = lease }).Outcome(), "Put")
        .Operation(Ids, (store, id) => store.GrantLease(id, seconds: 10).Outcome(), "GrantLease")
        .Operation(store => store.RevokeLease(1).Outcome(), "RevokeLease")
        .Operation(store => store.FindLease(1))
        .Operation(store => store.FindGrant(1))
        .Operation(store => store.IsLeaseWithin(1, [KeyRange.Exact("a")]))
        .Operation(store => store.ListLeases())
        .Operation(store => store.CurrentRevision)
        .Operation(store => store.CompactRevision)
        .Operation(store => store.OldestRevision)
        .Operation(Ids, (store, id) => store.BeginEpoch(id + 1), "BeginEpoch")
        .Operation(Revisions, (store, revision) => store.Contains(epoch: 1, revision), "Contains")
        .Operation(store => store.SizeBytes)
        .Operation(store => store.IndexBytes)
        .Operation(Keys, (store, key) => store.Costs.CountKeptBytes(SmallStore.Touch(key)))
        .Operation(store => store.Costs.ComparesAtMost(SmallStore.Swap("x", "y"), bytes: 1))
        .Operation(store => store.ReadStats());

    [Simulated(Executions = 250)]
    public Task Reads_that_take_several_steps_are_linearizable() => LongReads.CheckAsync();

    /// <summary>Under this limit, a search is large as soon as it keeps a version.</summary>
    [Simulated(Executions = 30)]
    public Task Large_searches_take_turns_beside_writes() => Concurrently.Test(static () =>
        {
            var store = new WatchableStore(new StoreOptions { Scale = StoreScale.Small, AnswerBytesMax = 10_000 });
            store.PutBoth("x");
            return store;
        })
        .Operation(Values, (store, value) => store.PutBoth(value))
        .Operation(store => store.Range(new(KeyRange.All)).Outcome(), "Range")
        .CheckAsync();

    [Simulated(Executions = 240)]
    public Task Leases_and_sizes_are_linearizable() => ShortReads.CheckAsync();

    [Simulated(Executions = 100)]
    public Task A_read_of_history_is_complete_or_compacted() => Concurrently.Test(SmallStore.Create)
        .Operation(store => store.Compact(3).Outcome(), "Compact").OnThread(1)
        .Operation(OldRanges, (store, range) => store.Range(range).Outcome(), "Range").OnThread(2)
        .Operation(OldRanges, (store, range) => store.Txn(new TxnOp([], [range], [])).Outcome(), "Txn").OnThread(2)
        .Operation(store => store.ReadSnapshot(2).Outcome(), "ReadSnapshot").OnThread(2)
        .Operation(store => store.Put(new("c", "x")).Outcome(), "Put").OnThread(3)
        .WithMaxCalls(before: 0, after: 0)
        .CheckAsync();

    [Simulated(Executions = 30)]
    public Task No_call_sees_a_write_that_failed() => Concurrently.Test(SmallStore.Create)
        .Operation(FailWrite).OnThread(1)
        .Operation(store => store.PutBoth("y")).OnThread(2)
        .Operation(store => store.Range(new(KeyRange.Exact("a"))).Outcome(), "Range").OnThread(2)
        .Operation(store => store.Checkpoint().Metadata.Revision, "Checkpoint").OnThread(2)
        .WithMaxCalls(before: 0, after: 0)
        .CheckAsync();

    [Simulated(Executions = 170)]
    public Task Moving_values_between_segments_changes_no_result() => Writes
        .Operation(store => store.Range(new(KeyRange.All)).Outcome(), "Range")
        .Operation(store => store.Flush()).OnThread(1)
        .Operation(store => store.CompactSegments()).OnThread(1)
        .Operation(store => store.Segments.MarkGarbage())
        .Operation(store => { _ = store.Segments.Backlog; }, "Backlog")
        .Operation(store => { _ = store.Segments.HasMarked; }, "HasMarked")
        .Operation(store => { store.Segments.CountBytes(); }, "CountBytes")
        .CheckAsync();

    [Simulated(Executions = 80)]
    public Task Read_pins_are_linearizable() => Concurrently.Test(CreatePins)
        .Operation(state => { state.Pins.Take(); }, "Take")
        .Operation(state => { state.Pins.Keep([]); }, "Keep")
        .Operation(Indexes, (state, index) => state.Held[index].Dispose(), "Release")
        .Operation(state => state.Pins.Numbers)
        .Operation(state => state.Pins.ReportObsolete(new HashSet<long> { 1 }), "ReportObsolete")
        .Operation(state => state.Pins.CountKeptGarbage())
        .Operation(state => state.Pins.FindKeptFiles())
        .CheckAsync();

    [Simulated(Executions = 20)]
    public Task Kept_garbage_is_counted_while_the_store_frees_it() => Concurrently.Test(CreateKeptVersion)
        .Operation(state => FreeOnce(state.Entry), "Free").OnThread(1)
        .Operation(state => state.Pins.CountKeptGarbage())
        .CheckAsync();

    [Simulated(Executions = 10_000, Seed = 100_000)]
    [Trait("Category", "Long")]
    [Trait("Size", "Large")]
    public Task The_store_is_linearizable_in_a_long_search() => LongReads.CheckAsync();

    [Fact]
    [Trait("Category", "Slow")]
    [Trait("Size", "Large")]
    public async Task The_store_is_linearizable_on_real_threads()
    {
        await LongReads.CheckOnRealThreadsAsync(scenarios: 300);
        await ShortReads.CheckOnRealThreadsAsync(scenarios: 300);
    }

    /// <summary>Leaves the state of a write that ran out of memory after it had changed a key.</summary>
    private static void FailWrite(WatchableStore store)
    {
        using (store.Lock.Enter())
        {
            store.Put(new("a", "failed"));
            GetMvcc(store).Fail(new InsufficientMemoryException());
        }
    }

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "_mvcc")]
    private static extern ref MvccStore GetMvcc(WatchableStore store);

    private static WatchableStore CreateWithLease()
    {
        var store = new WatchableStore(SmallStore.Options);
        store.GrantLease(1, seconds: 10);
        store.PutBoth("first");
        store.Txn(new TxnOp([], [new PutOp("a", "x"), new PutOp("b", "x") { Lease = 1 }], []));
        return store;
    }

    private static (ReadPins Pins, IndexEntry Entry) CreateKeptVersion()
    {
        var (pins, segment) = (new ReadPins(), new ValueSegment(chunkBytes: 64));
        var pair = new KeyValue("a", "1", createRevision: 2, modRevision: 2, version: 1, lease: 0);
        var entry = new IndexEntry(pair.Key, segment.Append(pair, sub: 0));
        segment.Seal();
        pins.Keep([entry]);
        return (pins, entry);
    }

    private static void FreeOnce(IndexEntry entry)
    {
        if (!entry.Version.Segment.IsDead)
        {
            entry.Version.Segment.Free(entry);
        }
    }

    private static (ReadPins Pins, IDisposable[] Held) CreatePins()
    {
        var pins = new ReadPins();
        return (pins, [pins.Take(), pins.Keep([])]);
    }
}
