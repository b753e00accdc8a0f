using Vigil.Raft;
using Vigil.Seams;

namespace Vigil.Storage;

/// <summary>A member's persistent state: its hard state, its log, its snapshots and the files of values.</summary>
/// <remarks>
/// <para>
/// <see cref="AppendAsync"/> and <see cref="InstallSnapshotAsync"/> must not run concurrently.
/// <see cref="CompactAsync"/> must be called between them and after the previous compaction, but they need not wait for
/// its end. <see cref="SaveSnapshotAsync"/> may run concurrently with all, also for different snapshots.
/// </para>
/// <para>
/// After the first disk failure, the store has failed: it is unknown whether the operation took effect, and a later
/// successful sync proves nothing about it. From then on, every modification throws an <see cref="IOException"/>.
/// Opening the directory again recovers everything that was acknowledged.
/// </para>
/// </remarks>
internal sealed class LogStore : IDisposable
{
    private readonly IDisk _disk;
    private readonly StorageOptions _options;
    private readonly IDisposable _lock;
    private readonly AtomicFileWriter _atomicWriter;
    private readonly SnapshotFiles _files;
    private readonly List<SegmentPlace> _segments;
    private readonly BatchWriter _batch;
    private SegmentWriter _writer;
    private HardState _hardState;
    private long _last;
    private long _lastTerm;

    /// <summary>The total number of appended bytes, and its value when the latest snapshot was started.</summary>
    private long _appended;
    private long _appendedAtSnapshot;
    private bool _isBusy;

    /// <summary>The disk failure; null while the disk works.</summary>
    private volatile IOException? _failure;

    private LogStore(
        IDisk disk,
        StorageIdentity identity,
        StorageOptions options,
        IDisposable held,
        AtomicFileWriter atomicWriter,
        LogRecovery found,
        SegmentWriter writer)
    {
        _disk = disk;
        _options = options;
        _lock = held;
        _atomicWriter = atomicWriter;
        Identity = identity;
        Values = new ValueFiles(disk, atomicWriter);
        _files = found.Snapshots;
        _segments = [.. found.Segments];
        _writer = writer;
        _batch = new BatchWriter(options.Scale);
        (_hardState, _last, _lastTerm) = (found.Tail.HardState, found.Tail.Last, found.Tail.LastTerm);
        var covered = _files.Latest?.Index ?? 0;
        _appended = found.Tail.Entries.Where(entry => entry.Index > covered).Sum(entry => entry.Size);
    }

    /// <summary>The identity of the store's owner.</summary>
    public StorageIdentity Identity { get; }

    /// <summary>The files that the snapshots name.</summary>
    public ValueFiles Values { get; }

    /// <summary>
    /// The number of bytes appended since the latest snapshot; after a start, the size of the entries after it.
    /// Thread-safe.
    /// </summary>
    public long BytesSinceSnapshot => Interlocked.Read(ref _appended) - Interlocked.Read(ref _appendedAtSnapshot);

    /// <summary>Closes the log and unlocks the disk. Writes that were not synced may be lost in a crash.</summary>
    public void Dispose()
    {
        _writer.Dispose();
        Values.Dispose();
        _lock.Dispose();
    }

    private void Begin()
    {
        ThrowIfFailed();
        Invariant.Holds(!_isBusy, "The log is changed by one call at a time.");
        _isBusy = true;
    }

    private void ThrowIfFailed()
    {
        if (_failure is { } failure)
        {
            throw new IOException(
                $"{_disk.Name} accepts no more writes since one failed. Nothing that was acknowledged is lost; start"
                + $" again to recover it. {failure.Message}",
                failure);
        }
    }

    private IOException Fail(string what, IOException cause)
    {
        _failure ??= cause;

        return new IOException(
            $"{_disk.Name}: {what} failed: {cause.Message}. Nothing that was acknowledged is lost. Check the disk,"
            + " which may be full or broken, and start again.",
            cause);
    }

