using Vigil.Replica.Hosting;
using Vigil.Seams.Hosting;
using Vigil.Storage;

namespace Vigil.Embedded.Hosting;

/// <summary>The system clock, the thread pool and the file system.</summary>
internal static class RealEnvironment
{
    public static TimeProvider Time => TimeProvider.System;

    public static StoreEnvironment Instance { get; } = new(Time, new OsEntropy(), new PoolSpawner())
    {
        HeapBytes = GC.GetGCMemoryInfo().TotalAvailableMemoryBytes,
        Heap = new LiveHeap(Time),
    };

    /// <summary>Opens a store in a directory. Unless it is read-only, the directory is created if necessary.</summary>
    public static async Task<VigilStore> OpenAsync(
        string directory, VigilStoreOptions options, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        try
        {
            return new VigilStore(await OpenEngineAsync(directory, options, cancellationToken));
        }
        catch (StorageException e) when (e.LibraryMessage is not null)
        {
            throw e.ForLibrary();
        }
        catch (InvalidDataException e)
        {
            throw new StorageException($"{Path.GetFullPath(directory)}: {e.Message} {Refusals.OpenBackup}", e);
        }
    }

    /// <summary>Copies a store into a directory, which is created if necessary.</summary>
    public static async Task<long> BackupAsync(
        StoreEngine engine, string directory, CancellationToken cancellationToken)
    {
        engine.ThrowIfEnded(cancellationToken);
        var disk = await OpenDirectoryAsync(directory);
        return await LogOpener.IdentityAsync(disk) is null
            ? await engine.BackupAsync(disk, cancellationToken)
            : throw new StorageException(
                $"{disk.Name} already contains a store. Back up into a new directory.",
                StorageError.NotEmpty);
    }

    private static async Task<StoreEngine> OpenEngineAsync(
        string directory, VigilStoreOptions options, CancellationToken cancellationToken)
    {
        if (options.ReadOnly)
        {
            return await StoreEngine.OpenReadOnlyAsync(OpenReadOnly(directory), options, Instance, cancellationToken);
        }

        var disk = await OpenDirectoryAsync(directory);
        await CheckLockAsync(disk);
        var environment = Instance with { Storage = new() { ReadDisk = disk.MeasureSpace } };
        return await StoreEngine.OpenAsync(disk, options, environment, cancellationToken);
    }

    private static async Task<FileDisk> OpenDirectoryAsync(string directory)
    {
        if (File.Exists(directory))
        {
            throw new IOException($"{Path.GetFullPath(directory)} is a file. Specify a directory for the store.");
        }

        var disk = new FileDisk(directory);
        return await LogOpener.IdentityAsync(disk) is null && FileDisk.FindForeignDirectory(disk.Name) is { } foreign
            ? throw Refusals.Foreign(disk, foreign)
            : disk;
    }

    private static async Task CheckLockAsync(FileDisk disk)
    {
        try
        {
            (await disk.LockAsync())?.Dispose();
        }
        catch (IOException e) when (!DiskSpace.IsFull(e) && e is not DirectoryOwnershipException)
        {
            throw new IOException(
                $"{disk.Name} can't be written: {e.Message.TrimEnd('.')}. To only read the store, set ReadOnly.", e);
        }
    }

    private static ReadOnlyLog OpenReadOnly(string directory)
    {
        var path = Path.GetFullPath(directory);
        var disk = Directory.Exists(path) ? new FileDisk(path) : throw ReadOnlyLog.NoStore(path);
        return new ReadOnlyLog(disk, disk.TryLock(isShared: true) ?? throw Refusals.InUse(disk));
    }
}
