namespace Vigil.Core;

/// <summary>The streams and watchers of a store: creates and cancels them, and answers requests for progress.</summary>
/// <remarks>Guarded by the store's lock.</remarks>
internal sealed class WatchRegistry(StoreLock storeLock, MvccStore mvcc, StoreOptions limits)
{
    private readonly SortedSet<WatchStream> _streams =
        new(Comparer<WatchStream>.Create((a, b) => a.Number.CompareTo(b.Number)));

    /// <summary>The open streams, in the order in which they were opened.</summary>
    public IReadOnlyCollection<WatchStream> Streams => _streams;

    /// <summary>The memory of the streams and watchers themselves.</summary>
    public WatcherMemory Memory { get; } = new(limits.WatchersBytesMax);

    /// <summary>The number of watchers in all streams.</summary>
    public int WatcherCount { get; private set; }

    /// <summary>The watchers that get their events from new writes.</summary>
    public WatcherGroup Synced { get; } = new(limits.Scale.WatcherTable);

    /// <summary>The watchers of all streams that are behind, ordered by their next revision.</summary>
    public SortedSet<Watcher> Behind { get; } = new(Comparer<Watcher>.Create(
        static (a, b) => (a.NextRevision, a.Stream.Number, a.Id).CompareTo((b.NextRevision, b.Stream.Number, b.Id))));

    /// <summary>The limit that the buffers of all watchers share.</summary>
    public WatchMemoryLimit MemoryLimit { get; } = new(limits.BuffersBytesMax);

    /// <summary>The previous pairs that watchers have yet to read.</summary>
    /// <remarks>A watcher whose buffer is too large is canceled instead of reading it.</remarks>
    public IEnumerable<DeferredPair> DeferredPairs => MemoryLimit.ListBuffers()
        .Where(buffer => buffer.Owner is { WantsPrevious: true } && buffer.SizeBytes <= limits.RevisionBytesMax)
        .SelectMany(static buffer => buffer.Events)
        .Select(static change => change.DeferredPrevious)
        .OfType<DeferredPair>();

    public void Add(WatchStream stream) => _streams.Add(stream);

    public long? CreateWatcher(WatchStream stream, WatchOptions options)
    {
        ObjectDisposedException.ThrowIf(stream.IsClosed, stream);
        var refusal = GetRejectionReason(stream, options) ?? (Memory.HasRoomFor(options) ? null : Memory.Rejection);
        long? id = refusal is null ? Register(stream, options) : null;
        if (refusal is not null)
        {
            Refuse(stream, refusal);
        }

        storeLock.Signal(stream);
        return id;
    }

    public void RefuseWatcher(WatchStream stream, string reason)
    {
        ObjectDisposedException.ThrowIf(stream.IsClosed, stream);
        Refuse(stream, reason);
        storeLock.Signal(stream);
    }

    public bool CancelWatcher(WatchStream stream, long id)
    {
        if (!stream.Watchers.TryGetValue(id, out var watcher))
        {
            return false;
        }

        Synced.Remove(watcher);

        if (watcher.UnreadFrom <= mvcc.CurrentRevision)
        {
            stream.Answers.DeferProgress();
        }

        Forget(watcher);
        stream.Answers.Add(new WatchResponse(WatchResponseKind.Canceled, id, mvcc.CurrentRevision));
        PromiseDeferredProgress(stream);
        storeLock.Signal(stream);
        return true;
    }

    public void RequestProgress(WatchStream stream)
    {
        var current = mvcc.CurrentRevision;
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

        storeLock.Signal(stream);
    }

    public void NotifyProgress(WatchStream stream)
    {
        var current = mvcc.CurrentRevision;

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

        storeLock.Signal(stream);
    }

    /// <inheritdoc cref="WatchStream.IdleRevision"/>
    public long FindIdleRevision(WatchStream stream) =>
        stream.IsClosed ? stream.ClosedAt : stream.IsIdle && !stream.HasWork ? mvcc.CurrentRevision : 0;

