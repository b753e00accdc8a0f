using Vigil.Seams;

namespace Vigil.Core;

/// <summary>An in-process etcd store: keys with their full history, and watchers that receive every change.</summary>
/// <remarks>
/// <para>
/// Thread-safe. A single lock orders all operations: under it, a write gets its revision and is passed to the
/// matching watchers, so watchers see revisions in the same order as readers do. The lock is never held during an
/// await, a callback or a wake-up; readers are woken after it was released.
/// </para>
/// <para>Nothing runs in the background. Source: etcd <c>server/storage/mvcc/watchable_store.go</c>.</para>
/// </remarks>
public sealed class WatchableStore
{
    /// <summary>The store's only lock. It guards all fields below, the store's parts and its streams.</summary>
    private readonly object _gate = new();
    private readonly MvccStore _mvcc;
    private readonly StoreOptions _options;
    private readonly WatcherGroup _synced;
    private readonly SortedSet<WatchStream> _streams;
    private readonly List<Watcher> _blocked = [];
    private readonly BufferCeiling _ceiling;
    private int _watchers;
    private WakeList _wakes;

    private long _streamsOpened;
    private long _caughtUpTotal;
    private long _blockedTotal;
    private long _passedTotal;
    private long _starvedTotal;

    /// <summary>Creates an empty store, at revision 1.</summary>
    /// <param name="options">The store's limits; null for the defaults.</param>
    public WatchableStore(StoreOptions? options = null)
        : this(options ?? new StoreOptions(), null)
    {
    }

    private WatchableStore(StoreOptions options, MvccStore? survivor)
    {
        _options = options;
        _ceiling = new BufferCeiling(options.BuffersBytesMax);
        _synced = new WatcherGroup(options.Scale.WatcherTable);
        _mvcc = survivor ?? new MvccStore(options);
        _streams = new SortedSet<WatchStream>(Comparer<WatchStream>.Create((a, b) => a.Number.CompareTo(b.Number)));
    }

    /// <summary>The thresholds at which the store changes its algorithms.</summary>
    internal StoreScale Scale => _options.Scale;

    /// <summary>Who reads values outside the lock.</summary>
    internal ReadPins Pins { get; } = new();

    /// <summary>The revision of the last write; 1 before the first.</summary>
    public long CurrentRevision
    {
        get
        {
            lock (_gate)
            {
                return _mvcc.CurrentRevision;
            }
        }
    }

    /// <summary>Revisions below this one can't be read; 0 before the first compaction.</summary>
    public long CompactRevision
    {
        get
        {
            lock (_gate)
            {
                return _mvcc.CompactRevision;
            }
        }
    }

    /// <summary>
    /// The size of all retained versions in bytes, including compacted ones that are not yet freed.
    /// </summary>
    public long SizeBytes
    {
        get
        {
            lock (_gate)
            {
                return _mvcc.Keyspace.SizeBytes;
            }
        }
    }

    /// <inheritdoc cref="Keyspace.IndexBytes"/>
    internal long IndexBytes
    {
        get
        {
            lock (_gate)
            {
                return _mvcc.Keyspace.IndexBytes;
            }
        }
    }

    /// <summary>Puts a key.</summary>
    public Result<PutResult> Put(PutOp op) => Write(op, static (mvcc, op) => mvcc.Writes.Put(op));

    /// <summary>Deletes the keys of a range.</summary>
    public Result<DeleteRangeResult> DeleteRange(DeleteRangeOp op) =>
        Write(op, static (mvcc, op) => mvcc.Writes.DeleteRange(op));

    /// <summary>Evaluates comparisons, then atomically runs one of two lists of operations.</summary>
    public Result<TxnResult> Txn(TxnOp op) => Write(op, static (mvcc, op) => mvcc.Writes.Txn(op));

