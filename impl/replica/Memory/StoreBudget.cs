using Vigil.Core;
using static Vigil.Replica.ByteCount;

namespace Vigil.Replica;

/// <summary>Admits a write only while the store could still delete all its keys, compact, and open again.</summary>
/// <remarks>
/// The library and the server both use this class. It adds the bytes that each structure reports to the growth of the
/// writes in progress. Thread-safe.
/// </remarks>
/// <param name="store">The store.</param>
/// <param name="lessor">The lessor of the same store.</param>
/// <param name="plan">The limits.</param>
/// <param name="hasPeers">Whether the member may send or receive a snapshot, which takes a second index.</param>
internal sealed class StoreBudget(WatchableStore store, Lessor lessor, MemoryPlan plan, bool hasPeers)
{
    /// <summary>The size up to which the values that a write keeps are always admitted.</summary>
    public const int SmallKeptBytes = 16 << 10;

    /// <summary>The further copies of a logged request: in its WAL entry, the WAL's buffer and a segment.</summary>
    private const int RequestCopies = 3;

    /// <summary>The memory that loading an index takes for each version, besides the index.</summary>
    private const int LoadedVersionBytes = 16;

    /// <summary>About the memory of a key with one version in the index, besides the key's bytes.</summary>
    private const int IndexedKeyBytes = 100;

    /// <summary>The most bytes of values that a write may compare: reading them takes less than an election.</summary>
    private const long ComparedBytesMax = 256 << 20;

    /// <summary>Guards the fields below. The store's lock is taken while it is held.</summary>
    private readonly object _gate = new();

    /// <summary>The memory that the writes in progress will add to the store, and the memory of their calls.</summary>
    private (long Growth, long Calls) _pending;

    /// <summary>The memory of the calls that wait for room.</summary>
    private long _waitingBytes;

    /// <summary>The bytes that may be admitted before the next measurement.</summary>
    private long _unmeasuredBytes;
    private LinkedListNode<HeapBudget.Tenant>? _tenant;

    /// <summary>The result of the last measurement.</summary>
    private StoreRoom _room = new(plan.StoreBytes);

    /// <summary>The budget that this store shares with its process; null if the heap is its own.</summary>
    public HeapBudget? Shared { get; init; }

    /// <summary>Begins to free the buffers, without waiting. Any store can call it, and may hold its lock.</summary>
    public Action? ReleaseBuffers { get; set; }

    /// <summary>The heap that must have room for the admitted writes; null if the heap is not measured.</summary>
    public IHeap? Heap { get; init; }

    /// <summary>The memory that the store holds or has set aside, without the writes in progress.</summary>
    public long UsedBytes => Measure(store.Segments.Measure());

    /// <summary>Measures the store for the shared budget.</summary>
    public void Report()
    {
        lock (_gate)
        {
            Report(store.Segments.Measure(), writeBytes: 0);
        }
    }

    /// <summary>Returns the store's part of the shared budget.</summary>
    public void Close()
    {
        lock (_gate)
        {
            Shared?.Remove(_tenant ??= Shared.Add(this));
        }
    }

    /// <summary>Checks the stored values that a write compares. Every member reads them to apply it.</summary>
    /// <exception cref="InsufficientMemoryException">They exceed the limit.</exception>
    public void CheckComparisons(Op write)
    {
        var maxCompared = Math.Min(ComparedBytesMax, store.Options.AnswerBytesMax);
        if (write is TxnOp txn && !store.Costs.ComparesAtMost(txn, maxCompared))
        {
            throw new InsufficientMemoryException(
                $"the transaction compares more than {maxCompared} bytes of values, which is the limit for a"
                + " transaction that writes; compare revisions, or fewer keys");
        }
    }

    /// <summary>Also checks the values that a write keeps, because the other members have no say in it.</summary>
    /// <returns>The bytes of the values that the write keeps, and therefore writes again.</returns>
    /// <inheritdoc cref="CheckComparisons" path="/exception"/>
    public long CheckOperands(Op write)
    {
        CheckComparisons(write);
        var kept = store.Costs.CountKeptBytes(write);
        var maxKept = Math.Max(SmallKeptBytes, store.Options.AnswerBytesMax / 8);
        return kept <= maxKept
            ? kept
            : throw new InsufficientMemoryException(
                $"ignore_value would write {kept} bytes again, and the limit is {maxKept}; change fewer keys at a"
                + " time");
    }

