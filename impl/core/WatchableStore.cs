namespace Vigil.Core;

/// <summary>
/// Represents an in-process key-value store with etcd's semantics. The store keeps the history of its keys and delivers
/// every change to watchers.
/// </summary>
/// <remarks>
/// <para>
/// This type is thread-safe. A single lock orders all operations. While a write holds the lock, it gets its revision
/// and passes its events to the matching watchers. Watchers therefore see revisions in the same order as readers. The
/// store never holds the lock during an <c>await</c> or a callback, and it wakes waiting readers only after it releases
/// the lock.
/// </para>
/// <para>
/// If the store belongs to a server member that has a data directory, you can only read from it. Its write methods
/// throw <see cref="InvalidOperationException"/>, because they would bypass the write-ahead log (WAL).
/// </para>
/// <para>The store does no background work. Based on etcd's <c>server/storage/mvcc/watchable_store.go</c>.</para>
/// </remarks>
public sealed class WatchableStore
{
    private readonly StoreLock _lock = new();
    private readonly StoreOptions _options;
    private readonly MvccStore _mvcc;
    private readonly WatchRegistry _registry;
    private readonly WatchDelivery _delivery;
    private readonly StoreReader _reader;
    private readonly StoreWriter _writer;
    private readonly SnapshotCollector _snapshots;
    private long _streamsOpened;
    private bool _areStreamsClosed;

    /// <summary>
    /// Initializes a new instance of the <see cref="WatchableStore"/> class that is empty and at revision 1.
    /// </summary>
    /// <param name="options">The store's limits, or <see langword="null"/> to use the defaults.</param>
    /// <exception cref="ArgumentOutOfRangeException">A limit is less than 1.</exception>
    public WatchableStore(StoreOptions? options = null)
    {
        _options = options = options?.Checked() ?? new StoreOptions();
        _mvcc = new MvccStore(options);
        _registry = new WatchRegistry(_lock, _mvcc, options);
        _delivery = new WatchDelivery(_lock, _mvcc, _registry, options);
        _reader = new StoreReader(_lock, _mvcc, Pins, options);
        _writer = new StoreWriter(_lock, _mvcc, _delivery, Pins, options);
        _snapshots = new SnapshotCollector(_lock, _mvcc, options);
        Costs = new RequestCosts(_lock, _mvcc);
        Segments = new SegmentMaintenance(_lock, _mvcc, _registry, Pins, Scale);
    }

    /// <summary>The store's limits.</summary>
    internal StoreOptions Options => _options;

    /// <summary>The thresholds at which the store changes its algorithms.</summary>
    internal StoreScale Scale => _options.Scale;

    /// <summary>Whether all writes must come from a WAL, through <see cref="Execute(StoreCommand)"/>.</summary>
    internal bool IsLogged { get; set; }

    /// <summary>The store's only lock.</summary>
    internal StoreLock Lock => _lock;

    /// <summary>The open watch streams. Guarded by the lock, except in the single-threaded simulator.</summary>
    internal IReadOnlyCollection<WatchStream> Streams => _registry.Streams;

    /// <summary>The keys and their history. Guarded by the lock, except in the single-threaded simulator.</summary>
    internal MvccStore Content => _mvcc;

    /// <inheritdoc cref="StoreWriter.OnWritten"/>
    internal Action<ReadOnlySpan<Event>>? OnWritten
    {
        get => _writer.OnWritten;
        set => _writer.OnWritten = value;
    }

    /// <summary>Measures requests before they are admitted.</summary>
    internal RequestCosts Costs { get; }

    /// <inheritdoc cref="WatchMemoryLimit.EvictedTotal"/>
    internal long EvictedTotal => _registry.MemoryLimit.EvictedTotal;

    /// <summary>Who reads values outside the lock.</summary>
    internal ReadPins Pins { get; } = new();

    /// <summary>The segments, which a durable member flushes to files, and compacts.</summary>
    internal SegmentMaintenance Segments { get; }

    /// <inheritdoc cref="Keyspace.Timeline"/>
    internal Timeline Timeline => _mvcc.Keyspace.Timeline;