    /// <summary>Reads the keys of a range, at the current or an earlier revision.</summary>
    /// <remarks>The store serves other requests while it reads a large range.</remarks>
    public Result<RangeResult> Range(RangeOp op)
    {
        using var pin = Pins.Take();
        FoundRange? found = null;
        while (found is null or { Next: not null })
        {
            lock (_gate)
            {
                _mvcc.ThrowIfFailed();

                // History is immutable, so the steps are consistent with each other unless it was compacted meanwhile.
                if (found is null || found.Revision < _mvcc.CompactRevision)
                {
                    var begun = _mvcc.Ranges.Find(op);
                    if (!begun.IsOk)
                    {
                        return begun.Error;
                    }

                    found = begun.Value;
                }

                _mvcc.Ranges.Collect(found, _options.Scale.CollectedAtOnce);
            }
        }

        return found.Arrange(new ValueReader());
    }

    /// <summary>
    /// Makes every revision below <paramref name="revision"/> unreadable, and cancels watchers that still need one of
    /// them.
    /// </summary>
    /// <param name="revision">
    /// Must be above the compacted revision, and not above the current one; otherwise the request is rejected.
    /// </param>
    /// <remarks>The memory is freed by subsequent writes, or by <see cref="Scrub"/>.</remarks>
    public Result<CompactResult> Compact(long revision)
    {
        Result<CompactResult> result;
        WakeList wakes;
        lock (_gate)
        {
            result = _mvcc.Compactor.Compact(revision);
            if (result.IsOk)
            {
                CancelLagging();
            }

            wakes = TakeWakes();
        }

        wakes.Wake();
        return result;
    }

    /// <summary>Frees the memory of up to <paramref name="revisionsMax"/> compacted revisions.</summary>
    /// <returns>True if there is more to free.</returns>
    public bool Scrub(int revisionsMax)
    {
        lock (_gate)
        {
            _mvcc.Compactor.Scrub(revisionsMax);
            return _mvcc.Compactor.NeedsScrub;
        }
    }

    /// <summary>Gets the store's statistics, in constant time.</summary>
    public StoreStats ReadStats()
    {
        lock (_gate)
        {
            return new StoreStats(
                _mvcc.CurrentRevision,
                _mvcc.CompactRevision,
                _mvcc.Keyspace.Keys.Count,
                _streams.Count,
                _watchers,
                _synced.Count,
                _ceiling.Events,
                _ceiling.UsedBytes)
            {
                Leases = _mvcc.Leases.Count,
                SizeBytes = _mvcc.Keyspace.SizeBytes,
                BufferedBytesPeak = _ceiling.PeakBytes,
                GivenUpTotal = _ceiling.GivenUpTotal,
                StarvedTotal = _starvedTotal,
                CaughtUpTotal = _caughtUpTotal,
                BlockedTotal = _blockedTotal,
                PassedTotal = _passedTotal,
                PutsTotal = _mvcc.Counts.Puts,
                DeletesTotal = _mvcc.Counts.Deletes,
                RangesTotal = _mvcc.Counts.Ranges,
                TxnsTotal = _mvcc.Counts.Txns,
                GrantsTotal = _mvcc.Counts.Grants,
                RevokesTotal = _mvcc.Counts.Revokes,
                VisitedTotal = _mvcc.Counts.Visited,
            };
        }
    }

    /// <summary>
    /// Simulates a restart of the process: returns a store with the same history and no watchers. This store must not
    /// be used afterwards.
    /// </summary>
    internal WatchableStore Restarted()
    {
        lock (_gate)
        {
            return new WatchableStore(_options, _mvcc);
        }
    }

    private Result<T> Write<TOp, T>(TOp op, Func<MvccStore, TOp, Result<T>> write)
        where T : class
    {
        Result<T> result;
        WakeList wakes;
        lock (_gate)
        {
            _mvcc.ThrowIfFailed();
            var before = _mvcc.CurrentRevision;
            result = write(_mvcc, op);
            if (_mvcc.CurrentRevision > before)
            {
                Notify();
                if (_mvcc.Compactor.NeedsScrub)
                {
                    _mvcc.Compactor.Scrub(_options.ScrubRevisionsMax);
                }
            }

            wakes = TakeWakes();
        }

        wakes.Wake();
        return result;
    }

    private WakeList TakeWakes()
    {
        var wakes = _wakes;
        _wakes = default;
        return wakes;
    }

    // --- Applies commands from a replicated log.

