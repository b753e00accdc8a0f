using Vigil.Raft;
using Vigil.Seams;
using Vigil.Seams.Hosting;

namespace Vigil.Storage;

/// <summary>Creates and opens a <see cref="LogStore"/>.</summary>
internal static class LogOpener
{
    /// <summary>Gets the identity of the store on a disk. Read-only, and needs no lock.</summary>
    /// <returns>
    /// Null if there is no store: the disk is empty, or has the remains of an unfinished creation, in which nothing
    /// was acknowledged yet. <c>CreateAsync</c> may be called then.
    /// </returns>
    /// <exception cref="StorageException">
    /// The disk has other files or an unfinished copy, or the store is corrupt or has a newer format.
    /// </exception>
    /// <exception cref="IOException">The disk can't be read.</exception>
    public static async ValueTask<StorageIdentity?> IdentityAsync(IDisk disk)
    {
        var names = await disk.ListAsync();
        if (names.Contains(FileNames.UnfinishedCopy))
        {
            throw Refusals.UnfinishedCopy(disk);
        }

        if (names.Contains(FileNames.Identity))
        {
            return await IdentityFile.ReadAsync(disk);
        }

        RefuseForeign(disk, names);

        // An unfinished creation leaves no values, and at most one segment without batches.
        foreach (var name in names.Where(name => FileNames.ReadSegment(name) is not null))
        {
            using var file = new FileWindow(await disk.OpenAsync(name, create: false), StorageScale.Default);
            if (FileNames.ReadSegment(name) > 1 || !await file.IsBlankFromAsync(SegmentHeader.SectorBytes))
            {
                throw Refusals.WithoutIdentity(disk, name);
            }
        }

        return names.FirstOrDefault(name => FileNames.ReadValues(FileNames.FinalOf(name)) is not null) is { } values
            ? throw Refusals.ValuesWithoutIdentity(disk, values)
            : null;
    }

