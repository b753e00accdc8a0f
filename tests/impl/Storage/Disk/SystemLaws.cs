using Vigil.Cli;
using Vigil.Cli.Commands;
using Vigil.Client.Hosting;
using Vigil.Embedded;
using Vigil.Seams.Hosting;
using Vigil.Server.Hosting;
using Vigil.Server.Hosting.Migration;
using Xunit;

namespace Vigil.Tests.Impl.Storage.Disk;

/// <summary>
/// What only concerns real disks. Each method gets the folder in which <c>faults.c</c> looks for errors.
/// </summary>
internal static class SystemLaws
{
    public static async Task A_watch_position_that_is_not_durable_is_not_saved(string folder)
    {
        var store = new FileCursorStore(Path.Combine(folder, "positions"));
        await store.SaveAsync("orders", new(7), default);
        using (new SystemTrouble(folder).FailSyncs())
        {
            await Assert.ThrowsAsync<IOException>(async () => await store.SaveAsync("orders", new(8), default));
        }

        Assert.Equal(new(7), await store.LoadAsync("orders", default));
    }

    /// <summary>The error is ENOSYS, which Lustre gives when it is mounted without locks.</summary>
    public static async Task A_file_system_without_locks_is_rejected(string folder)
    {
        await File.WriteAllTextAsync(Path.Combine(folder, "lock"), "38");
        var path = Path.Combine(folder, "data");
        var library = await Assert.ThrowsAnyAsync<IOException>(() => VigilStore.OpenAsync(path));
        var server = await Assert.ThrowsAsync<StartException>(
            () => VigilHost.StartAsync(new VigilServerOptions { DataDir = path }, default));
        Assert.All(
            [library.Message, server.Message],
            message => Assert.Equal(
                $"{path} can't be locked: Function not implemented. A second process could destroy the data. Put {path}"
                + " on a file system that supports locks",
                message));
    }

    public static async Task A_database_that_etcd_uses_is_not_read(string folder)
    {
        var path = Path.Combine(folder, "db");
        await File.WriteAllBytesAsync(path, new byte[1 << 15]);
        using var etcd = File.OpenHandle(path, access: FileAccess.ReadWrite);
        Assert.Null(FileLock.Take(etcd, path));
        var refusal = await Assert.ThrowsAsync<CliException>(() => BackupFile.ReadAsync(path, SumCheck.None, default));
        Assert.StartsWith($"{path} is in use by etcd", refusal.Message, StringComparison.Ordinal);
    }
}
