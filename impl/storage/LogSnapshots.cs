using Vigil.Raft;
using Vigil.Seams;

namespace Vigil.Storage;

/// <summary>Saves and installs snapshots, and deletes what they make obsolete.</summary>
/// <remarks>See <see cref="LogStore"/> for the calls that may run concurrently.</remarks>
internal sealed class LogSnapshots(
    IDisk disk,
    ulong clusterId,
    AtomicFileWriter atomicWriter,
    WriteGuard guard,
    LogAppender log,
    SnapshotFiles files)
{
    /// <summary>The value of <see cref="LogAppender.AppendedBytes"/> when the latest snapshot was started.</summary>
    private long _appendedAtSnapshot;

    /// <summary>The deletion of segments by the latest compaction.</summary>
    private Task _segmentDeletion = Task.CompletedTask;

    /// <summary>
    /// The number of bytes appended since the latest snapshot; after a start, the size of the entries after it.
    /// Thread-safe.
    /// </summary>
    public long BytesSinceSnapshot => log.AppendedBytes - Interlocked.Read(ref _appendedAtSnapshot);

    /// <summary>
    /// Saves a snapshot of the applied state. This does not change the log; <see cref="CompactAsync"/> does.
    /// </summary>
    /// <param name="snapshot">
    /// At an index that is durable in the log. It replaces one at the same index, whose state is the same.
    /// </param>
    /// <exception cref="IOException">The disk failed, now or earlier.</exception>
    public async ValueTask SaveSnapshotAsync(Snapshot snapshot)
    {
        guard.ThrowIfFailed();
        var appended = log.AppendedBytes;
        await WriteSnapshotAsync(snapshot);
        if (files.Latest is { } latest && latest.Index == snapshot.Index)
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
        guard.Begin();
        try
        {
            await WriteSnapshotAsync(snapshot);

            // The commit point: once the new segment exists, the older ones are invalid.
            await log.RestartAsync(snapshot, hardState);
            Interlocked.Exchange(ref _appendedAtSnapshot, log.AppendedBytes);
            await DeleteAsync(log.TakeOlderSegments());
            await DeleteAsync(TakeOlderSnapshots());
        }
        catch (IOException e)
        {
            throw guard.Fail($"installing the snapshot at {snapshot.Index}", e);
        }
        finally
        {
            guard.End();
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
        guard.ThrowIfFailed();
        Invariant.Holds(!guard.IsBusy, "A compaction began during a change of the WAL.");
        if (files.Latest is not { } latest)
        {
            return;
        }

        // Both are taken now: later, the latest snapshot may be one whose installation is not complete.
        var limit = Math.Min(keepFrom, latest.Index + 1);
        var segments = log.TakeSegmentsBefore(limit);
        var snapshots = TakeOlderSnapshots();
        try
        {
            await (_segmentDeletion = DeleteSegmentsAsync(segments));
            await DeleteAsync(snapshots);
            await (log.Space?.RestoreAsync() ?? ValueTask.CompletedTask);
        }
        catch (IOException e)
        {
            throw guard.Fail("deleting obsolete files", e);
        }
    }

    /// <summary>Deletes the reserve file and the segments that the latest snapshot covers, during an append.</summary>
    /// <remarks>A snapshot can use the reserve, and the compaction after it has to wait for the append.</remarks>
    public async ValueTask MakeRoomAsync(DiskSpace space)
    {
        await space.ReleaseAsync();
        await _segmentDeletion;
        if (files.Latest is { } latest)
        {
            await DeleteSegmentsAsync(log.TakeSegmentsBefore(latest.Index + 1));
        }
    }

    private async ValueTask WriteSnapshotAsync(Snapshot snapshot)
    {
        Invariant.Holds(snapshot is { Index: > 0, Term: > 0 }, "The snapshot has no index or no term.");
        try
        {
            await SnapshotFile.WriteAsync(atomicWriter, clusterId, snapshot);
        }
        catch (IOException e) when (log.Space is null || !DiskSpace.IsFull(e))
        {
            throw guard.Fail($"writing the snapshot at {snapshot.Index}", e);
        }

        // Only now: the log may only be compacted up to a snapshot that is durable.
        files.Add(snapshot.Index, snapshot.Term);
    }

    private string[] TakeOlderSnapshots() =>
        [.. files.TakeOlder().Select(static place => FileNames.Snapshot(place.Index, place.Term))];

    private async Task DeleteSegmentsAsync(string[] segments)
    {
        // One sync for each, because the remaining segments must not have gaps after a crash.
        foreach (var segment in segments)
        {
            await DeleteAsync(segment);
        }
    }

    /// <summary>Deletes files with one sync; a crash before it may restore any of them.</summary>
    private async ValueTask DeleteAsync(params string[] names)
    {
        foreach (var name in names)
        {
            await disk.DeleteAsync(name);
        }

        if (names.Length > 0)
        {
            await atomicWriter.SyncNamesAsync();
        }
    }
}