    /// <summary>Creates a store on a disk without one. It exists, durably, only once this returns.</summary>
    /// <param name="disk">Empty, or with the remains of an unfinished creation.</param>
    /// <param name="identity">The identity of the store's owner.</param>
    /// <param name="hardState">The initial hard state.</param>
    /// <param name="founding">The snapshot that the log follows; null if the log starts at entry 1.</param>
    /// <param name="options">The configuration.</param>
    /// <exception cref="StorageException">The disk is not empty, or another process uses it.</exception>
    /// <exception cref="IOException">The disk failed, and has no store.</exception>
    public static async ValueTask<LogStore> CreateAsync(
        IDisk disk, StorageIdentity identity, HardState hardState, Snapshot? founding, StorageOptions options)
    {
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
            await BeginLogAsync(disk, atomicWriter, identity, (hardState, founding), options);

            // Must be last: it marks the directory as a member's, whose content is never deleted.
            await IdentityFile.WriteAsync(atomicWriter, FileNames.Identity, identity);
            return (await OpenLockedAsync(disk, identity, options, held)).Store;
        }
        catch
        {
            held.Dispose();
            throw;
        }
    }

    /// <summary>Creates a store from existing data. Until it is complete and durable, it can't be opened.</summary>
    /// <param name="disk">Empty, or with the remains of an unfinished creation or copy.</param>
    /// <param name="identity">The identity of the store's owner.</param>
    /// <param name="write">Writes the files of values, and returns the initial hard state and the snapshot.</param>
    /// <param name="options">The configuration.</param>
    /// <exception cref="StorageException">The disk is not empty, or another process uses it.</exception>
    /// <exception cref="IOException">The disk failed.</exception>
    public static async ValueTask CopyAsync(
        IDisk disk,
        StorageIdentity identity,
        Func<ValueFiles, ValueTask<(HardState, Snapshot?)>> write,
        StorageOptions options)
    {
        // The first check keeps the lock from adding its file to a directory that is refused.
        await CheckTargetAsync(disk);
        using var held = await LockAsync(disk);
        await CheckTargetAsync(disk);

        (await disk.OpenAsync(FileNames.UnfinishedCopy, create: true)).Dispose();
        await ClearAsync(disk);
        var atomicWriter = new AtomicFileWriter(disk, options);
        await atomicWriter.SyncNamesAsync();
        try
        {
            using var values = new ValueFiles(disk, atomicWriter);
            await BeginLogAsync(disk, atomicWriter, identity, await write(values), options);
            await IdentityFile.WriteAsync(atomicWriter, FileNames.UnfinishedCopy, identity);
        }
        catch
        {
            await AbandonCopyAsync(disk);
            throw;
        }

        // One rename removes the mark and adds the identity, so the directory always has exactly one of them.
        await disk.RenameAsync(FileNames.UnfinishedCopy, FileNames.Identity);
        await atomicWriter.SyncNamesAsync();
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
                ?? throw new StorageException(
                    $"{disk.Name} holds no member data. Create a member there first.",
                    StorageError.NotFound);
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
        var (recovery, recovered) = await LogRecovery.StartAsync(disk, identity, options);
        var atomicWriter = new AtomicFileWriter(disk, options);
        var writer = await recovery.RepairAsync(atomicWriter);
        var store = new LogStore(disk, identity, options, held, atomicWriter, recovery, writer);
        try
        {
            await store.Values.OpenAsync(recovery.Values);
            await store.PrepareSpaceAsync();
            return (store, recovered);
        }
        catch
        {
            store.Values.Dispose();
            writer.Dispose();
            throw;
        }
    }

    private static async ValueTask BeginLogAsync(
        IDisk disk,
        AtomicFileWriter atomicWriter,
        StorageIdentity identity,
        (HardState HardState, Snapshot? Snapshot) first,
        StorageOptions options)
    {
        Invariant.Holds(identity is { ClusterId: not 0, MemberId: not 0 }, "The cluster ID or the member ID is 0.");
        if (first.Snapshot is not null)
        {
            await SnapshotFile.WriteAsync(atomicWriter, identity.ClusterId, first.Snapshot);
        }

        var header = new SegmentHeader
        {
            Identity = identity,
            Sequence = 1,
            Restarts = true,
            FirstIndex = (first.Snapshot?.Index ?? 0) + 1,
            PreviousTerm = first.Snapshot?.Term ?? 0,
            HardState = first.HardState,
        };
        (await SegmentWriter.CreateAsync(disk, atomicWriter, header, options)).Dispose();
    }

    /// <summary>Frees the space of a failed copy. Its mark stays, so that it can't be opened as a new store.</summary>
    private static async ValueTask AbandonCopyAsync(IDisk disk)
    {
        try
        {
            await ClearAsync(disk);
        }
        catch (IOException)
        {
            // The caller reports why the copy has failed. The next attempt deletes the remaining files.
        }
    }

    private static async ValueTask CheckTargetAsync(IDisk disk)
    {
        var names = await disk.ListAsync();
        if (names.Contains(FileNames.UnfinishedCopy) && !names.Contains(FileNames.Identity))
        {
            RefuseForeign(disk, names);
        }
        else if (await IdentityAsync(disk) is not null)
        {
            throw Refusals.Used(disk);
        }
    }

    private static void RefuseForeign(IDisk disk, IReadOnlyList<string> names)
    {
        if (names.FirstOrDefault(name => !FileNames.IsOurs(name) && !FileDisk.IsIncidental(name)) is { } foreign)
        {
            throw Refusals.Foreign(disk, foreign);
        }
    }

    private static async ValueTask ClearAsync(IDisk disk)
    {
        foreach (var name in (await disk.ListAsync()).Where(FileNames.IsOurs).Except([FileNames.UnfinishedCopy]))
        {
            await disk.DeleteAsync(name);
        }
    }

    private static async ValueTask<IDisposable> LockAsync(IDisk disk) =>
        await disk.LockAsync() ?? throw Refusals.InUse(disk);
}
