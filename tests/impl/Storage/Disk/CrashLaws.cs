using System.Security.Cryptography;
using Google.Protobuf;
using Vigil.Api;
using Vigil.Cli.Commands;
using Vigil.Client.Hosting;
using Vigil.Seams;
using Vigil.Seams.Hosting;
using Vigil.Server.Hosting;
using Vigil.Sim.Cli;
using Xunit;

namespace Vigil.Tests.Impl.Storage.Disk;

/// <summary>
/// What a power failure leaves of a real file system: everything that was reported as done. Each method gets an empty
/// folder for the image.
/// </summary>
internal static class CrashLaws
{
    private static readonly byte[] Bytes = [1, 2, 3];

    /// <summary>Writes what <see cref="CheckAsync"/> checks after the crash.</summary>
    public static async Task WriteAsync(IDisk disk)
    {
        foreach (var name in new[] { "kept", "renamed", "deleted" })
        {
            using var file = await disk.OpenAsync(name, create: true);
            await file.WriteAsync(0, Bytes);
            await file.SyncAsync();
        }

        await disk.RenameAsync("renamed", "new");
        await disk.DeleteAsync("deleted");
        await disk.SyncAsync();
    }

    /// <summary>Checks what <see cref="WriteAsync"/> wrote.</summary>
    public static async Task CheckAsync(IDisk disk)
    {
        Assert.Equal(["kept", "new"], await disk.ListAsync());
        foreach (var name in await disk.ListAsync())
        {
            using var file = await disk.OpenAsync(name, create: false);
            var bytes = new byte[Bytes.Length + 1];
            Assert.Equal(Bytes.Length, await file.ReadAsync(0, bytes));
            Assert.Equal(Bytes, bytes[..Bytes.Length]);
        }
    }

    public static async Task Synced_files_and_names(string folder)
    {
        var image = MountedImage.Create(folder);
        await WriteAsync(new FileDisk(Path.Combine(image.Path, "data")));
        await CheckAsync(new FileDisk(Path.Combine(image.Crash().Path, "data")));
    }

    public static Task A_data_directory_with_its_parents(string folder)
    {
        var image = MountedImage.Create(folder);
        MemberDirectory.Open(Path.Combine(image.Path, "a", "b", "data"));
        Assert.True(Directory.Exists(Path.Combine(image.Crash().Path, "a", "b", "data")));
        return Task.CompletedTask;
    }

    public static async Task A_watch_position(string folder)
    {
        var image = MountedImage.Create(folder);
        await new FileCursorStore(Path.Combine(image.Path, "a", "b")).SaveAsync("orders", new(7), default);
        var found = new FileCursorStore(Path.Combine(image.Crash().Path, "a", "b"));
        Assert.Equal(new(7), await found.LoadAsync("orders", default));
    }

    public static async Task A_saved_snapshot(string folder)
    {
        var image = MountedImage.Create(folder);
        var piece = new SnapshotResponse { Blob = ByteString.CopyFrom([.. Bytes, .. SHA256.HashData(Bytes)]) };
        await new SnapshotFile(Path.Combine(image.Path, "backup.db")).SaveAsync(
            new[] { piece }.ToAsyncEnumerable(), default);
        Assert.Equal(piece.Blob, File.ReadAllBytes(Path.Combine(image.Crash().Path, "backup.db")));
    }

    /// <summary>
    /// Not a crash, but a device that fails: the file system has room, and its device has none, as with thin
    /// provisioning.
    /// </summary>
    public static async Task What_the_device_refuses_is_not_synced(string folder)
    {
        DiskProcess.Run("mount", "-t", "tmpfs", "-o", "size=12m", "tmpfs", folder);
        var disk = new FileDisk(Path.Combine(MountedImage.Create(folder).Path, "data"));
        using var file = await disk.OpenAsync("a", create: true);
        await file.WriteAsync(0, new byte[20 << 20]);
        await Assert.ThrowsAsync<IOException>(async () => await file.SyncAsync());
    }

    public static Task A_file_of_a_sweep(string folder)
    {
        var image = MountedImage.Create(folder);
        SweepFolder.Write(Path.Combine(image.Path, "shard"), Bytes);
        Assert.Equal(Bytes, File.ReadAllBytes(Path.Combine(image.Crash().Path, "shard")));
        return Task.CompletedTask;
    }
}