    /// <summary>Gets the revision of the last write, or 1 before the first write.</summary>
    public long CurrentRevision
    {
        get
        {
            using (_lock.Enter())
            {
                return _mvcc.CurrentRevision;
            }
        }
    }

    /// <summary>Gets the lowest revision that can be read, or 0 before the first compaction.</summary>
    public long CompactRevision
    {
        get
        {
            using (_lock.Enter())
            {
                return _mvcc.CompactRevision;
            }
        }
    }

    /// <summary>Gets the size of all retained versions, in bytes.</summary>
    /// <remarks>The size includes compacted versions whose memory has not been freed yet.</remarks>
    public long SizeBytes
    {
        get
        {
            using (_lock.Enter())
            {
                return _mvcc.Keyspace.SizeBytes;
            }
        }
    }

    /// <inheritdoc cref="Keyspace.IndexMemoryBytes"/>
    internal long IndexBytes
    {
        get
        {
            using (_lock.Enter())
            {
                return _mvcc.Keyspace.IndexMemoryBytes;
            }
        }
    }

    /// <inheritdoc cref="HistoryCompactor.IsHeld"/>
    internal bool IsHistoryHeld
    {
        get
        {
            using (_lock.Enter())
            {
                return _mvcc.Compactor.IsHeld;
            }
        }
    }

    /// <inheritdoc cref="HistoryHolds.Retained"/>
    internal long RetainedRevision
    {
        get
        {
            using (_lock.Enter())
            {
                return _mvcc.Compactor.Holds.Retained;
            }
        }
    }

    /// <summary>Sets the value of a key.</summary>
    public Result<PutResult> Put(PutOp op) => ExecuteUnlogged(op).As<PutResult>();

    /// <summary>Deletes the keys in a range.</summary>
    public Result<DeleteRangeResult> DeleteRange(DeleteRangeOp op) => ExecuteUnlogged(op).As<DeleteRangeResult>();

    /// <summary>
    /// Runs a transaction, which atomically evaluates comparisons and runs one of two lists of operations.
    /// </summary>
    /// <remarks>
    /// The store serves other requests while it reads the key-value pairs that the transaction returns.
    /// </remarks>
    public Result<TxnResult> Txn(TxnOp op)
    {
        CommandArguments.Check(op);
        return ExecuteUnlogged(op).As<TxnResult>();
    }

    /// <summary>Runs a transaction that only reads, and reserves memory before it reads values.</summary>
    /// <exception cref="MemoryBusyException">The memory is in use.</exception>
    internal Result<TxnResult> Read(TxnOp op, IResponseMemory memory)
    {
        var unread = _writer.Execute(op);
        try
        {
            return unread.Read(memory).As<TxnResult>();
        }
        catch (MemoryBusyException)
        {
            unread.Discard();
            throw;
        }
    }

    /// <summary>Reads the keys in a range, at the current revision or an earlier revision.</summary>
    /// <remarks>
    /// The store serves other requests while it reads a large range. A compaction does not affect the read.
    /// </remarks>
    public Result<RangeResult> Range(RangeOp op) => Range(op, memory: null);

    /// <inheritdoc cref="StoreReader.Range"/>
    internal Result<RangeResult> Range(RangeOp op, IResponseMemory? memory) => _reader.Range(op, memory);

    /// <summary>Compacts history, so that revisions before <paramref name="revision"/> can no longer be read.</summary>
    /// <param name="revision">
    /// The first revision that stays readable. The request is rejected unless this revision is greater than the
    /// compacted revision and at most the current revision.
    /// </param>
    /// <remarks>
    /// Watchers that still need a compacted revision are canceled. This method does not free memory itself. Later
    /// writes free the memory gradually, or you can call <see cref="Scrub"/>.
    /// </remarks>
    public Result<CompactResult> Compact(long revision) => Apply(new CompactCommand(revision)).As<CompactResult>();

    /// <summary>Makes automatic compaction wait for a scan. See <see cref="HistoryHolds"/>.</summary>
    /// <param name="revision">
    /// The revision of the scan, 0 or less for the current revision, or null for <see cref="RetainedRevision"/>.
    /// </param>
    internal HistoryHold HoldHistory(long? revision)
    {
        using (_lock.Enter())
        {
            var holds = _mvcc.Compactor.Holds;
            return holds.HoldForScan(_lock, revision <= 0 ? _mvcc.CurrentRevision : revision ?? holds.Retained);
        }
    }

