using Vigil.Cli;
using Vigil.Cli.Commands;
using Vigil.Client.Hosting;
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
        await store.SaveAsync("orders", 7, default);
        using (new SystemTrouble(folder).FailSyncs())
        {
            await Assert.ThrowsAsync<IOException>(async () => await store.SaveAsync("orders", 8, default));
        }

        Assert.Equal(7, await store.LoadAsync("orders", default));
    }

    /// <summary>The error is ENOSYS, which Lustre gives when it is mounted without locks.</summary>
    public static async Task A_file_system_without_locks_is_used_with_a_warning(string folder)
    {
        await File.WriteAllTextAsync(Path.Combine(folder, "lock"), "38");
        var disk = MemberDirectory.Open(Path.Combine(folder, "data"));
        using var held = await disk.LockAsync();
        Assert.NotNull(held);
        Assert.StartsWith(
            $"{folder}/data/lock can't be locked: Function not implemented. ",
            Assert.Single(MemberDirectory.WarningsOf(disk)),
            StringComparison.Ordinal);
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