    /// <returns>The reader that waited, which the caller must wake outside the lock; null if there is none.</returns>
    public WaitingReader? Close(WatchStream stream)
    {
        if (stream.IsClosed)
        {
            return null;
        }

        stream.ClosedAt = FindIdleRevision(stream);
        stream.IsClosed = true;
        foreach (var watcher in stream.Watchers.Values)
        {
            Synced.Remove(watcher);
        }

        WatcherCount -= stream.Watchers.Count;
        stream.DropAll();
        _streams.Remove(stream);
        var reader = stream.Reader;
        stream.Reader = null;
        return reader;
    }

    /// <summary>Removes a watcher that is not in <see cref="Synced"/>.</summary>
    public void Forget(Watcher watcher)
    {
        watcher.Stream.Forget(watcher);
        WatcherCount--;
        Memory.CountWatcher(watcher.Options, -1);
    }

    /// <summary>
    /// Sets the revision of deferred progress responses once no watcher is behind. From then on, no event above it is
    /// read before them.
    /// </summary>
    public void PromiseDeferredProgress(WatchStream stream)
    {
        if (stream.BehindCount == 0)
        {
            stream.Answers.PromiseDeferred(mvcc.CurrentRevision);
        }
    }

    /// <summary>
    /// Withdraws the revision of a progress response if a watcher has just fallen behind it. It is set again when
    /// that watcher has caught up.
    /// </summary>
    public static void WithdrawProgress(Watcher watcher)
    {
        if (watcher.IsBehind)
        {
            watcher.Stream.Answers.Withdraw(watcher.NextRevision);
        }
    }

    private void Refuse(WatchStream stream, string reason)
    {
        var refusal = new WatchResponse(WatchResponseKind.Refused, WatchResponse.NoWatchId, mvcc.CurrentRevision)
        {
            CancelReason = reason,
        };
        stream.Answers.Add(refusal);
    }

    private static string? GetRejectionReason(WatchStream stream, WatchOptions options)
    {
        if (stream.Watchers.Count >= stream.MaxWatchers)
        {
            return $"vigil: a stream can have {stream.MaxWatchers} watches at most; open another stream";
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
        var compacted = mvcc.CompactRevision;
        var start = options.StartRevision == 0 ? mvcc.CurrentRevision + 1 : options.StartRevision;
        if (start < 0)
        {
            start = Math.Max(start, compacted);
        }

        var buffer = new EventBuffer(limits.BufferEventsMax, limits.BufferBytesMax, MemoryLimit);
        var watcher = new Watcher(stream, id, options, buffer, start);
        stream.Watchers.Add(id, watcher);
        stream.LatestStart = Math.Max(stream.LatestStart, start);
        WatcherCount++;
        stream.WatchersPeak = Math.Max(stream.WatchersPeak, stream.Watchers.Count);
        Memory.CountWatcher(options, 1);
        if (start < compacted)
        {
            // Compacted already. For watchers that fall below a later compaction, see WatchDelivery.
            watcher.BecomeCanceled(compacted);
        }
        else if (mvcc.Keyspace.Timeline.FindSafeStart(start) is { } resumed)
        {
            // The client may have seen revisions that were lost.
            watcher.BecomeCanceled(resumed);
        }
        else if (start > mvcc.CurrentRevision)
        {
            // Also if it starts in the future: Notify skips events below the watcher's next revision.
            watcher.BecomeSynced(start);
            Synced.Add(watcher);
        }

        if (watcher.HasWork)
        {
            stream.Answers.DeferProgress();
            stream.Queue.Enqueue(watcher);
        }

        // The revision at creation, even if the response is read later: a watcher from the current revision starts
        // after it, and a client that reconnects before the first event resumes from it.
        stream.Answers.Add(new WatchResponse(WatchResponseKind.Created, id, mvcc.CurrentRevision), start);
        WithdrawProgress(watcher);
        return id;
    }
}