    /// <inheritdoc cref="HistoryHolds.Limit"/>
    internal long LimitCompaction(long revision, TimeProvider time)
    {
        var timestamp = time.GetTimestamp();
        using (_lock.Enter())
        {
            return _mvcc.Compactor.Holds.Limit(revision, timestamp, time);
        }
    }

    /// <summary>Frees the memory of up to <paramref name="revisionsMax"/> compacted revisions.</summary>
    /// <returns>
    /// <see langword="true"/> if more memory remains to be freed; otherwise, <see langword="false"/>.
    /// </returns>
    public bool Scrub(int revisionsMax)
    {
        using (_lock.Enter())
        {
            _mvcc.Compactor.Scrub(revisionsMax);
            return _mvcc.Compactor.NeedsScrub;
        }
    }

    /// <summary>Returns the store's statistics. This method takes constant time.</summary>
    public StoreStats ReadStats()
    {
        using (_lock.Enter())
        {
            return new StoreStats(
                _mvcc.CurrentRevision,
                _mvcc.CompactRevision,
                _mvcc.Keyspace.Keys.Count,
                Streams.Count,
                _registry.WatcherCount,
                _registry.Synced.Count,
                _registry.MemoryLimit.Events,
                _registry.MemoryLimit.UsedBytes)
            {
                Leases = _mvcc.Leases.Count,
                SizeBytes = _mvcc.Keyspace.SizeBytes,
                BufferedBytesPeak = _registry.MemoryLimit.PeakBytes,
                GivenUpTotal = _registry.MemoryLimit.EvictedTotal,
                StarvedTotal = _delivery.StarvedTotal,
                CaughtUpTotal = _delivery.CaughtUpTotal,
                BlockedTotal = _delivery.BlockedTotal,
                PassedTotal = _delivery.CanceledTotal,
                PutsTotal = _mvcc.Counts.Puts,
                DeletesTotal = _mvcc.Counts.Deletes,
                RangesTotal = _mvcc.Counts.Ranges,
                TxnsTotal = _mvcc.Counts.Txns,
                GrantsTotal = _mvcc.Counts.Grants,
                RevokesTotal = _mvcc.Counts.Revokes,
                VisitedTotal = _mvcc.Counts.Visited,
                LockedFileReadsTotal = _mvcc.Keyspace.Values.FileReads,
                CopiedBytesPeak = _mvcc.Keyspace.CopiedBytesPeak,
            };
        }
    }

    /// <exception cref="InvalidOperationException">The store has a WAL.</exception>
    internal void ThrowIfLogged()
    {
        if (IsLogged)
        {
            throw new InvalidOperationException(
                "This store belongs to a member with a data directory. A direct write would bypass the WAL and be lost"
                + " at the next start. Write through ICluster.ProposeAsync instead.");
        }
    }

    private CommandResult ExecuteUnlogged(Op op)
    {
        ArgumentNullException.ThrowIfNull(op);
        if (!CommandArguments.IsReadOnly(op))
        {
            ThrowIfLogged();
        }

        return _writer.Execute(op).Read();
    }

    // --- Applies commands from a replicated log.

    /// <summary>Applies a command to the store.</summary>
    /// <remarks>
    /// This method is deterministic: stores that apply the same commands in the same order have the same state. If the
    /// store has a <see cref="Lessor"/>, call <see cref="Lessor.Apply(StoreCommand)"/> instead, so that leases expire.
    /// </remarks>
    /// <exception cref="ArgumentException">The command's operation is not a write.</exception>
    public CommandResult Apply(StoreCommand command)
    {
        CommandArguments.Check(command);
        if (command is WriteCommand write)
        {
            return ExecuteUnlogged(write.Op);
        }

        ThrowIfLogged();
        return Execute(command).Read();
    }

    /// <summary>
    /// Like <see cref="Apply"/>, but reads no pairs for the answer. The caller must call either
    /// <see cref="CommandResult.Read"/> or <see cref="CommandResult.Discard"/>.
    /// </summary>
    internal CommandResult Execute(StoreCommand command) => _writer.Execute(command);