    // --- Creates and opens stores.

    /// <summary>Gets the identity of the store on a disk. Read-only, and needs no lock.</summary>
    /// <returns>
    /// Null if there is no store: the disk is empty, or has the remains of an unfinished creation, in which nothing
    /// was acknowledged yet. <c>CreateAsync</c> may be called then.
    /// </returns>
    /// <exception cref="StorageException">
    /// The disk has other files, or the store is corrupt or has a newer format.
    /// </exception>
    /// <exception cref="IOException">The disk can't be read.</exception>
    public static async ValueTask<StorageIdentity?> IdentityAsync(IDisk disk)
    {
        var names = await disk.ListAsync();
        if (names.Contains(FileNames.Identity))
        {
            return await IdentityFile.ReadAsync(disk);
        }

        if (names.FirstOrDefault(name => !FileNames.IsOurs(name)) is { } foreign)
        {
            throw Refusals.Foreign(disk, foreign);
        }

        // An unfinished creation leaves at most one segment without batches; anything else was written by a running
        // member.
        foreach (var name in names.Where(name => FileNames.ReadSegment(name) is not null))
        {
            using var file = new FileWindow(await disk.OpenAsync(name, create: false), StorageScale.Default);
            if (FileNames.ReadSegment(name) > 1 || !await file.IsBlankFromAsync(SegmentHeader.SectorBytes))
            {
                throw Refusals.WithoutIdentity(disk, name);
            }
        }

        return null;
    }

    /// <summary>Creates a store on a disk without one. It exists, durably, only once this returns.</summary>
    /// <param name="disk">Empty, or with the remains of an unfinished creation.</param>
    /// <param name="identity">The identity of the store's owner.</param>
    /// <param name="hardState">The initial hard state.</param>
    /// <param name="founding">The snapshot that the log follows; null if the log starts at entry 1.</param>
    /// <param name="options">The configuration.</param>
    /// <exception cref="StorageException">The disk is not empty, or another process uses it.</exception>
    /// <exception cref="IOException">The disk failed, and has no store.</exception>
    public static ValueTask<LogStore> CreateAsync(
        IDisk disk, StorageIdentity identity, HardState hardState, Snapshot? founding, StorageOptions options) =>
        CreateAsync(disk, identity, _ => new((hardState, founding)), options);

    /// <summary>Creates a store whose first snapshot has files of values.</summary>
    /// <param name="disk">Empty, or with the remains of an unfinished creation.</param>
    /// <param name="identity">The identity of the store's owner.</param>
    /// <param name="begin">Writes the files, and returns the initial hard state and the snapshot.</param>
    /// <param name="options">The configuration.</param>
    /// <exception cref="StorageException">The disk is not empty, or another process uses it.</exception>
    /// <exception cref="IOException">The disk failed, and has no store.</exception>
    public static async ValueTask<LogStore> CreateAsync(
        IDisk disk,
        StorageIdentity identity,
        Func<ValueFiles, ValueTask<(HardState, Snapshot?)>> begin,
        StorageOptions options)
    {
        Invariant.Holds(identity is { ClusterId: not 0, MemberId: not 0 }, "A store has an owner.");
        var held = await LockAsync(disk);
        try
        {
            if (await IdentityAsync(disk) is not null)
            {
                throw Refusals.Used(disk);
            }

            await ClearAsync(disk);
            var atomicWriter = new AtomicFileWriter(disk, options);
            await atomicWriter.SyncNamesAsync();
            var (hardState, founding) = await BeginAsync(disk, atomicWriter, begin);
            if (founding is not null)
            {
                await SnapshotFile.WriteAsync(atomicWriter, identity.ClusterId, founding);
            }

            var header = new SegmentHeader
            {
                Identity = identity,
                Sequence = 1,
                Restarts = true,
                FirstIndex = (founding?.Index ?? 0) + 1,
                PreviousTerm = founding?.Term ?? 0,
                HardState = hardState,
            };
            (await SegmentWriter.CreateAsync(disk, atomicWriter, header, options)).Dispose();

            // Must be last: it marks the directory as a member's, whose content is never deleted.
            await IdentityFile.WriteAsync(atomicWriter, identity);
            return (await OpenLockedAsync(disk, identity, options, held)).Store;
        }
        catch
        {
            held.Dispose();
            throw;
        }
    }

