using Vigil.Seams;
using Xunit;

namespace Vigil.Tests.Impl.Storage.Disk;

/// <summary>
/// What the log relies on, besides what a crash leaves. Each law holds on the simulated disk and on a real one.
/// </summary>
internal static class DiskLaws
{
    /// <summary>EIO.</summary>
    private const int DeviceFailed = 5;

    private static readonly byte[] Bytes = [1, 2, 3];

    public static async Task Files_are_written_renamed_and_deleted(IDisk disk, IDiskTrouble trouble)
    {
        await Assert.ThrowsAsync<FileNotFoundException>(async () => await disk.OpenAsync("a", create: false));
        await Assert.ThrowsAsync<FileNotFoundException>(async () => await disk.RenameAsync("a", "b"));
        using (var file = await disk.OpenAsync("a", create: true))
        {
            await file.WriteAsync(3, new byte[] { 7, 8 });
            var bytes = new byte[9];
            Assert.Equal(5, await file.ReadAsync(0, bytes));
            Assert.Equal([0, 0, 0, 7, 8], bytes[..5]);
            Assert.Equal(0, await file.ReadAsync(9, bytes));
            await file.TruncateAsync(4);
            Assert.Equal(4, file.Length);
            await file.TruncateAsync(6);
            Assert.Equal(3, await file.ReadAsync(3, bytes));
            Assert.Equal([7, 0, 0], bytes[..3]);
            await file.SyncAsync();
            Assert.Equal((4, 0), (file.Read(2, bytes), file.Read(9, bytes)));
            Assert.Equal([0, 7, 0, 0], bytes[..4]);
        }

        (await disk.OpenAsync("b", create: true)).Dispose();
        await disk.RenameAsync("a", "b");
        await disk.DeleteAsync("nothing");
        Assert.Equal(["b"], await disk.ListAsync());
        using (var file = await disk.OpenAsync("b", create: true))
        {
            Assert.Equal(6, file.Length);
        }

        await disk.DeleteAsync("b");
        await disk.SyncAsync();
        Assert.Empty(await disk.ListAsync());
    }

    /// <summary>
    /// What was written stays readable, and the next sync succeeds, although nothing may be on the device.
    /// </summary>
    public static async Task A_failed_sync_of_a_file_is_reported_once(IDisk disk, IDiskTrouble trouble)
    {
        using var file = await disk.OpenAsync("a", create: true);
        await file.WriteAsync(0, Bytes);
        using (trouble.FailSyncs())
        {
            var failure = await Assert.ThrowsAsync<IOException>(async () => await file.SyncAsync());
            Assert.Equal(DeviceFailed, failure.HResult);
            Assert.Contains(disk.Name, failure.Message, StringComparison.Ordinal);
            Assert.Contains("Input/output error", failure.Message, StringComparison.Ordinal);
        }

        await file.SyncAsync();
        Assert.Equal(Bytes, await ReadAsync(file));
    }

    public static async Task A_failed_sync_of_the_names_is_reported(IDisk disk, IDiskTrouble trouble)
    {
        (await disk.OpenAsync("a", create: true)).Dispose();
        using (trouble.FailSyncs())
        {
            var failure = await Assert.ThrowsAsync<IOException>(async () => await disk.SyncAsync());
            Assert.Equal(DeviceFailed, failure.HResult);
        }

        await disk.SyncAsync();
        Assert.Equal(["a"], await disk.ListAsync());
    }

    public static async Task While_a_sync_hangs_other_files_are_usable(IDisk disk, IDiskTrouble trouble)
    {
        using var file = await disk.OpenAsync("a", create: true);
        using var other = await disk.OpenAsync("b", create: true);
        await other.WriteAsync(0, Bytes);
        var frozen = trouble.Freeze();
        var sync = file.SyncAsync().AsTask();
        Assert.Equal(Bytes, await ReadAsync(other));
        Assert.Equal(["a", "b"], await disk.ListAsync());
        Assert.False(sync.IsCompleted);
        frozen.Dispose();
        await sync;
    }

    /// <summary>Otherwise a slow disk would delay heartbeats, and the other members would elect a new leader.</summary>
    public static async Task Calls_that_hang_leave_a_thread_for_other_work(IDisk disk, IDiskTrouble trouble)
    {
        var files = new List<IDiskFile>();
        for (var number = 0; number < 2 * DiskProcess.PoolThreads; number++)
        {
            files.Add(await disk.OpenAsync($"file{number}", create: true));
        }

        var syncs = new List<Task>();
        using (trouble.Freeze())
        {
            foreach (var file in files)
            {
                syncs.AddRange(file.SyncAsync().AsTask(), disk.SyncAsync().AsTask());
                await Task.Yield();
            }

            Assert.Equal(files.Count, (await disk.ListAsync()).Count);
            Assert.DoesNotContain(syncs, static sync => sync.IsCompleted);
        }

        await Task.WhenAll(syncs);
        files.ForEach(static file => file.Dispose());
    }

    public static async Task The_lock_has_one_holder(IDisk disk, IDiskTrouble trouble)
    {
        var held = Assert.IsAssignableFrom<IDisposable>(await disk.LockAsync());
        Assert.Null(await disk.LockAsync());
        held.Dispose();
        Assert.IsAssignableFrom<IDisposable>(await disk.LockAsync()).Dispose();
    }

    private static async Task<byte[]> ReadAsync(IDiskFile file)
    {
        var bytes = new byte[Bytes.Length];
        Assert.Equal(bytes.Length, await file.ReadAsync(0, bytes));
        return bytes;
    }
}