    /// <summary>Applies a command. Deterministic: the same commands in the same order create the same store.</summary>
    /// <exception cref="ArgumentException">The command's operation is not a write.</exception>
    public CommandResult Apply(StoreCommand command) => command switch
    {
        WriteCommand { Op: PutOp put } => CommandResult.Of(Put(put)),
        WriteCommand { Op: DeleteRangeOp delete } => CommandResult.Of(DeleteRange(delete)),
        WriteCommand { Op: TxnOp txn } => CommandResult.Of(Txn(txn)),
        WriteCommand { Op: var other } => throw new ArgumentException($"{other} is not a write.", nameof(command)),
        CompactCommand compact => CommandResult.Of(Compact(compact.Revision)),
        GrantLeaseCommand grant => CommandResult.Of(GrantLease(grant.Id, grant.Seconds)),
        RevokeLeaseCommand revoke => CommandResult.Of(RevokeLease(revoke.Id, revoke.Grant)),
        _ => throw Invariant.Unreachable("Every command is covered."),
    };

    // --- Leases. The store has no clock; a Lessor decides when they expire.

    /// <summary>Grants a lease; this does not create a revision.</summary>
    /// <param name="id">Not 0, and not in use.</param>
    /// <param name="seconds">
    /// The time to live. Values below 2 are raised to 2; values above 9,000,000,000 are rejected.
    /// </param>
    /// <exception cref="ArgumentOutOfRangeException"><paramref name="id"/> is 0.</exception>
    public Result<LeaseGrantResult> GrantLease(long id, long seconds)
    {
        ArgumentOutOfRangeException.ThrowIfZero(id);
        lock (_gate)
        {
            return _mvcc.GrantLease(id, seconds);
        }
    }

    /// <summary>Revokes a lease and deletes its keys, in key order, at a single revision.</summary>
    /// <param name="id">The ID of the lease.</param>
    /// <param name="grant">
    /// The grant to revoke, see <see cref="LeaseInfo.Grant"/>; if the ID was granted again since, the lease is not
    /// found. 0 for the current grant.
    /// </param>
    public Result<LeaseRevokeResult> RevokeLease(long id, long grant = 0) =>
        Write((id, grant), static (mvcc, lease) => mvcc.RevokeLease(lease.id, lease.grant));

    /// <summary>Gets a lease with its keys; null if it does not exist.</summary>
    public LeaseInfo? FindLease(long id)
    {
        lock (_gate)
        {
            return _mvcc.Leases.Find(id) is { } lease
                ? lease.Info with { Keys = [.. lease.Keys] }
                : null;
        }
    }

    /// <summary>Gets a lease without its keys, which may be many; null if it does not exist.</summary>
    internal LeaseInfo? FindGrant(long id)
    {
        lock (_gate)
        {
            return _mvcc.Leases.Find(id)?.Info;
        }
    }

    /// <summary>
    /// Whether all keys that are attached to a lease are in one of the ranges; true if the lease does not exist.
    /// </summary>
    internal bool IsLeaseWithin(long id, IReadOnlyList<KeyRange> ranges)
    {
        lock (_gate)
        {
            return _mvcc.Leases.Find(id)?.IsWithin(ranges) ?? true;
        }
    }

    /// <summary>Lists all leases by ID, without their keys.</summary>
    public IReadOnlyList<LeaseInfo> ListLeases()
    {
        lock (_gate)
        {
            return [.. _mvcc.Leases.All.Select(lease => lease.Info)];
        }
    }

    // --- Exports and restores the whole retained history, for hashes, backups and new members.

    /// <summary>Creates a store from a snapshot.</summary>
    /// <param name="snapshot">The content of the new store.</param>
    /// <param name="options">The store's limits; null for the defaults.</param>
    /// <exception cref="InvalidDataException">A revision is missing in the snapshot.</exception>
    public WatchableStore(StoreSnapshot snapshot, StoreOptions? options = null)
        : this(options) => _mvcc.Replace(Build(SnapshotImport.Of(snapshot, Scale)));