    /// <summary>
    /// Opens a store: recovers everything that was acknowledged, and removes unfinished writes. The recovered data
    /// are durable when this returns.
    /// </summary>
    /// <param name="disk">The store's disk. The store uses it until it is disposed.</param>
    /// <param name="identity">The expected identity.</param>
    /// <param name="options">The configuration.</param>
    /// <exception cref="StorageException">
    /// There is no store; or it is corrupt, has a newer format, or belongs to another member; or another process uses
    /// it.
    /// </exception>
    /// <exception cref="IOException">The disk failed.</exception>
    public static async ValueTask<(LogStore Store, Recovered Recovered)> OpenAsync(
        IDisk disk, StorageIdentity identity, StorageOptions options)
    {
        var held = await LockAsync(disk);
        try
        {
            var found = await IdentityAsync(disk)
                ?? throw new StorageException($"{disk.Name} holds no member's data. Create a member there first.");
            if (found != identity)
            {
                throw Refusals.OtherIdentity(disk, FileNames.Identity, found, identity);
            }

            return await OpenLockedAsync(disk, identity, options, held);
        }
        catch
        {
            held.Dispose();
            throw;
        }
    }

    private static async ValueTask<(LogStore Store, Recovered Recovered)> OpenLockedAsync(
        IDisk disk, StorageIdentity identity, StorageOptions options, IDisposable held)
    {
        var recovery = new LogRecovery(disk, identity, options);
        var recovered = await recovery.ReadAsync();
        var atomicWriter = new AtomicFileWriter(disk, options);
        var writer = await recovery.RepairAsync(atomicWriter);
        var store = new LogStore(disk, identity, options, held, atomicWriter, recovery, writer);
        try
        {
            await store.Values.OpenAsync(recovery.Values);
            return (store, recovered);
        }
        catch
        {
            store.Values.Dispose();
            writer.Dispose();
            throw;
        }
    }

    /// <summary>Leaves no file if the initial state turns out to be invalid.</summary>
    private static async ValueTask<(HardState, Snapshot?)> BeginAsync(
        IDisk disk, AtomicFileWriter atomicWriter, Func<ValueFiles, ValueTask<(HardState, Snapshot?)>> begin)
    {
        try
        {
            using var values = new ValueFiles(disk, atomicWriter);
            return await begin(values);
        }
        catch (InvalidDataException)
        {
            await ClearAsync(disk);
            throw;
        }
    }

    private static async ValueTask ClearAsync(IDisk disk)
    {
        foreach (var name in await disk.ListAsync())
        {
            await disk.DeleteAsync(name);
        }
    }

    private static async ValueTask<IDisposable> LockAsync(IDisk disk) =>
        await disk.LockAsync() ?? throw Refusals.InUse(disk);

    // --- Appends to the log.

