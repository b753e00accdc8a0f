using System.Numerics;
using Vigil.Seams;

namespace Vigil.Storage;

/// <summary>Measures a store's disk, and keeps a reserve file that it deletes when the disk is full.</summary>
/// <remarks>The store can then log deletes, even if another program has taken the last free byte.</remarks>
internal sealed class DiskSpace(
    IDisk disk, AtomicFileWriter atomicWriter, StorageOptions options, Func<(long Free, long Total)> read)
{
    /// <summary>ENOSPC, EDQUOT of Linux and of macOS, ERROR_DISK_FULL, and ERROR_HANDLE_DISK_FULL.</summary>
    /// <remarks>All are accepted on every system, because the simulated disk always reports ENOSPC.</remarks>
    private static readonly int[] FullErrors =
        [28, 122, 69, unchecked((int)0x80070070), unchecked((int)0x80070027)];

    /// <summary>Twice the size of a lease's revocation in the WAL, because only snapshots count the leases.</summary>
    private const int LeaseBytes = 128;

    /// <summary>The size of the reserve file; 0 if there is none.</summary>
    private long _fileBytes;

    /// <summary>The size that the leases require of the reserve file.</summary>
    private long _leaseBytes;

    /// <summary>The latest change or use of the reserve file. The next change waits for it.</summary>
    private Task _lastChange = Task.CompletedTask;

    /// <summary>The size of the disk when the store was opened.</summary>
    public long TotalBytes { get; } = read().Total;

    public long FreeBytes => read().Free;

    /// <summary>The free bytes if the reserve file is deleted, without <see cref="MarginBytes"/>.</summary>
    public long UsableBytes => FreeBytes + Volatile.Read(ref _fileBytes) - MarginBytes;

    /// <summary>The largest WAL segment or snapshot interval that suits the disk.</summary>
    public long StepBytes => Math.Max(MarginBytes, TotalBytes / 32);

    /// <summary>The size that the reserve file should have.</summary>
    public long ReserveBytes => Math.Max(
        Math.Max(4 * MarginBytes, Math.Min(options.FillBytes, 2 * StepBytes)), Volatile.Read(ref _leaseBytes));

    /// <summary>Room for file headers, a few WAL batches, and rounding to blocks.</summary>
    public long MarginBytes => Math.Max(4 * SegmentHeader.SectorBytes, options.FillBytes / 32);

    /// <summary>Whether space is too scarce to spend on prefilled WAL segments.</summary>
    public bool IsLow => FreeBytes < 4 * ReserveBytes;

    /// <summary>Whether a failure, or one of its causes, is a full disk or an exceeded quota.</summary>
    public static bool IsFull(Exception? failure) => failure is not null
        && ((failure is IOException && FullErrors.Contains(failure.HResult)) || IsFull(failure.InnerException));

    /// <summary>Finds the reserve file of an earlier process.</summary>
    public async ValueTask OpenAsync()
    {
        if ((await disk.ListAsync()).Contains(FileNames.Reserve))
        {
            using var file = await disk.OpenAsync(FileNames.Reserve, create: false);
            _leaseBytes = _fileBytes = file.Length;
        }
    }

    /// <summary>Sizes the next reserve file so that all leases can expire, as they may in a closed store.</summary>
    public void SetAsideFor(int leases) =>
        Volatile.Write(ref _leaseBytes, (long)BitOperations.RoundUpToPowerOf2((ulong)leases * LeaseBytes));

    /// <summary>Writes files if they fit, and deletes the reserve file first if they need its space.</summary>
    /// <param name="bytes">The total size of the files.</param>
    /// <param name="write">Writes the files. It must not call this class to change the reserve file.</param>
    /// <returns>False if the files don't fit, and nothing was written.</returns>
    /// <remarks>The WAL can't delete the reserve file meanwhile, so the files never take the WAL's space.</remarks>
    public async ValueTask<bool> TryWriteAsync(long bytes, Func<ValueTask> write)
    {
        var fits = false;
        await ChangeAsync(async () =>
        {
            fits = bytes <= UsableBytes;
            if (fits)
            {
                await (FreeBytes < bytes + MarginBytes ? DeleteReserveAsync() : ValueTask.CompletedTask);
                await write();
            }
        });
        return fits;
    }

    /// <summary>Deletes the reserve file, if it exists.</summary>
    /// <remarks>The space is free when this call completes, even if a concurrent call has begun the deletion.</remarks>
    public ValueTask ReleaseAsync() => ChangeAsync(DeleteReserveAsync);

    /// <summary>Writes the reserve file, if it is missing or has another size, and there is space.</summary>
    public ValueTask RestoreAsync() => ChangeAsync(WriteReserveAsync);

    private async ValueTask ChangeAsync(Func<ValueTask> change)
    {
        var ended = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await Interlocked.Exchange(ref _lastChange, ended.Task);
        try
        {
            await change();
        }
        finally
        {
            ended.SetResult();
        }
    }

    private async ValueTask DeleteReserveAsync()
    {
        if (Interlocked.Exchange(ref _fileBytes, 0) > 0)
        {
            await disk.DeleteAsync(FileNames.Reserve);
            await atomicWriter.SyncNamesAsync();
        }
    }

    private async ValueTask WriteReserveAsync()
    {
        var bytes = ReserveBytes;
        if (_fileBytes == bytes || FreeBytes < 2 * bytes)
        {
            return;
        }

        try
        {
            await atomicWriter.WriteAsync(FileNames.Reserve, SegmentWriter.ZerosOf(bytes, options.Scale));
            Volatile.Write(ref _fileBytes, bytes);
        }
        catch (IOException e) when (IsFull(e))
        {
            // Another writer has taken the space. The next deletion of files tries again.
        }
    }
}