    /// <summary>
    /// Replaces the store's content with a snapshot. Existing watchers stay: they receive what they missed from the
    /// snapshot's history, or are canceled if it was compacted.
    /// </summary>
    /// <param name="keyspace">From <see cref="Build"/>; of the same history, and not older than this store.</param>
    internal void Install(Keyspace keyspace)
    {
        WakeList wakes;
        lock (_gate)
        {
            var before = _mvcc.CurrentRevision;
            Invariant.Holds(keyspace.CurrentRevision >= before, "A store is not replaced by an older one.");
            _mvcc.Replace(keyspace);
            FallBehind(before + 1);
            wakes = TakeWakes();
        }

        wakes.Wake();
    }

    /// <summary>
    /// Builds the content that <see cref="Install"/> replaces the store's with. Takes time and changes nothing, so it
    /// is done in advance where others would wait. Thread-safe.
    /// </summary>
    /// <exception cref="InvalidDataException">A revision is missing in the snapshot.</exception>
    internal Keyspace Build(Manifest manifest) => StoreLoader.Load(manifest, Scale);

    private void FallBehind(long next)
    {
        foreach (var stream in _streams)
        {
            foreach (var watcher in stream.Watchers.Values)
            {
                var from = Math.Max(watcher.NextRevision, next);
                if (watcher.State == WatcherState.Synced && from <= _mvcc.CurrentRevision)
                {
                    _synced.Remove(watcher);
                    watcher.FallBehind(from);
                    WithdrawProgress(watcher);
                    stream.Enqueue(watcher);
                    Signal(stream);
                }

                CancelIfPassed(watcher);
            }
        }
    }

    /// <summary>Reads a snapshot: everything that the store retains, up to a revision.</summary>
    /// <param name="revision">Inclusive; 0 or below for the current one.</param>
    /// <remarks>
    /// The store serves other requests meanwhile. Visits every key, and starts again if history is compacted
    /// meanwhile.
    /// </remarks>
    public Result<StoreSnapshot> ReadSnapshot(long revision = 0)
    {
        using var pin = Pins.Take();
        var snapshot = OpenSnapshot(revision);
        return snapshot.IsOk ? new StoreSnapshot(snapshot.Value.Mark, snapshot.Value.Events) : snapshot;
    }

    /// <summary>
    /// Like <see cref="ReadSnapshot"/>, but values are only read when the snapshot is enumerated. Until then, the
    /// caller must hold one of the <see cref="Pins"/>.
    /// </summary>
    internal Result<StoreSnapshot> OpenSnapshot(long revision = 0)
    {
        while (true)
        {
            SnapshotMark mark;
            lock (_gate)
            {
                var error = _mvcc.Keyspace.CheckRevision(revision);
                if (error != StoreError.None)
                {
                    return error;
                }

                mark = revision > 0 ? Mark() with { Revision = revision } : Mark();
            }

            if (Collect(mark.Revision, mark.CompactRevision) is { } entries)
            {
                return StoreSnapshot.Of(mark, entries);
            }
        }
    }

    /// <summary>Hashes the history up to a revision. Stores with the same history return the same hash.</summary>
    /// <param name="revision">Inclusive; 0 or below for the current one.</param>
    public Result<HashResult> Hash(long revision = 0)
    {
        using var pin = Pins.Take();
        var snapshot = OpenSnapshot(revision);
        return snapshot.IsOk
            ? new HashResult(
                CurrentRevision,
                StoreHash.Of(snapshot.Value),
                snapshot.Value.CompactRevision,
                snapshot.Value.Revision)
            : snapshot.Error;
    }

    private SnapshotMark Mark() => new(_mvcc.CurrentRevision, _mvcc.CompactRevision, ListLeases(), _mvcc.Leases.Grants);

    /// <summary>Returns null if history was compacted meanwhile.</summary>
    private List<IndexEntry>? Collect(long revision, long compacted)
    {
        var entries = new List<IndexEntry>();
        for (Bytes? from = Bytes.Empty; from is not null;)
        {
            lock (_gate)
            {
                if (_mvcc.CompactRevision != compacted)
                {
                    return null;
                }

                // History up to the revision is immutable, so the parts are consistent with each other.
                from = _mvcc.Keyspace.Collect(from.Value, revision, _options.Scale.CollectedAtOnce, entries);
            }
        }

        return entries;
    }