    /// <inheritdoc cref="StoreWriter.BeginEpoch"/>
    internal void BeginEpoch(long id, long? first = null, long doubted = 0) => _writer.BeginEpoch(id, first, doubted);

    /// <summary>The oldest revision that can be read, which is neither compacted nor skipped.</summary>
    internal long OldestRevision
    {
        get
        {
            using (_lock.Enter())
            {
                return _mvcc.Keyspace.Log.AtOrAfter(Math.Max(1, _mvcc.CompactRevision));
            }
        }
    }

    /// <inheritdoc cref="Timeline.Contains"/>
    internal bool? Contains(long epoch, long revision)
    {
        using (_lock.Enter())
        {
            return Timeline.Contains(epoch, revision, _mvcc.CurrentRevision);
        }
    }

    // --- Leases. The store has no clock; a Lessor decides when they expire.

    /// <summary>Grants a lease. A grant does not create a revision.</summary>
    /// <param name="id">The ID of the lease, which must not be 0 or already in use.</param>
    /// <param name="seconds">
    /// The time to live, in seconds. Values less than 2 are raised to 2. Values greater than 9,000,000,000 are
    /// rejected.
    /// </param>
    /// <remarks>
    /// The store has no clock, so it does not expire leases. Use a <see cref="Lessor"/> to grant leases that expire.
    /// </remarks>
    /// <exception cref="ArgumentOutOfRangeException"><paramref name="id"/> is 0.</exception>
    public Result<LeaseGrantResult> GrantLease(long id, long seconds)
    {
        ArgumentOutOfRangeException.ThrowIfZero(id);
        return Apply(new GrantLeaseCommand(id, seconds)).As<LeaseGrantResult>();
    }

    /// <summary>
    /// Revokes a lease and deletes its keys. The keys are deleted in key order, at a single revision.
    /// </summary>
    /// <param name="id">The ID of the lease.</param>
    /// <param name="grant">
    /// The <see cref="LeaseInfo.Grant"/> number of the lease, or 0 to revoke the lease that currently has the ID. If
    /// the ID now belongs to a newer lease, the request is rejected with <see cref="StoreError.LeaseNotFound"/>.
    /// </param>
    public Result<LeaseRevokeResult> RevokeLease(long id, long grant = 0) =>
        Apply(new RevokeLeaseCommand(id, grant)).As<LeaseRevokeResult>();

    /// <summary>Finds a lease by its ID.</summary>
    /// <returns>The lease with its keys, or <see langword="null"/> if the lease does not exist.</returns>
    public LeaseInfo? FindLease(long id) => FindLease(id, memory: null);

    /// <inheritdoc cref="StoreReader.FindLease"/>
    internal LeaseInfo? FindLease(long id, IResponseMemory? memory) => _reader.FindLease(id, memory);

    /// <summary>Gets a lease without its keys, which may be many; null if it does not exist.</summary>
    internal LeaseInfo? FindGrant(long id)
    {
        using (_lock.Enter())
        {
            return _mvcc.Leases.Find(id)?.Info;
        }
    }

    /// <summary>
    /// Whether all keys that are attached to a lease are in one of the ranges; true if the lease does not exist.
    /// </summary>
    internal bool IsLeaseWithin(long id, IReadOnlyList<KeyRange> ranges)
    {
        using (_lock.Enter())
        {
            return _mvcc.Leases.IsWithin(id, ranges);
        }
    }

    /// <summary>Lists all leases, ordered by ID. The leases do not include their keys.</summary>
    public IReadOnlyList<LeaseInfo> ListLeases() => ListLeases(memory: null);

    /// <inheritdoc cref="StoreReader.ListLeases"/>
    internal IReadOnlyList<LeaseInfo> ListLeases(IResponseMemory? memory) => _reader.ListLeases(memory);

    // --- Exports and restores the whole retained history, for hashes, backups and new members.

    /// <summary>Initializes a new instance of the <see cref="WatchableStore"/> class from a snapshot.</summary>
    /// <param name="snapshot">The content of the new store.</param>
    /// <param name="options">The store's limits, or <see langword="null"/> to use the defaults.</param>
    /// <exception cref="InvalidDataException">A revision is missing from the snapshot.</exception>
    public WatchableStore(StoreSnapshot snapshot, StoreOptions? options = null)
        : this(options)
    {
        ArgumentNullException.ThrowIfNull(snapshot);
        _mvcc.Replace(Build(SnapshotImport.Of(snapshot, Scale)));
    }