    /// <summary>
    /// Appends atomically: after a crash, either all of it exists or nothing. Only very large appends are split into
    /// several batches.
    /// </summary>
    /// <param name="hardState">The new hard state; null if it is unchanged.</param>
    /// <param name="entries">
    /// Entries without gaps that continue the log. If they overlap with existing ones, those are replaced from the
    /// first index on.
    /// </param>
    /// <param name="sync">Whether this append and all previous ones are durable when the call returns.</param>
    /// <exception cref="IOException">The disk failed, now or earlier. The append must be treated as failed.</exception>
    public async ValueTask AppendAsync(HardState? hardState, IReadOnlyList<Entry> entries, bool sync)
    {
        Begin();
        try
        {
            Invariant.Holds(entries.Count == 0 || entries[0].Index <= _last + 1, "A log has no gaps.");
            if (_writer.Offset >= _options.SegmentBytes)
            {
                await RollAsync();
            }

            var added = 0;
            if (hardState is { } state)
            {
                _batch.Add(state);
            }

            foreach (var entry in entries)
            {
                Invariant.Holds(entry.Index == entries[0].Index + added++, "Appended entries have no gaps.");
                if (_batch.IsFull)
                {
                    await WriteBatchAsync();
                }

                _batch.Add(entry);
            }

            if (_batch.Frames > 0)
            {
                await WriteBatchAsync();
            }

            _hardState = hardState ?? _hardState;
            if (entries.Count > 0)
            {
                (_last, _lastTerm) = (entries[^1].Index, entries[^1].Term);
            }

            if (sync)
            {
                await _writer.SyncAsync();
            }
        }
        catch (IOException e)
        {
            throw Fail($"appending to {_writer.Name}", e);
        }
        finally
        {
            _batch.Reset();
            _isBusy = false;
        }
    }

    private async ValueTask WriteBatchAsync() => Interlocked.Add(ref _appended, await _writer.WriteAsync(_batch));

    /// <summary>
    /// Continues in a new segment. The old one is synced first, so an invalid batch in any segment but the last is
    /// always corruption, never an unfinished write.
    /// </summary>
    private async ValueTask RollAsync()
    {
        await _writer.SyncAsync();
        await BeginSegmentAsync(new SegmentHeader
        {
            Identity = Identity,
            Sequence = _writer.Sequence + 1,
            FirstIndex = _last + 1,
            PreviousTerm = _lastTerm,
            FirstBatch = _writer.NextBatch,
            PreviousSum = _writer.LastSum,
            HardState = _hardState,
        });
    }

    private async ValueTask BeginSegmentAsync(SegmentHeader header)
    {
        var next = await SegmentWriter.CreateAsync(_disk, _atomicWriter, header, _options);
        _writer.Dispose();
        _writer = next;
        _segments.Add(new SegmentPlace(header.Sequence, header.FirstIndex));
    }

    // --- Saves and installs snapshots, and deletes what they make obsolete.

    /// <summary>
    /// Saves a snapshot of the applied state. This does not change the log; <see cref="CompactAsync"/> does.
    /// </summary>
    /// <param name="snapshot">
    /// At an index that is durable in the log. It replaces one at the same index, whose state is the same.
    /// </param>
    /// <exception cref="IOException">The disk failed, now or earlier.</exception>
    public async ValueTask SaveSnapshotAsync(Snapshot snapshot)
    {
        ThrowIfFailed();
        var appended = Interlocked.Read(ref _appended);
        await WriteSnapshotAsync(snapshot);
        if (_files.Latest is { } latest && latest.Index == snapshot.Index)
        {
            // Otherwise a newer snapshot from the leader was installed meanwhile, and has already reset the count.
            Interlocked.Exchange(ref _appendedAtSnapshot, appended);
        }
    }

    /// <summary>
    /// Replaces the whole log with a leader's snapshot. After a crash, either the old or the new state exists.
    /// </summary>
    /// <param name="snapshot">The snapshot with its data.</param>
    /// <param name="hardState">The new hard state; <c>default</c> to keep the current one.</param>
    /// <exception cref="IOException">The disk failed, now or earlier.</exception>
    public async ValueTask InstallSnapshotAsync(Snapshot snapshot, HardState hardState)
    {
        Begin();
        try
        {
            var state = hardState == default ? _hardState : hardState;
            await WriteSnapshotAsync(snapshot);

            // The commit point: once this segment exists, the older ones are invalid.
            await BeginSegmentAsync(new SegmentHeader
            {
                Identity = Identity,
                Sequence = _writer.Sequence + 1,
                Restarts = true,
                FirstIndex = snapshot.Index + 1,
                PreviousTerm = snapshot.Term,
                FirstBatch = _writer.NextBatch,
                PreviousSum = _writer.LastSum,
                HardState = state,
            });
            (_hardState, _last, _lastTerm) = (state, snapshot.Index, snapshot.Term);
            Interlocked.Exchange(ref _appendedAtSnapshot, Interlocked.Read(ref _appended));
            await DeleteAsync(TakeSegments(_segments.Count - 1));
            await DeleteAsync(TakeOlderSnapshots());
        }
        catch (IOException e)
        {
            throw Fail($"installing the snapshot at {snapshot.Index}", e);
        }
        finally
        {
            _isBusy = false;
        }
    }