    // --- Segments: what a durable member flushes to files, and compacts.

    /// <summary>
    /// The bytes that were appended to segments since the last <see cref="Checkpoint"/>, and whether compacting
    /// segments and another checkpoint would free much.
    /// </summary>
    internal (long AppendedBytes, bool HasGarbage) Backlog
    {
        get
        {
            lock (_gate)
            {
                var segments = _mvcc.Keyspace.Segments;
                return (segments.AppendedBytes, segments.HasGarbage && !_mvcc.Compactor.NeedsScrub);
            }
        }
    }

    /// <summary>Seals the segments, and returns the current state. Takes no time for what has not changed.</summary>
    internal Manifest Checkpoint()
    {
        lock (_gate)
        {
            _mvcc.ThrowIfFailed();
            return new Manifest(Mark(), _mvcc.Keyspace.Segments.Mark());
        }
    }

    /// <inheritdoc cref="ValueSegments.CountBytes"/>
    internal (long InMemory, long InFiles) CountSegmentBytes()
    {
        lock (_gate)
        {
            return _mvcc.Keyspace.Segments.CountBytes();
        }
    }

    /// <inheritdoc cref="ValueSegments.FindCompactable"/>
    internal SegmentState? FindCompactable()
    {
        lock (_gate)
        {
            return _mvcc.Keyspace.Segments.FindCompactable();
        }
    }

    /// <summary>Appends versions again, if they are still needed where they were read.</summary>
    internal void Move(List<(KeyValue Kv, KeyVersion From)> versions)
    {
        lock (_gate)
        {
            foreach (var (kv, from) in versions)
            {
                _mvcc.Compactor.Move(kv, from);
            }
        }
    }

    // --- Watch streams and watchers: creation, cancellation, progress, and waiting for responses.

    /// <summary>Opens a stream for watchers. The caller must dispose it.</summary>
    public WatchStream OpenStream() => OpenStream(int.MaxValue, hasAllPrevious: true);

    /// <summary>
    /// Opens a stream for up to <paramref name="watchersMax"/> watchers at a time; further ones are rejected.
    /// </summary>
    internal WatchStream OpenStream(int watchersMax, bool hasAllPrevious = false)
    {
        lock (_gate)
        {
            var stream = new WatchStream(this, ++_streamsOpened, watchersMax) { HasAllPrevious = hasAllPrevious };
            _streams.Add(stream);
            return stream;
        }
    }

    internal long? CreateWatcher(WatchStream stream, WatchOptions options)
    {
        long? id;
        WakeList wakes;

        lock (_gate)
        {
            ObjectDisposedException.ThrowIf(stream.IsClosed, stream);
            var refusal = GetRejectionReason(stream, options);
            id = refusal is null ? Register(stream, options) : null;
            if (refusal is not null)
            {
                Refuse(stream, refusal);
            }

            Signal(stream);
            wakes = TakeWakes();
        }

        wakes.Wake();
        return id;
    }

    internal void RefuseWatcher(WatchStream stream, string reason)
    {
        WakeList wakes;
        lock (_gate)
        {
            ObjectDisposedException.ThrowIf(stream.IsClosed, stream);
            Refuse(stream, reason);
            Signal(stream);
            wakes = TakeWakes();
        }

        wakes.Wake();
    }

    internal int CountUnread(WatchStream stream)
    {
        lock (_gate)
        {
            return stream.Answers.Unread;
        }
    }

    internal bool CancelWatcher(WatchStream stream, long id)
    {
        WakeList wakes;
        lock (_gate)
        {
            if (!stream.Watchers.TryGetValue(id, out var watcher))
            {
                return false;
            }

            _synced.Remove(watcher);

            if (watcher.OwedFrom <= _mvcc.CurrentRevision)
            {
                stream.Answers.DeferProgress();
            }

            stream.Forget(watcher);
            _watchers--;
            stream.Answers.Add(new WatchResponse(WatchResponseKind.Canceled, id, _mvcc.CurrentRevision));
            PromiseDeferredProgress(stream);
            Signal(stream);
            wakes = TakeWakes();
        }

        wakes.Wake();
        return true;
    }