    /// <summary>Reserves the memory of a write until <see cref="Release"/>.</summary>
    /// <param name="command">The write.</param>
    /// <param name="growth">Its growth.</param>
    /// <param name="isWaiting">Whether <see cref="TryBeginWait"/> has already counted its call.</param>
    /// <returns>Null if the memory is reserved.</returns>
    public MemoryShortage? TryReserve(StoreCommand command, Growth growth, bool isWaiting = false)
    {
        if (command is WriteCommand write && CheckDeletes(write.Op) is { } tooLarge)
        {
            return tooLarge;
        }

        var (added, call) = (GrowthBytesOf(growth), CallBytesOf(growth));
        var copies = store.IsLogged ? RequestCopies * growth.RequestBytes : 0;
        lock (_gate)
        {
            _unmeasuredBytes -= added + call + copies;
            if (_unmeasuredBytes < 0)
            {
                Heap?.KeepRoom();

                // Waiting writes can't take the share of the writes in progress, or they would block smaller ones.
                var isInShare = _pending.Calls + call + copies <= plan.WriteBytes;
                var otherCallBytes = isInShare ? 0 : _pending.Calls + _waitingBytes - (isWaiting ? call : 0);
                if (FindShortage(added, call + copies, otherCallBytes) is { } shortage)
                {
                    return shortage;
                }

                if (_room.AwaitsFlush && !isWaiting)
                {
                    return new MemoryShortage(IsFull: false, "The buffers of the stores are full.");
                }

                _unmeasuredBytes = plan.UnmeasuredBytes / _room.Stores;
            }

            _pending = (_pending.Growth + added, _pending.Calls + call);
            return null;
        }
    }

    /// <summary>Ends a reservation, after its write was applied or has failed.</summary>
    public void Release(Growth growth)
    {
        lock (_gate)
        {
            _pending = (_pending.Growth - GrowthBytesOf(growth), _pending.Calls - CallBytesOf(growth));
        }
    }

    /// <summary>Counts a write that waits for room until <see cref="EndWait"/>, because it holds its request.</summary>
    /// <returns>Null if the write may wait.</returns>
    public MemoryShortage? TryBeginWait(Growth growth)
    {
        lock (_gate)
        {
            // One write may always wait, because its request is in memory anyway.
            var otherCallBytes = _pending.Calls + _waitingBytes;
            var shortage = otherCallBytes == 0 ? null : FindShortage(added: 0, CallBytesOf(growth), otherCallBytes);
            _waitingBytes += shortage is null ? CallBytesOf(growth) : 0;
            return shortage;
        }
    }

    public void EndWait(Growth growth)
    {
        lock (_gate)
        {
            _waitingBytes -= CallBytesOf(growth);
        }
    }

    /// <summary>Whether the store uses at most a number of tenths of its memory.</summary>
    public bool UsesAtMost(int tenths)
    {
        lock (_gate)
        {
            var maxBytes = _room.StoreBytes / 10 * tenths;
            return CountAgainst(maxBytes, UsedBytes) <= maxBytes;
        }
    }

    private static bool HasRangeDelete(Op op) => op is DeleteRangeOp { Range.IsSingle: false }
        || (op is TxnOp txn && (txn.Success.Any(HasRangeDelete) || txn.Failure.Any(HasRangeDelete)));

    /// <summary>Rejects a delete that would exhaust the memory, now and at every replay of the WAL.</summary>
    /// <remarks>This affects only a store that was filled with more memory than this process has.</remarks>
    private MemoryShortage? CheckDeletes(Op request)
    {
        if (!HasRangeDelete(request))
        {
            return null;
        }

        var now = store.Segments.Measure();
        var room = Math.Max(plan.BacklogBytes, MemoryPlan.UsableOf(plan.HeapBytes) - HeldBytes(now));
        var maxKeys = now.CountTombstonesWithin(room, store.Scale);
        return maxKeys < now.Live.Count && CountRangeDeletes(request) is var keys && keys > maxKeys
            ? new MemoryShortage(
                IsFull: true,
                $"There is too little memory to delete {keys} keys at once. Delete at most {maxKeys} keys, compact, and"
                + " repeat.")
            : null;
    }

    private long CountRangeDeletes(Op op) => op switch
    {
        DeleteRangeOp { Range.IsSingle: false } delete =>
            store.Range(new RangeOp(delete.Range) { CountOnly = true }).Value.Count,
        TxnOp txn => Math.Max(txn.Success.Sum(CountRangeDeletes), txn.Failure.Sum(CountRangeDeletes)),
        _ => 0,
    };

