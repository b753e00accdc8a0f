namespace Vigil.Replica;

/// <summary>Decides what the embedded stores of a process, and their results, can take of its heap.</summary>
/// <remarks>
/// Each store reports what it uses, and each result what it needs. All limits are parts of the heap that the
/// application leaves. No store's lock is taken under the lock of this class. Thread-safe.
/// </remarks>
/// <param name="plan">The limits of a single store in an otherwise empty heap.</param>
/// <param name="heap">Measures the application's data; null if it has none.</param>
internal sealed class HeapBudget(MemoryPlan plan, IHeap? heap = null)
{
    /// <summary>A piece leaves room for this many of its size, so smaller pieces always pass slow consumers.</summary>
    private const int PieceFactor = 8;

    private readonly object _gate = new();
    private readonly HostData? _host = heap is null ? null : new(heap);
    private readonly LinkedList<Tenant> _tenants = [];

    /// <summary>The granted bytes of each <see cref="ResultKind"/>.</summary>
    private readonly long[] _results = new long[3];

    /// <summary>The values that results share, with the number of their holders.</summary>
    private readonly Dictionary<byte[], (ResultKind Kind, int Holders)> _shared = [];
    private StoreUse _stores;

    /// <summary>The number of tenants at which those of collected stores are removed next.</summary>
    private int _purgeAt = 16;

    public MemoryPlan Plan => plan;

    /// <summary>The memory that results hold.</summary>
    public long ResultBytes
    {
        get
        {
            lock (_gate)
            {
                return _results.Sum();
            }
        }
    }

    /// <summary>The size that a piece should have. It shrinks as consumers hold more.</summary>
    public long SpareBytes
    {
        get
        {
            lock (_gate)
            {
                return (AmpleBytes - Of(ResultKind.Piece)) / PieceFactor;
            }
        }
    }

    /// <summary>The heap without the application's data.</summary>
    private long Available => Math.Max(0, plan.HeapBytes - (_host?.Bytes ?? 0));

    /// <summary>The limit for all buffers, and the part that is left to pieces and the garbage collector.</summary>
    private long Quarter => Available / 4;

    /// <summary>The limit for all pieces. They count against nothing else, so slow consumers fail no call.</summary>
    private long PiecesBytes => Quarter / 2;

    /// <summary>The memory that results always have, and beyond which pieces get their smallest size.</summary>
    private long AmpleBytes => PiecesBytes / 4;

    /// <summary>The memory that a result other than a piece could take now.</summary>
    private long Free => Available - Quarter - _stores.Allocated - Of(ResultKind.Call) - Of(ResultKind.Large);

    /// <summary>Adds a store. It counts until it is removed or collected.</summary>
    public LinkedListNode<Tenant> Add(StoreBudget store)
    {
        lock (_gate)
        {
            if (_tenants.Count >= _purgeAt)
            {
                _purgeAt = Math.Max(_purgeAt, 2 * ListStores().Count);
            }

            return _tenants.AddLast(new Tenant(store));
        }
    }

    public void Remove(LinkedListNode<Tenant> tenant)
    {
        lock (_gate)
        {
            Forget(tenant);
        }
    }

    /// <summary>Records what a store uses now, and returns what the others leave to it.</summary>
    /// <remarks>If the buffers of all stores are too large, the largest ones are released in the background.</remarks>
    public StoreRoom Report(LinkedListNode<Tenant> tenant, StoreUse use)
    {
        StoreRoom room;
        List<StoreBudget> releasing;
        lock (_gate)
        {
            use = tenant.List is null ? default : use;
            (_stores, tenant.Value.Use) = (_stores - tenant.Value.Use + use, use);
            UpdateHost();

            var others = _stores - use;
            var taken = plan.HeapBytes - Available + Of(ResultKind.Large) + _stores.Watches;
            var maxBuffers = Math.Min(Quarter, Math.Max(0, Available - _stores.Claimed - _results.Sum()) / 2);
            room = new StoreRoom(Math.Max(0, new MemoryPlan(plan.HeapBytes - taken).StoreBytes - others.Claimed))
            {
                OtherStoreBytes = others.Claimed,
                OtherCallBytes = others.Buffers + others.Calls,
                HostBytes = taken,
                Stores = Math.Max(1, _tenants.Count),
                AwaitsFlush = _stores.Buffers / 2 > maxBuffers,
            };
            releasing = _stores.Buffers > maxBuffers ? ListLargestBuffers(_stores.Buffers - (maxBuffers / 2)) : [];
        }

        releasing.ForEach(static store => store.ReleaseBuffers?.Invoke());
        return room;
    }

    /// <summary>Has all stores report, because some may have shrunk. Call it outside all locks.</summary>
    public void Remeasure()
    {
        List<StoreBudget> stores;
        lock (_gate)
        {
            stores = ListStores();
        }

        stores.ForEach(static store => store.Report());
        lock (_gate)
        {
            _host?.Limit(_stores.Held);
        }
    }

    /// <summary>Whether watches can take more memory, and the stores could still delete all their keys.</summary>
    public bool HasRoomForWatches()
    {
        lock (_gate)
        {
            return _stores.Claimed + _stores.Watches + Of(ResultKind.Large) <= Available - Quarter;
        }
    }