    internal void RequestProgress(WatchStream stream)
    {
        WakeList wakes;
        lock (_gate)
        {
            var current = _mvcc.CurrentRevision;
            if (stream.LatestStart > current + 1
                && stream.Watchers.Values.Any(watcher => watcher.NextRevision > current + 1))
            {
                return;
            }

            if (stream.IsIdle && stream.Answers.IsProgressFree)
            {
                stream.Answers.Add(new WatchResponse(WatchResponseKind.Progress, WatchResponse.NoWatchId, current));
            }
            else
            {
                stream.Answers.AddProgress(current);
            }

            Signal(stream);
            wakes = TakeWakes();
        }

        wakes.Wake();
    }

    internal void NotifyProgress(WatchStream stream)
    {
        WakeList wakes;
        lock (_gate)
        {
            var current = _mvcc.CurrentRevision;

            // While progress of the stream is pending, its revision may be lower, and no higher one may be sent
            // before it.
            foreach (var watcher in stream.Watchers.Values.Where(watcher => watcher.Options.ProgressNotify))
            {
                var isUpToDate = !watcher.HasWork && !watcher.IsBehind
                    && (watcher.NextRevision <= current + 1);
                if (watcher.IsQuiet && isUpToDate && !watcher.IsNotified && stream.Answers.IsProgressFree)
                {
                    watcher.IsNotified = true;
                    stream.Answers.Add(new WatchResponse(WatchResponseKind.Progress, watcher.Id, current));
                }

                watcher.IsQuiet = true;
            }

            Signal(stream);
            wakes = TakeWakes();
        }

        wakes.Wake();
    }

    internal void Close(WatchStream stream)
    {
        WaitingReader? reader;
        lock (_gate)
        {
            if (stream.IsClosed)
            {
                return;
            }

            stream.IsClosed = true;
            foreach (var watcher in stream.Watchers.Values)
            {
                _synced.Remove(watcher);
            }

            _watchers -= stream.Watchers.Count;
            stream.DropAll();
            _streams.Remove(stream);
            reader = stream.Reader;
            stream.Reader = null;
        }

        reader?.Wake(hasMore: false);
    }

    /// <summary>The completion that the reader must wait for; null if it need not wait.</summary>
    internal WaitingReader? Await(WatchStream stream)
    {
        lock (_gate)
        {
            if (stream.IsClosed || stream.HasWork)
            {
                return null;
            }

            Invariant.Holds(stream.Reader is null or { Task.IsCompleted: true }, "A stream has one reader at a time.");
            return stream.Reader = new WaitingReader();
        }
    }

    private void Refuse(WatchStream stream, string reason)
    {
        var refusal = new WatchResponse(WatchResponseKind.Refused, WatchResponse.NoWatchId, _mvcc.CurrentRevision)
        {
            CancelReason = reason,
        };
        stream.Answers.Add(refusal);
    }

    private string? GetRejectionReason(WatchStream stream, WatchOptions options)
    {
        if (stream.Watchers.Count >= stream.WatchersMax)
        {
            return $"vigil: a stream has {stream.WatchersMax} watches at most; open another";
        }

        if (options.StartRevision < 0)
        {
            return "etcdserver: mvcc: required revision has been compacted";
        }

        if (options.Range.IsEmpty)
        {
            return "mvcc: watcher range is empty";
        }

        return options.WatchId != 0 && stream.Watchers.ContainsKey(options.WatchId)
            ? "mvcc: duplicate watch ID provided on the WatchStream"
            : null;
    }

