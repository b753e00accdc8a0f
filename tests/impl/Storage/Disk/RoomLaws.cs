using Vigil.Seams;
using Vigil.Storage;
using Xunit;

namespace Vigil.Tests.Impl.Storage.Disk;

/// <summary>What holds on a disk that has no room, or that can only be read.</summary>
internal static class RoomLaws
{
    /// <summary>ENOSPC.</summary>
    private const int Full = 28;

    private static readonly byte[] Bytes = [1, 2, 3];

    public static async Task A_full_disk_refuses_what_it_has_no_room_for(IDisk disk, IDiskTrouble trouble)
    {
        using var file = await disk.OpenAsync("a", create: true);
        await file.WriteAsync(0, Bytes);
        await file.SyncAsync();
        using (trouble.Fill())
        {
            var failure = await Assert.ThrowsAsync<IOException>(
                async () => await file.WriteAsync(0, new byte[100_000]));
            Assert.Equal(Full, failure.HResult);
            Assert.True(DiskSpace.IsFull(failure), "The store doesn't recognize the failure as a full disk.");
            Assert.Contains("No space left on device", failure.Message, StringComparison.Ordinal);
            await file.WriteAsync(0, Bytes);
            await file.SyncAsync();
            await CheckAsync(file);
        }

        await file.WriteAsync(0, new byte[100_000]);
        await file.SyncAsync();
        Assert.Equal(100_000, file.Length);
    }

    public static async Task A_disk_that_became_read_only_refuses_every_change(IDisk disk, IDiskTrouble trouble)
    {
        using (var file = await disk.OpenAsync("a", create: true))
        {
            await file.WriteAsync(0, Bytes);
            await file.SyncAsync();
        }

        using (trouble.RefuseChanges())
        {
            await Assert.ThrowsAsync<IOException>(async () => await disk.OpenAsync("b", create: true));
            await Assert.ThrowsAsync<IOException>(async () => await disk.RenameAsync("a", "b"));
            await Assert.ThrowsAsync<IOException>(async () => await disk.DeleteAsync("a"));
            using var file = await disk.OpenAsync("a", create: false);
            await CheckAsync(file);
            await Assert.ThrowsAsync<IOException>(async () => await file.WriteAsync(0, Bytes));
            await Assert.ThrowsAsync<IOException>(async () => await file.TruncateAsync(0));
        }

        Assert.Equal(["a"], await disk.ListAsync());
    }

    public static async Task A_write_that_is_not_permitted_is_refused(IDisk disk, IDiskTrouble trouble)
    {
        using var file = await disk.OpenAsync("a", create: true);
        await file.WriteAsync(0, Bytes);
        using (trouble.Deny("a"))
        {
            await Assert.ThrowsAsync<IOException>(async () => await file.WriteAsync(0, Bytes));
            await CheckAsync(file);
        }

        await file.WriteAsync(0, Bytes);
    }

    private static async Task CheckAsync(IDiskFile file)
    {
        var bytes = new byte[Bytes.Length];
        Assert.Equal(bytes.Length, await file.ReadAsync(0, bytes));
        Assert.Equal(Bytes, bytes);
    }
}