    /// <inheritdoc cref="StoreWriter.Install"/>
    internal void Install(Keyspace keyspace) => _writer.Install(keyspace);

    /// <summary>
    /// Builds the content that <see cref="Install"/> replaces the store's with. Takes time and changes nothing, so it
    /// is done in advance where others would wait. Thread-safe.
    /// </summary>
    /// <exception cref="InvalidDataException">A revision is missing in the snapshot.</exception>
    internal Keyspace Build(Manifest manifest) => StoreLoader.Load(manifest, Scale);

    /// <summary>Creates a snapshot of everything that the store retains, up to a revision.</summary>
    /// <param name="revision">The last revision to include. A value of 0 or less means the current revision.</param>
    /// <remarks>
    /// This method visits every key, and the store serves other requests while it runs. A compaction during that
    /// time does not affect the snapshot.
    /// </remarks>
    public Result<StoreSnapshot> ReadSnapshot(long revision = 0)
    {
        using var pin = Pins.Take();
        var snapshot = OpenSnapshot(revision);
        return snapshot.IsOk ? SnapshotCollector.Detach(snapshot.Value) : snapshot;
    }

    /// <summary>
    /// Like <see cref="ReadSnapshot"/>, but values are only read when the snapshot is enumerated. Until then, the
    /// caller must hold one of the <see cref="Pins"/>.
    /// </summary>
    internal Result<StoreSnapshot> OpenSnapshot(long revision = 0) => _snapshots.Open(revision);

    /// <summary>
    /// Computes a hash of the history up to a revision. Stores with the same history return the same hash.
    /// </summary>
    /// <param name="revision">The last revision to include. A value of 0 or less means the current revision.</param>
    public Result<HashResult> Hash(long revision = 0)
    {
        using var pin = Pins.Take();
        return _snapshots.Read(revision, (snapshot, _) => new HashResult(
            revision > 0 ? CurrentRevision : snapshot.Revision,
            StoreHash.Of(snapshot),
            snapshot.CompactRevision,
            snapshot.Revision));
    }

    /// <inheritdoc cref="SnapshotCollector.Checkpoint"/>
    internal Manifest Checkpoint() => _snapshots.Checkpoint();

    // --- Watches.

    /// <summary>Opens a stream on which you can create watchers.</summary>
    /// <returns>The new stream, which you must dispose.</returns>
    public WatchStream OpenStream() => OpenStream(int.MaxValue);

    /// <summary>
    /// Opens a stream for up to <paramref name="maxWatchers"/> watchers at a time; further ones are rejected.
    /// </summary>
    internal WatchStream OpenStream(int maxWatchers, IResponseMemory? memory = null)
    {
        using (_lock.Enter())
        {
            ObjectDisposedException.ThrowIf(_areStreamsClosed, this);
            var stream = new WatchStream(_lock, _registry, _delivery, Pins, ++_streamsOpened, maxWatchers)
            {
                Memory = memory,
                BatchBytesMax = _options.BatchBytesMax,
            };
            _registry.Add(stream);
            return stream;
        }
    }

    /// <summary>Measures the memory of all streams and watchers, and that of their buffered events.</summary>
    internal (long WatcherBytes, long EventBytes) MeasureWatches()
    {
        using (_lock.Enter())
        {
            return (_registry.Memory.UsedBytes, _registry.MemoryLimit.UsedBytes);
        }
    }

    /// <inheritdoc cref="WatchDelivery.EvictAll"/>
    internal void EvictBuffers()
    {
        using (_lock.Enter())
        {
            _delivery.EvictAll();
        }
    }

    /// <summary>Closes all streams and rejects new streams, because no more writes will come.</summary>
    internal void CloseStreams()
    {
        WatchStream[] streams;
        using (_lock.Enter())
        {
            _areStreamsClosed = true;
            streams = [.. _registry.Streams];
        }

        Array.ForEach(streams, static stream => stream.Dispose());
    }
}