    private long Register(WatchStream stream, WatchOptions options)
    {
        var id = options.WatchId;
        while (id == 0 && stream.Watchers.ContainsKey(stream.NextWatchId))
        {
            stream.NextWatchId++;
        }

        id = id == 0 ? stream.NextWatchId++ : id;
        var compacted = _mvcc.CompactRevision;
        var start = options.StartRevision == 0 ? _mvcc.CurrentRevision + 1 : options.StartRevision;
        if (start < 0)
        {
            start = Math.Max(start, compacted);
        }

        var buffer = new EventBuffer(_options.BufferEventsMax, _options.BufferBytesMax, _ceiling);
        var watcher = new Watcher(stream, id, options, buffer, start);
        stream.Watchers.Add(id, watcher);
        stream.LatestStart = Math.Max(stream.LatestStart, start);
        _watchers++;
        stream.WatchersPeak = Math.Max(stream.WatchersPeak, stream.Watchers.Count);
        if (start < compacted)
        {
            // Compacted already. For watchers that fall below a later compaction, see CancelIfPassed.
            watcher.BecomeCanceled(compacted);
        }
        else if (start > _mvcc.CurrentRevision)
        {
            // Also if it starts in the future: Notify skips events below the watcher's next revision.
            watcher.BecomeSynced(start);
            _synced.Add(watcher);
        }

        if (watcher.HasWork)
        {
            stream.Answers.DeferProgress();
            stream.Enqueue(watcher);
        }

        // The revision at creation, even if the response is read later: a watcher from the current revision starts
        // after it, and a client that reconnects before the first event resumes from it.
        stream.Answers.Add(new WatchResponse(WatchResponseKind.Created, id, _mvcc.CurrentRevision));
        WithdrawProgress(watcher);
        return id;
    }

    /// <summary>
    /// Sets the revision of deferred progress responses once no watcher is behind. From then on, no event above it is
    /// read before them.
    /// </summary>
    private void PromiseDeferredProgress(WatchStream stream)
    {
        if (stream.BehindCount == 0)
        {
            stream.Answers.PromiseDeferred(_mvcc.CurrentRevision);
        }
    }

    /// <summary>
    /// Withdraws the revision of a progress response if a watcher has just fallen behind it. It is set again when
    /// that watcher has caught up.
    /// </summary>
    private static void WithdrawProgress(Watcher watcher)
    {
        if (watcher.IsBehind)
        {
            watcher.Stream.Answers.TakeBack(watcher.NextRevision);
        }
    }

    private void Signal(WatchStream stream)
    {
        if (stream.Reader is { } reader && stream.HasWork)
        {
            stream.Reader = null;
            _wakes.Add(reader);
        }
    }

    // --- Delivers events to watchers: from new writes and from history. Cancels watchers that need compacted history.

    internal bool Read(WatchStream stream, out WatchResponse response)
    {
        bool isRead;
        WakeList wakes;
        lock (_gate)
        {
            _mvcc.ThrowIfFailed();
            isRead = ReadNext(stream, out response);

            // To make room for events, watchers of other streams may have released theirs.
            wakes = TakeWakes();
        }

        wakes.Wake();
        return isRead;
    }

    private bool ReadNext(WatchStream stream, out WatchResponse response)
    {
        if (stream.Answers.TryTake(stream.BehindCount, out response))
        {
            AllowNextNotification(stream, response);
            return true;
        }

        if (stream.Dequeue() is { } watcher)
        {
            CountStarvation(stream, watcher);
            var isRead = ReadFrom(watcher, out response);
            UnsyncReleasedWatchers();
            if (watcher.HasWork && !watcher.IsReady && stream.Watchers.ContainsKey(watcher.Id))
            {
                stream.Enqueue(watcher);
            }

            PromiseDeferredProgress(stream);
            return isRead;
        }

        return stream.Answers.TryTakeProgress(out response);
    }

    /// <summary>Once its own progress response was read, a watcher may get the next one.</summary>
    private static void AllowNextNotification(WatchStream stream, WatchResponse answer)
    {
        if (answer.Kind == WatchResponseKind.Progress && stream.Watchers.TryGetValue(answer.WatchId, out var watcher))
        {
            watcher.IsNotified = false;
        }
    }

    /// <summary>Passes the events of the last write to the matching watchers, which share the event objects.</summary>
    private void Notify()
    {
        if (_synced.Count == 0)
        {
            return;
        }

        foreach (var change in _mvcc.Keyspace.LastChanges)
        {
            Event? withPrevious = null;
            foreach (var watchers in _synced.Matching(change.Kv.Key))
            {
                for (var place = 0; place < watchers.Length; place++)
                {
                    if (watchers[place] is { } watcher)
                    {
                        Notify(
                            watcher,
                            watcher.WantsPrevious ? withPrevious ??= _mvcc.Keyspace.WithPrevious(change) : change);
                    }
                }
            }
        }

        foreach (var watcher in _blocked)
        {
            _synced.Remove(watcher);
        }

        _blocked.Clear();
        UnsyncReleasedWatchers();
    }

