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
    };

    /// <summary>Opens a store in a directory. Unless it is read-only, the directory is created if necessary.</summary>
    public static async Task<VigilStore> OpenAsync(
        string directory, VigilStoreOptions options, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        if (options.ReadOnly)
        {
            var log = OpenReadOnly(directory);
            return new VigilStore(await StoreEngine.OpenReadOnlyAsync(log, options, Instance, cancellationToken));
        }

        var disk = await OpenDirectoryAsync(directory);
        await CheckLockAsync(disk);
        var environment = Instance with { Storage = new() { ReadDisk = () => FileDisk.SpaceOf(disk.Name) } };
        return new VigilStore(await StoreEngine.OpenAsync(disk, options, environment, cancellationToken));
    }

    /// <summary>Copies a store into a directory, which is created if necessary.</summary>
    public static async Task<long> BackupAsync(
        StoreEngine engine, string directory, CancellationToken cancellationToken)
    {
        engine.ThrowIfEnded(cancellationToken);
        var disk = await OpenDirectoryAsync(directory);
        return await LogOpener.IdentityAsync(disk) is null
            ? await engine.BackupAsync(disk, cancellationToken)
            : throw new StorageException($"{disk.Name} already contains a store. Back up into a new directory.");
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
        catch (IOException e) when (!DiskSpace.IsFull(e))
        {
            throw new IOException(
                $"{disk.Name} can't be written: {e.Message.TrimEnd('.')}. To only read the store, set ReadOnly.", e);
        }

        // The server logs a warning in this case. A library has no place where a warning is certain to be seen.
        if (disk.LockTrouble is { } trouble)
        {
            throw new IOException($"{trouble}. A second process could destroy the data. Use a local file system.");
        }
    }

    private static ReadOnlyLog OpenReadOnly(string directory)
    {
        var path = Path.GetFullPath(directory);
        var disk = Directory.Exists(path) ? new FileDisk(path) : throw ReadOnlyLog.NoStore(path);
        return disk.TryLockShared(out var held) ? new ReadOnlyLog(disk, held) : throw Refusals.InUse(disk);
    }
}
