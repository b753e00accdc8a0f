using Vigil.Seams.Hosting;
using Vigil.Storage;

namespace Vigil.Embedded.Hosting;

/// <summary>The system clock, the thread pool and the file system.</summary>
internal static class RealEnvironment
{
    public static TimeProvider Time => TimeProvider.System;

    public static StoreEnvironment Instance { get; } = new(Time, new OsEntropy(), new PoolSpawner());

    /// <summary>Opens a store in a directory, which is created if necessary.</summary>
    public static async Task<VigilStore> OpenAsync(
        string directory, VigilStoreOptions options, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        if (File.Exists(directory))
        {
            throw new IOException($"{Path.GetFullPath(directory)} is a file. Specify a directory for the store.");
        }

        var disk = new FileDisk(directory);
        if (await LogOpener.IdentityAsync(disk) is null && FileDisk.FindForeignDirectory(disk.Name) is { } foreign)
        {
            throw Refusals.Foreign(disk, foreign);
        }

        // The server logs a warning in this case. A library has no place where a warning is certain to be seen.
        (await disk.LockAsync())?.Dispose();
        return disk.LockTrouble is { } trouble
            ? throw new IOException($"{trouble}. A second process could destroy the data. Use a local file system.")
            : new VigilStore(await StoreEngine.OpenAsync(disk, options, Instance, cancellationToken));
    }
}