    /// <summary>Removes the watchers that had to release their buffers from the synced group.</summary>
    private void UnsyncReleasedWatchers()
    {
        foreach (var watcher in _ceiling.GivenUp)
        {
            _synced.Remove(watcher);
            if (watcher.State == WatcherState.Unsynced)
            {
                WithdrawProgress(watcher);
                CancelIfPassed(watcher);
            }
        }

        _ceiling.GivenUp.Clear();
    }

    /// <summary>
    /// Checks that synced watchers don't starve: between two turns of such a watcher, every other watcher gets at
    /// most one turn to read history.
    /// </summary>
    private void CountStarvation(WatchStream stream, Watcher watcher)
    {
        if (watcher.State == WatcherState.Unsynced)
        {
            stream.HistoryTurns++;
        }
        else if (watcher.State == WatcherState.Synced
            && stream.HistoryTurns - watcher.ReadySince > stream.WatchersPeak)
        {
            _starvedTotal++;
        }
    }

    private void Notify(Watcher watcher, Event change)
    {
        var revision = change.Revision.Main;
        if (watcher.State != WatcherState.Synced || revision < watcher.NextRevision || !watcher.Wants(change.Type))
        {
            return;
        }

        if (watcher.Buffer.TryAdd(change))
        {
            watcher.Stream.Enqueue(watcher);
            Signal(watcher.Stream);
        }
        else
        {
            watcher.BecomeBlocked(revision);
            _blockedTotal++;
            _blocked.Add(watcher);
        }
    }

    private bool ReadFrom(Watcher watcher, out WatchResponse response)
    {
        if (watcher.State == WatcherState.Unsynced && watcher.Buffer.IsEmpty)
        {
            Sync(watcher);
        }

        if (!watcher.Buffer.IsEmpty)
        {
            response = new WatchResponse(WatchResponseKind.Events, watcher.Id, _mvcc.CurrentRevision)
            {
                Events = watcher.Stream.Drain(watcher, _options.BatchEventsMax),
                Watch = watcher.Options,
            };
            watcher.IsQuiet = false;
            if (watcher.State == WatcherState.Blocked && watcher.Buffer.IsEmpty)
            {
                watcher.BecomeUnsynced();
            }

            return true;
        }

        if (watcher.State == WatcherState.Canceled)
        {
            watcher.Stream.Forget(watcher);
            _watchers--;
            response = new WatchResponse(WatchResponseKind.Canceled, watcher.Id, revision: 0)
            {
                CompactRevision = watcher.CanceledByCompact,
            };
            return true;
        }

        response = default;
        return false;
    }

    /// <summary>
    /// Serves a watcher that is behind from history, in one bounded step. Once it has caught up, it is synced.
    /// </summary>
    private void Sync(Watcher watcher)
    {
        Invariant.Holds(
            watcher.NextRevision >= _mvcc.CompactRevision, "Watchers that need compacted history were canceled.");
        var next = _mvcc.History.Read(watcher, _options.SyncRevisionsMax);
        if (next > _mvcc.CurrentRevision)
        {
            watcher.BecomeSynced(next);
            _caughtUpTotal++;
            _synced.Add(watcher);
        }
        else
        {
            watcher.Advance(next);
        }
    }

    private void CancelLagging()
    {
        foreach (var stream in _streams)
        {
            foreach (var watcher in stream.Watchers.Values)
            {
                CancelIfPassed(watcher);
            }
        }
    }

    private void CancelIfPassed(Watcher watcher)
    {
        var compacted = _mvcc.CompactRevision;
        if (watcher.IsBehind && watcher.NextRevision < compacted)
        {
            watcher.BecomeCanceled(compacted);
            _passedTotal++;
            watcher.Stream.Enqueue(watcher);
            PromiseDeferredProgress(watcher.Stream);
            Signal(watcher.Stream);
        }
    }
}
