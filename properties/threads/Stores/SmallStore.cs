using Vigil.Core;

namespace Vigil.Properties.Threads.Stores;

/// <summary>Creates stores with the smallest limits, and has operations that several tests use.</summary>
internal static class SmallStore
{
    /// <summary>With these options, buffers fill at once and long reads take several steps.</summary>
    public static StoreOptions Options { get; } = new()
    {
        BufferEventsMax = 1,
        BatchEventsMax = 1,
        SyncRevisionsMax = 1,
        ScrubRevisionsMax = 1,
        Scale = StoreScale.Small,
    };

    /// <summary>Creates a store at revision 3.</summary>
    public static WatchableStore Create()
    {
        var store = new WatchableStore(Options);
        store.PutBoth("first");
        store.PutBoth("x");
        return store;
    }

    public static object PutBoth(this WatchableStore store, string value) =>
        store.Txn(new TxnOp([], [new PutOp("a", value), new PutOp("b", value)], [])).Outcome();

    /// <summary>Reads all keys, and writes if the key "a" has the expected value.</summary>
    public static TxnOp Swap(string expected, string value) => new(
        [new Compare(KeyRange.Exact("a"), CompareTarget.Value, CompareResult.Equal) { Value = expected }],
        [new RangeOp(KeyRange.All), new PutOp("a", value) { PrevKv = true }],
        [new RangeOp(KeyRange.All)]);

    /// <summary>Writes a key again with its current value.</summary>
    public static PutOp Touch(string key) => new(key, Bytes.Empty) { IgnoreValue = true };

    public static object Outcome<T>(this Result<T> result)
        where T : class => result.IsOk ? result.Value : result.Error;

    /// <summary>Reads the computed properties of a snapshot, which a comparison of results ignores.</summary>
    public static object Outcome(this Result<StoreSnapshot> result) => result.IsOk
        ? (result.Value.Revision, result.Value.CompactRevision, result.Value.Events, result.Value.Leases)
        : result.Error;

    /// <summary>Moves the values out of memory, as a snapshot does.</summary>
    public static void Flush(this WatchableStore store)
    {
        foreach (var segment in store.Checkpoint().Unflushed)
        {
            segment.Attach(new ValueFile(segment, number: 1));
        }
    }

    /// <summary>Moves live values to a new segment. Only one thread may do so at a time.</summary>
    public static void CompactSegments(this WatchableStore store) =>
        _ = store.Segments.Compact(long.MaxValue).LastOrDefault();
}