    /// <summary>
    /// Deletes segments that only have entries before <paramref name="keepFrom"/>, and all snapshots except the
    /// latest.
    /// </summary>
    /// <param name="keepFrom">The first entry to keep. Entries after the latest snapshot are always kept.</param>
    /// <exception cref="IOException">The disk failed, now or earlier.</exception>
    public async ValueTask CompactAsync(long keepFrom)
    {
        ThrowIfFailed();
        Invariant.Holds(!_isBusy, "A compaction begins between two changes of the log.");
        if (_files.Latest is not { } latest)
        {
            return;
        }

        // Both are taken now: later, the latest snapshot may be one whose installation is not complete.
        var limit = Math.Min(keepFrom, latest.Index + 1);
        var segments = TakeSegments(_segments.Skip(1).TakeWhile(segment => segment.FirstIndex <= limit).Count());
        var snapshots = TakeOlderSnapshots();
        try
        {
            // One sync for each, because the remaining segments must not have gaps after a crash.
            foreach (var segment in segments)
            {
                await DeleteAsync(segment);
            }

            await DeleteAsync(snapshots);
        }
        catch (IOException e)
        {
            throw Fail("deleting what is not needed any more", e);
        }
    }

    /// <summary>
    /// Replaces the latest snapshot with the same state in format 1, and deletes the older ones and the files of
    /// values. The store can only be disposed afterwards.
    /// </summary>
    /// <param name="snapshot">The latest snapshot, with its keys and values.</param>
    /// <exception cref="IOException">The disk failed.</exception>
    public async ValueTask DowngradeAsync(Snapshot snapshot)
    {
        await SnapshotFile.WriteAsync(_atomicWriter, Identity.ClusterId, snapshot, version: 1);
        await DeleteAsync(TakeOlderSnapshots());
        Values.Dispose();
        await DeleteAsync([.. (await _disk.ListAsync()).Where(static name => FileNames.ReadValues(name) is not null)]);
    }

    private async ValueTask WriteSnapshotAsync(Snapshot snapshot)
    {
        Invariant.Holds(snapshot is { Index: > 0, Term: > 0 }, "A snapshot has the index and the term of an entry.");
        try
        {
            await SnapshotFile.WriteAsync(_atomicWriter, Identity.ClusterId, snapshot);
        }
        catch (IOException e)
        {
            throw Fail($"writing the snapshot at {snapshot.Index}", e);
        }

        // Only now: the log may only be compacted up to a snapshot that is durable.
        _files.Add(snapshot.Index, snapshot.Term);
    }

    /// <summary>Removes the oldest segments from the log, and returns their names for deletion.</summary>
    private string[] TakeSegments(int count)
    {
        string[] names = [.. _segments.Take(count).Select(static segment => FileNames.Segment(segment.Sequence))];
        _segments.RemoveRange(0, count);
        return names;
    }

    private string[] TakeOlderSnapshots() =>
        [.. _files.TakeOlder().Select(static place => FileNames.Snapshot(place.Index, place.Term))];

    /// <summary>Deletes files with one sync; a crash before it may restore any of them.</summary>
    private async ValueTask DeleteAsync(params string[] names)
    {
        foreach (var name in names)
        {
            await _disk.DeleteAsync(name);
        }

        if (names.Length > 0)
        {
            await _atomicWriter.SyncNamesAsync();
        }
    }
}
