using Vigil.Raft;
using Vigil.Seams;
using Vigil.Seams.Hosting;

namespace Vigil.Storage;

/// <summary>A member's persistent state: its hard state, its log, its snapshots and the files of values.</summary>
/// <remarks>
/// <para><see cref="LogOpener"/> creates and opens it.</para>
/// <para>
/// <see cref="AppendAsync"/>, <see cref="CutAsync"/> and <see cref="InstallSnapshotAsync"/> must not run concurrently.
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
    private readonly IDisposable _lock;
    private readonly LogAppender _log;
    private readonly LogSnapshots _snapshots;

    public LogStore(
        IDisk disk,
        StorageIdentity identity,
        StorageOptions options,
        IDisposable held,
        AtomicFileWriter atomicWriter,
        LogRecovery found,
        SegmentWriter writer)
    {
        _lock = held;
        Identity = identity;
        RevisionTimes = new RevisionTimesFile(disk, atomicWriter);
        Space = options.ReadDisk is { } read ? new DiskSpace(disk, atomicWriter, options, read) : null;
        Values = new ValueFiles(disk, atomicWriter) { Space = Space };
        var guard = new WriteGuard(disk);
        _log = new LogAppender(disk, identity, options, atomicWriter, guard, found, writer) { Space = Space };
        _snapshots = new LogSnapshots(disk, identity.ClusterId, atomicWriter, guard, _log, found.Snapshots);
        _log.MakeRoom = Space is { } space ? () => _snapshots.MakeRoomAsync(space) : null;
    }

    /// <summary>The identity of the store's owner.</summary>
    public StorageIdentity Identity { get; }

    /// <summary>The files that the snapshots name.</summary>
    public ValueFiles Values { get; }

    /// <inheritdoc cref="LogSnapshots.BytesSinceSnapshot"/>
    public long BytesSinceSnapshot => _snapshots.BytesSinceSnapshot;

    /// <summary>The ages of revisions, for retention across restarts.</summary>
    public RevisionTimesFile RevisionTimes { get; }

    /// <summary>The space of the disk; null without <see cref="StorageOptions.ReadDisk"/>.</summary>
    public DiskSpace? Space { get; }

    /// <inheritdoc cref="LogAppender.TotalBytes"/>
    public long LogBytes => _log.TotalBytes;

    /// <summary>Sets the size at which WAL segments are closed. Call it between appends.</summary>
    public void LimitSegments(long bytes) => _log.SegmentBytes = bytes;

    /// <inheritdoc cref="HeldDirectory.Verify"/>
    public void VerifyDirectory() => (_lock as HeldDirectory)?.Verify();

    /// <summary>Adapts a store that was just opened to the size and the free space of its disk.</summary>
    public async ValueTask PrepareSpaceAsync()
    {
        if (Space is { } space)
        {
            LimitSegments(space.StepBytes);
            await space.OpenAsync();
            await _log.TrimIfFullAsync();
            await space.RestoreAsync();
        }
    }

    /// <inheritdoc cref="LogAppender.AppendAsync"/>
    public ValueTask AppendAsync(HardState? hardState, IReadOnlyList<Entry> entries, bool sync) =>
        _log.AppendAsync(hardState, entries, sync);

    /// <inheritdoc cref="LogAppender.SaveCommitAsync"/>
    public ValueTask SaveCommitAsync(long commit) => _log.SaveCommitAsync(commit);

    /// <inheritdoc cref="LogAppender.CutAsync"/>
    public ValueTask CutAsync() => _log.CutAsync();

    /// <inheritdoc cref="LogSnapshots.SaveSnapshotAsync"/>
    public ValueTask SaveSnapshotAsync(Snapshot snapshot) => _snapshots.SaveSnapshotAsync(snapshot);

    /// <inheritdoc cref="LogSnapshots.InstallSnapshotAsync"/>
    public ValueTask InstallSnapshotAsync(Snapshot snapshot, HardState hardState) =>
        _snapshots.InstallSnapshotAsync(snapshot, hardState);

    /// <inheritdoc cref="LogSnapshots.CompactAsync"/>
    public ValueTask CompactAsync(long keepFrom) => _snapshots.CompactAsync(keepFrom);

    /// <summary>Closes the log and unlocks the disk. Writes that were not synced may be lost in a crash.</summary>
    public void Dispose()
    {
        _log.Dispose();
        Values.Dispose();
        _lock.Dispose();
    }
}
