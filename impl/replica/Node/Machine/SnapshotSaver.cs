using Vigil.Core;
using Vigil.Raft;
using Vigil.Seams;
using Vigil.Storage;

namespace Vigil.Replica;

/// <summary>
/// Saves snapshots of this member's state, so that its log, its memory and its files of values can be freed. Used by
/// the node's loop only, except for <see cref="Saved"/>.
/// </summary>
/// <remarks>
/// All steps of a snapshot run beside the loop: segments with much garbage are compacted, those in memory are flushed,
/// and the manifest is saved. Then the log before it is deleted, and so are the files that it does not name.
/// </remarks>
internal sealed class SnapshotSaver(
    RaftNode raft,
    ReplicatedState machine,
    LogStore storage,
    NodeOptions options,
    Mailbox<INodeMail> mailbox,
    Supervisor supervisor,
    TimeProvider time)
{
    /// <summary>How many snapshots in a row may run out of space that the disk reported as free.</summary>
    private const int MaxPostponements = 10;

    /// <summary>The size of the latest snapshot without its files of values, in bytes.</summary>
    private long _bytes;

    /// <summary>The bytes of WAL or of values between two snapshots.</summary>
    private long _intervalBytes = options.SnapshotAfterBytes;

    /// <summary>Keeps the files of a snapshot that ran out of space, until the next snapshot names them.</summary>
    private IDisposable? _postponedPin;
    private int _postponements;

    /// <summary>Whether the next snapshot is due in any case, and need not wait for segments to be compacted.</summary>
    private bool _isPrepared;
    private long _saved;

    /// <summary>Whether values are being loaded from files that are about to be deleted.</summary>
    private volatile bool _isLoading;

    /// <summary>The latest durable snapshot, with its state; null while this member waits for its first one.</summary>
    public Snapshot? Latest { get; private set; }

    /// <summary>Whether a step of a snapshot is under way.</summary>
    public bool IsSaving { get; private set; }

    /// <summary>Whether the snapshot of <see cref="SaveAndCut"/> is yet to be saved.</summary>
    public bool CutsLog { get; private set; }

    /// <summary>The manifest of <see cref="Latest"/>.</summary>
    public Manifest Manifest => Latest is null ? Manifest.Empty : MemberSnapshot.Of(Latest).Store;

    /// <summary>The number of saved snapshots. Thread-safe.</summary>
    public long Saved => Interlocked.Read(ref _saved);

    /// <summary>
    /// Whether there is much garbage, or enough has been written since the latest snapshot, in bytes or in entries. The
    /// log must have grown by at least the size of its manifest: manifests then never cost more than the log does.
    /// </summary>
    private bool IsDue
    {
        get
        {
            var (appended, hasGarbage) = machine.Store.Segments.Backlog;
            return hasGarbage || HasGrown(appended);
        }
    }

    /// <summary>Whether a snapshot or a compaction of segments is due, but does not fit on the disk.</summary>
    public bool IsOutOfSpace { get; private set; }

    /// <summary>The disk space that would be left after a snapshot; negative if the snapshot does not fit.</summary>
    public long RoomBytes =>
        storage.Space is { } space ? space.UsableBytes - machine.Store.Segments.Measure().SnapshotBytes : long.MaxValue;

    /// <summary>Whether the latest snapshot names a file that the store does not need any more.</summary>
    public bool HasDroppedFiles => Manifest.Bytes > machine.Store.Segments.CountBytes().InFiles;

    /// <summary>The bytes of values that were applied since the last snapshot began.</summary>
    public long NewValueBytes => machine.Store.Segments.Backlog.AppendedBytes;

    /// <summary>The bytes that were logged beyond the size at which the snapshot under way became due.</summary>
    public long OverdueBytes => IsSaving ? Math.Max(0, storage.BytesSinceSnapshot - DueBytes) : 0;

    /// <summary>The size of new entries or values at which a snapshot is due.</summary>
    public long DueBytes => Math.Max(_bytes, options.SnapshotAfterBytes);

    /// <summary>A restart must not turn a copy into a witness, or a witness into a copy.</summary>
    private bool IsCopyMarkOutdated =>
        Latest is not null && MemberSnapshot.Of(Latest).Head.IsCopy != machine.Verification.IsCopy;

    /// <summary>The state was recovered from a snapshot, and the log reaches back to the beginning of a file.</summary>
    public void Recovered(Snapshot snapshot)
    {
        Installed(snapshot);
        raft.Compact(snapshot, KeepFrom(snapshot.Index));

        // A snapshot of format 1 has its values in itself; it is replaced at once.
        _isPrepared = MemberSnapshot.Of(snapshot).Store.Unflushed.Any();
    }

    /// <summary>If the disk is full, deletes the files that a process left when it ended during a snapshot.</summary>
    /// <remarks>Call it before the first append, which can need their space.</remarks>
    public async ValueTask DeleteLeftoversIfFullAsync()
    {
        if (storage.Space is not { } space || space.UsableBytes >= space.ReserveBytes)
        {
            return;
        }

        await storage.CompactAsync(keepFrom: long.MaxValue);
        for (var step = 0; step < ValueFiles.DeletionSteps; step++)
        {
            await storage.Values.DeleteAsync(storage.Values.TakeUnused(Manifest, machine.Store.Pins));
        }
    }

    /// <summary>A snapshot has become the latest one.</summary>
    public void Installed(Snapshot snapshot)
    {
        (Latest, _bytes) = (snapshot, snapshot.Length);
        machine.LeaseMemory.ReportLatest(MemberSnapshot.Of(snapshot));
        storage.Space?.SetAsideFor(Manifest.Metadata.Leases.Count);
        if (options.MinSnapshotBytes is { } minBytes)
        {
            _intervalBytes = Math.Min(Math.Max(machine.Store.SizeBytes, minBytes), options.SnapshotAfterBytes);
            storage.LimitSegments(_intervalBytes / 2);
        }
    }

    /// <summary>Starts the next step of a snapshot if one is due.</summary>
    /// <remarks>The state is marked between two entries, so that the snapshot has exactly one index.</remarks>
    public void BeginIfDue()
    {
        if (IsSaving || !(_isPrepared || IsDue || IsCopyMarkOutdated))
        {
            return;
        }

        var room = RoomBytes;
        var compactable = _isPrepared && room >= 0 ? null : machine.Store.Segments.FindCompactable();
        if (compactable is not null && compactable.RewrittenBytes <= Math.Max(0, room))
        {
            // Beyond the first segment, half of the room is left to the writes that arrive meanwhile.
            IsOutOfSpace = false;
            Begin("node.segments", () => CompactSegmentsAsync(Math.Max(compactable.RewrittenBytes, room / 2)));
            return;
        }

        var isFutile = compactable is not null && !(HasDroppedFiles || HasGrown(NewValueBytes) || IsCopyMarkOutdated);
        IsOutOfSpace = room < 0 || isFutile;
        if (IsOutOfSpace)
        {
            return;
        }

        var index = machine.Applied;
        if (index < (Latest?.Index ?? 1) || raft.Log.TermAt(index) is not { } term)
        {
            return;
        }

        var maxBytes = machine.Store.Segments.Measure().SnapshotBytes;
        var pin = machine.Store.Pins.Take();
        var state = machine.CaptureState();
        var snapshot = new Snapshot(index, term, raft.Conf, default) { State = state };
        _isPrepared = false;
        Begin("node.snapshot", () => SaveAsync(snapshot, maxBytes, pin));
    }

    /// <summary>Makes a snapshot due, before which no log is kept on the disk. None may be under way.</summary>
    public void SaveAndCut() => (_isPrepared, CutsLog, IsOutOfSpace) = (true, true, false);

    /// <summary>The segments were compacted for the next snapshot.</summary>
    public void Prepared() => (IsSaving, _isPrepared) = (false, true);

    /// <summary>A snapshot was saved.</summary>
    public void Ended(SnapshotSaved mail)
    {
        using var pin = mail.Pin;
        using var postponedPin = _postponedPin;
        (_postponedPin, _postponements) = (null, 0);

        // A segment that is kept for lagging followers must not keep the NOSPACE alarm raised.
        var cutsLog = CutsLog || (storage.Space is { } space && space.FreeBytes < 4 * storage.LogBytes);
        (IsSaving, CutsLog) = (false, false);
        Interlocked.Increment(ref _saved);

        // Unless a newer snapshot from a leader was installed meanwhile.
        if (mail.Snapshot.Index >= (Latest?.Index ?? 0))
        {
            Installed(mail.Snapshot);
            var keepFrom = KeepFrom(mail.Snapshot.Index);
            raft.Compact(mail.Snapshot, keepFrom);
            var compaction = storage.CompactAsync(cutsLog ? long.MaxValue : keepFrom).AsTask();
            Begin("node.log", async () =>
            {
                await compaction;
                return new LogCompacted();
            });
        }
    }

    /// <summary>The log and the snapshots before the latest one were deleted.</summary>
    public void Compacted()
    {
        IsSaving = false;
        if (storage.Space is not null)
        {
            DeleteUnpinned();
        }
    }

    /// <summary>Takes files without readers through all steps of their deletion, without waiting for ticks.</summary>
    public void DeleteUnpinned()
    {
        for (var step = 0; step < ValueFiles.DeletionSteps; step++)
        {
            DeleteUnused();
        }
    }

    /// <summary>Starts to delete the files of values that nobody needs.</summary>
    /// <remarks>Values that watchers need are loaded first, so that a stalled watcher never keeps a file.</remarks>
    public void DeleteUnused()
    {
        if (_isLoading || storage.Values.AreAllNamed(Manifest))
        {
            return;
        }

        if (storage.Values.FindUnnamed(Manifest) is { Count: > 0 } files
            && machine.Store.Segments.FindDeferredPairs(files) is [_, ..] pairs)
        {
            _isLoading = true;
            supervisor.Run("node.previous", () => LoadAsync(pairs));
            return;
        }

        if (storage.Values.TakeUnused(Manifest, machine.Store.Pins) is [_, ..] unused)
        {
            supervisor.Run("node.delete", () => DeleteAsync(unused));
        }
    }

    private bool HasGrown(long valueBytes)
    {
        var bytes = Math.Max(storage.BytesSinceSnapshot, valueBytes);
        var entries = machine.Applied - (Latest?.Index ?? 0);
        return entries > 0 && bytes >= _bytes && (bytes >= _intervalBytes || entries >= options.SnapshotAfterEntries);
    }

    private Task DeleteAsync(IEnumerable<string> names)
    {
        return storage.Space is null ? storage.Values.DeleteAsync(names) : DeleteAndWakeAsync();

        async Task DeleteAndWakeAsync()
        {
            await storage.Values.DeleteAsync(names);
            mailbox.Wake();
        }
    }

    private async Task LoadAsync(List<DeferredPair> pairs)
    {
        using var pin = machine.Store.Pins.Take();
        var (reader, pacer) = (new ValueReader(), new Pacer(time));
        try
        {
            foreach (var batch in pairs.Chunk(machine.Store.Scale.CollectedAtOnce))
            {
                Array.ForEach(batch, pair => pair.Load(reader));
                await pacer.NextAsync();
            }
        }
        catch (Exception e) when (e is OutOfMemoryException or StorageException)
        {
            // The next tick tries again. A file that can't be read has reported its failure to the loop.
        }
        finally
        {
            _isLoading = false;
        }
    }

    private void Begin(string name, Func<Task<INodeMail>> step)
    {
        IsSaving = true;
        supervisor.Run(name, async () =>
        {
            try
            {
                mailbox.Add(await step());
            }
            catch (Exception e)
            {
                // The loop has to learn of any failure, or it would wait for this snapshot forever.
                mailbox.Add(new StorageFailed(e));
            }
        });
    }

    /// <remarks>It moves as much as may be written between two snapshots, so it keeps up with the writes.</remarks>
    private async Task<INodeMail> CompactSegmentsAsync(long roomBytes)
    {
        var pacer = new Pacer(time);
        try
        {
            foreach (var _ in machine.Store.Segments.Compact(options.SnapshotAfterBytes, roomBytes))
            {
                await pacer.NextAsync();
            }
        }
        catch (InsufficientMemoryException)
        {
            // The snapshot goes ahead, since it frees memory. The rest is compacted before the next one.
            await LongTimers.DelayAsync(options.TickInterval, time, CancellationToken.None);
        }

        return new SegmentsCompacted();
    }

    private async Task<INodeMail> SaveAsync(Snapshot snapshot, long maxBytes, IDisposable pin)
    {
        List<ValueSegment> unflushed = [.. MemberSnapshot.Of(snapshot).Store.Unflushed];
        var valueBytes = unflushed.Sum(static segment => segment.Bytes);
        try
        {
            if (storage.Space is null)
            {
                await WriteAsync();
            }
            else if (!await storage.Space.TryWriteAsync(maxBytes, WriteAsync))
            {
                // The space was taken after the snapshot began. The snapshot stays due until it fits.
                pin.Dispose();
                return new SegmentsCompacted();
            }

            return new SnapshotSaved(snapshot, snapshot.Length + valueBytes, pin);
        }
        catch (IOException e) when (DiskSpace.IsFull(e) && storage.Space is { } space)
        {
            // A disk with a quota may report space that it does not give. Further attempts would never end.
            if (++_postponements > MaxPostponements)
            {
                throw;
            }

            // Another writer has taken the space. The WAL has everything, so the snapshot stays due until it fits.
            using var redundantPin = _postponedPin is null ? null : pin;
            _postponedPin ??= pin;
            await space.ReleaseAsync();
            return new SegmentsCompacted();
        }

        async ValueTask WriteAsync()
        {
            await storage.Values.FlushAsync(unflushed, reports: storage.Space is null);
            await storage.SaveSnapshotAsync(snapshot);
        }
    }

    /// <summary>The first entry to keep after a snapshot at <paramref name="index"/>.</summary>
    private long KeepFrom(long index)
    {
        var firstRecent = index + 1 - options.KeepEntries;
        var usual = KeepFrom(index, firstRecent, options.KeepBytes);
        return raft.Conf.Voters.Concat(raft.Conf.Learners).Select(raft.ProgressOf).OfType<Progress>()
            .Select(static one => one.State == ProgressState.Replicate ? one.Match + 1
                : Math.Max(one.Next, one.PendingSnapshot + 1))
            .Where(needed => needed < usual && KeepFrom(index, needed, AllowedLagBytes(needed)) == needed)
            .Append(usual).Min();

        long AllowedLagBytes(long needed)
        {
            // A follower that is sent a large store must find the entries after it, or it would need another snapshot.
            var afterSnapshot = machine.Store.SizeBytes / 8;

            // A snapshot has no results, so the writes that a follower has forwarded during a burst would time out.
            var duringBurst = needed >= firstRecent ? options.BurstLagBytes : 0;
            return Math.Min(options.MaxCatchUpBytes, Math.Max(afterSnapshot, duringBurst));
        }
    }

    /// <summary>The first entry from <paramref name="wanted"/> on after which at most so many bytes follow.</summary>
    private long KeepFrom(long index, long wanted, long maxBytes)
    {
        var (first, bytes) = (index + 1, 0L);
        while (first > Math.Max(raft.Log.First, wanted) && (bytes += raft.Log[first - 1].Size) <= maxBytes)
        {
            first--;
        }

        return first;
    }
}