    private long GrowthBytesOf(Growth growth) => growth.IndexBytes + (store.IsLogged ? 0 : growth.SegmentBytes);

    /// <remarks>A small request is copied at once. A large request first waits for the share of proposals.</remarks>
    private long CallBytesOf(Growth growth) =>
        plan.CallBytes + growth.RequestBytes + Math.Min(growth.RequestBytes, plan.SmallRequestBytes);

    private MemoryShortage? FindShortage(long added, long writeBytes, long otherCallBytes)
    {
        var now = store.Segments.Measure();
        Report(now, writeBytes);
        var (maxBytes, unflushed) = (_room.StoreBytes, UnflushedBytes(now) + _room.OtherCallBytes);

        // Near the limit, the count also decides the room. A small write must not be counted worse than a large one.
        var ampleBytes = maxBytes - unflushed - (2 * (otherCallBytes + writeBytes));
        var needed = CountAgainst(ampleBytes, Measure(now) + _pending.Growth + added);
        if (added > 0 && needed > maxBytes)
        {
            var others = Shared is null
                ? ""
                : $" Other stores use {Format(_room.OtherStoreBytes)}, and the application {Format(_room.HostBytes)}.";
            return new MemoryShortage(
                IsFull: true,
                $"The store would need {Format(needed)} of memory, and may use {Format(maxBytes)}.{others} Give the"
                + " process more memory, or shrink the store.");
        }

        var room = RoomBeside(needed + unflushed);
        if (otherCallBytes + writeBytes <= room)
        {
            return null;
        }

        var message = otherCallBytes == 0
            ? $"The request needs {Format(writeBytes)} of memory while it is written, and {Format(room)} are free."
                + " Split it, or give the process more memory."
            : $"The request needs {Format(writeBytes)} of memory, and other writes hold {Format(otherCallBytes)}."
                + $" Together they may hold {Format(room)}. Wait until some of them have completed.";
        return new MemoryShortage(IsFull: false, message)
        {
            EndsWithFlush = otherCallBytes + writeBytes <= RoomBeside(needed),
        };

        long RoomBeside(long usedBytes) => plan.WriteBytes + Math.Max(0, maxBytes - usedBytes);
    }

    private void Report(StoreFootprint now, long writeBytes)
    {
        if (Shared is not null)
        {
            var (watches, events) = store.MeasureWatches();
            var calls = _pending.Calls + _waitingBytes + writeBytes;
            var use = new StoreUse(
                HeldBytes(now), Measure(now) + _pending.Growth, UnflushedBytes(now) + events, calls, watches);
            _room = Shared.Report(_tenant ??= Shared.Add(this), use);
        }
    }

    /// <remarks>The WAL entries in memory mirror the unflushed segments.</remarks>
    private long UnflushedBytes(StoreFootprint now) => store.IsLogged ? now.SegmentMemoryBytes + now.UnflushedBytes : 0;

    /// <summary>The part of the used memory that counts against a limit.</summary>
    /// <remarks>
    /// The keys that were deleted at the compacted revision stay until a later revision is compacted, which takes a
    /// write. They don't count, up to <see cref="MemoryPlan.ExemptBytes"/>, or an emptied store would stay full.
    /// </remarks>
    private long CountAgainst(long maxBytes, long bytes)
    {
        if (bytes <= maxBytes)
        {
            return bytes;
        }

        var deleted = store.Segments.CountCompactedTombstones();
        var copies = hasPeers || !store.IsLogged ? 2 : 1;
        return bytes - Math.Min(plan.ExemptBytes, copies * ((deleted.Count * IndexedKeyBytes) + deleted.Bytes));
    }

    /// <remarks>The segments of a durable store are bounded by <see cref="MemoryPlan.BacklogBytes"/>.</remarks>
    private long HeldBytes(StoreFootprint now) =>
        now.IndexBytes + now.LeaseBytes + lessor.MemoryBytes + (store.IsLogged ? 0 : now.SegmentMemoryBytes);

    private long Measure(StoreFootprint now)
    {
        var secondIndex = hasPeers ? now.IndexBytes + now.LeaseBytes + (now.Versions * LoadedVersionBytes) : 0;
        var backup = store.IsLogged ? 0 : (now.Versions + now.Live.Count) * plan.BackupBytes;
        return HeldBytes(now) + Math.Max(now.TombstoneMemoryBytes, secondIndex) + backup;
    }
}