    /// <summary>Grants memory to a result, in place of what it holds.</summary>
    /// <param name="hold">What the result holds. It doesn't change if the memory isn't free.</param>
    /// <param name="bytes">The whole size of the result.</param>
    /// <param name="isHeld">Whether an enumerator holds the result.</param>
    public bool TryHold(ref ResultHold hold, long bytes, bool isHeld)
    {
        lock (_gate)
        {
            UpdateHost();
            Of(hold.Kind) -= hold.Bytes;
            var wanted = new ResultHold(KindOf(bytes, isHeld), bytes);
            var fits = Fits(wanted);
            hold = fits ? wanted : hold;
            Of(hold.Kind) += hold.Bytes;
            if (fits && wanted.Kind != ResultKind.Piece)
            {
                UpdateHost();
            }

            return fits;
        }
    }

    /// <summary>Finds the reason why waiting for other results can't help a result.</summary>
    /// <returns>Null if the result should wait. A call never waits for a consumer, which may be its caller.</returns>
    public string? FindShortage(long bytes, bool isHeld)
    {
        lock (_gate)
        {
            var room = Math.Max(AmpleBytes, Free + Of(ResultKind.Call) + (isHeld ? Of(ResultKind.Large) : 0));
            return bytes <= room
                ? null
                : $"the result needs at least {ByteCount.Format(bytes)}, and the process has room for"
                    + $" {ByteCount.Format(room)}";
        }
    }

    /// <summary>Counts values once, however many results hold them.</summary>
    public void Share(ref ResultHold hold, List<byte[]> values)
    {
        lock (_gate)
        {
            var sharedBytes = Math.Min(hold.Bytes, values.Sum(static value => (long)value.Length));
            hold = hold with { Bytes = hold.Bytes - sharedBytes };
            Of(hold.Kind) -= sharedBytes;
            foreach (var value in values)
            {
                CountHolder(value, hold.Kind, 1);
            }
        }
    }

    /// <summary>Releases the memory of a result, and the values that it has passed to <see cref="Share"/>.</summary>
    public void Release(ResultHold hold, List<byte[]>? shared)
    {
        lock (_gate)
        {
            Of(hold.Kind) -= hold.Bytes;
            shared?.ForEach(value => CountHolder(value, hold.Kind, -1));
        }
    }

    private ref long Of(ResultKind kind) => ref _results[(int)kind];

    /// <remarks>Every piece fits while consumers hold at most half of <see cref="PiecesBytes"/>.</remarks>
    private ResultKind KindOf(long bytes, bool isHeld) =>
        !isHeld ? ResultKind.Call : bytes <= PiecesBytes / 2 / PieceFactor ? ResultKind.Piece : ResultKind.Large;

    /// <remarks>Each kind has a minimum, so that it goes on in a process whose stores are full.</remarks>
    private bool Fits(ResultHold result)
    {
        var (bytes, held) = (result.Bytes, Of(result.Kind));
        return result.Kind switch
        {
            ResultKind.Call => bytes <= Math.Max(Free, AmpleBytes - held),
            ResultKind.Piece => held + (PieceFactor * bytes) <= PiecesBytes,

            // Several consumers that never advance must not fill the heap.
            _ => bytes <= Math.Max(held == 0 ? Free : Free - Quarter, AmpleBytes - held),
        };
    }

    private void CountHolder(byte[] value, ResultKind kind, int change)
    {
        (kind, var holders) = _shared.GetValueOrDefault(value, (kind, 0));
        Of(kind) += holders == 0 || holders + change == 0 ? change * value.Length : 0;
        _shared[value] = (kind, holders + change);
        if (holders + change == 0)
        {
            _shared.Remove(value);
        }
    }

    private void UpdateHost() =>
        _host?.Update(_stores.Held, _stores.Allocated - _stores.Held + _stores.Claimed + _results.Sum());

    private List<StoreBudget> ListLargestBuffers(long bytes)
    {
        List<StoreBudget> largest = [];
        foreach (var tenant in _tenants.OrderByDescending(static one => one.Use.Buffers).TakeWhile(_ => bytes > 0))
        {
            bytes -= tenant.Use.Buffers;
            largest.AddRange(tenant.Store.TryGetTarget(out var store) ? [store] : []);
        }

        return largest;
    }

    /// <summary>Lists the stores, and forgets those that were collected without being disposed.</summary>
    private List<StoreBudget> ListStores()
    {
        List<StoreBudget> stores = [];
        var next = _tenants.First;
        while (next is { } node)
        {
            next = node.Next;
            if (node.Value.Store.TryGetTarget(out var store))
            {
                stores.Add(store);
            }
            else
            {
                Forget(node);
            }
        }

        return stores;
    }

    private void Forget(LinkedListNode<Tenant> tenant)
    {
        tenant.List?.Remove(tenant);
        (_stores, tenant.Value.Use) = (_stores - tenant.Value.Use, default);
    }

    /// <summary>A store, and what it has reported last. Guarded by the budget's lock.</summary>
    internal sealed class Tenant(StoreBudget store)
    {
        public WeakReference<StoreBudget> Store { get; } = new(store);

        public StoreUse Use { get; set; }
    }
}
