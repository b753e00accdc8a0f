using Vigil.Raft;
using Vigil.Seams;
using Vigil.Seams.Hosting;
using Vigil.Sim.Suites;
using Vigil.Storage;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Impl.Storage;

/// <summary>The store on the real file system.</summary>
public sealed class FileDiskTests : IDisposable
{
    private readonly string _path = Path.Combine(Path.GetTempPath(), $"vigil-{Guid.NewGuid():n}");

    public void Dispose() => Directory.Delete(_path, recursive: true);

    [Fact]
    public async Task Written_entries_are_recovered_from_files()
    {
        await OnDisk.LiveAsync(new FileDisk(_path));
        var found = await OpenAsync(_path);
        OnDisk.CheckLived(found);
        Assert.Equal((12, 0), (found.Snapshot?.Index, found.CutBytes));
        Assert.Equal(OnDisk.Identity, await LogOpener.IdentityAsync(new FileDisk(_path)));
    }

    [Fact]
    public async Task An_installed_snapshot_replaces_the_log()
    {
        await OnDisk.LiveAsync(new FileDisk(_path));
        var (store, _) = await LogOpener.OpenAsync(new FileDisk(_path), OnDisk.Identity, OnDisk.Small);
        await store.InstallSnapshotAsync(OnDisk.Snapshot(30, term: 4), new HardState(4, 0, 30));
        Assert.Equal(0, store.BytesSinceSnapshot);
        await store.AppendAsync(null, [OnDisk.Entry(31, term: 4)], sync: false);
        Assert.Equal(512, store.BytesSinceSnapshot);
        store.Dispose();
        var found = await OpenAsync(_path);
        Assert.Equal((new HardState(4, 0, 30), 30), (found.HardState, found.Snapshot?.Index));
        Assert.Equal(31, Assert.Single(found.Entries).Index);
    }

    /// <summary>
    /// The last write is truncated at every length: the log then ends with the previous one, and is truncated only
    /// once.
    /// </summary>
    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_truncated_write_is_removed()
    {
        await OnDisk.LiveAsync(new FileDisk(_path));
        var last = Directory.GetFiles(_path, "*.wal").Order(StringComparer.Ordinal).Last();
        var bytes = await File.ReadAllBytesAsync(last);
        var whole = DiskDamage.SyncedTo(bytes);
        Assert.True(bytes.Length > whole + 512, "The last write has several sectors.");
        for (var length = whole; length < bytes.Length; length += length < whole + 80 ? 1 : 13)
        {
            await File.WriteAllBytesAsync(last, [.. bytes[..length], .. new byte[bytes.Length - length]]);
            var found = await OpenAsync(_path);

            // The zeros up to the end of the sector are not part of the write.
            if (found.Entries[^1].Index == 19)
            {
                OnDisk.CheckLived(found, 19);
                Assert.Equal(length == whole ? 0 : bytes.Length - whole, found.CutBytes);
                Assert.Equal(0, (await OpenAsync(_path)).CutBytes);
                Assert.Equal(bytes.Length, new FileInfo(last).Length);
            }
            else
            {
                Assert.True(length > whole + 900, $"{length}");
                OnDisk.CheckLived(found);
            }
        }
    }

    [Fact]
    public async Task A_directory_can_be_opened_by_one_store_only()
    {
        using var first = await CreateAsync(new FileDisk(_path));
        var refused = await Assert.ThrowsAsync<StorageException>(() => OpenAsync(_path));
        Assert.Contains("is in use by another process", refused.Message, StringComparison.Ordinal);
        Assert.Contains("Stop that process", refused.Message, StringComparison.Ordinal);
        first.Dispose();
        await OpenAsync(_path);
    }

    /// <summary>The other process takes its lock in the same way as Vigil.</summary>
    [Fact]
    [Trait("Category", "Tools")]
    public async Task A_directory_locked_by_another_process_is_refused()
    {
        (await CreateAsync(new FileDisk(_path))).Dispose();
        using var holder = new ChildProcess(Programs.Of(
            Tool.PathOf(Tool.Flock),
            ["--exclusive", "--no-fork", Path.Combine(_path, "lock"), "sh", "-c", "echo held; kill -STOP $$"]));
        await holder.ReadAsync("held");
        await Assert.ThrowsAsync<StorageException>(() => OpenAsync(_path));
        await holder.KillAsync();
        await OpenAsync(_path);
    }

    [Fact]
    public async Task A_created_directory_is_accessible_only_to_its_owner()
    {
        var disk = new FileDisk(Path.Combine(_path, "inner"));
        Assert.True(OperatingSystem.IsWindows()
            || File.GetUnixFileMode(Path.Combine(_path, "inner"))
                == (UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute));
        Assert.Empty(await disk.ListAsync());
        await disk.SyncAsync();
    }

    [Fact]
    public async Task Created_files_are_accessible_only_to_their_owner()
    {
        Directory.CreateDirectory(_path);
        await OnDisk.LiveAsync(new FileDisk(_path));
        Assert.All(
            Directory.GetFiles(_path),
            file => Assert.True(OperatingSystem.IsWindows()
                || File.GetUnixFileMode(file) == (UnixFileMode.UserRead | UnixFileMode.UserWrite)));
    }

    /// <summary>The rest of the contract of <see cref="IDisk"/> is in <see cref="Disk.DiskLaws"/>.</summary>
    [Theory]
    [InlineData("")]
    [InlineData("../a")]
    [InlineData("lock")]
    public async Task Only_names_of_files_in_the_directory_are_accepted(string name) =>
        await Assert.ThrowsAsync<ArgumentException>(
            async () => await new FileDisk(_path).OpenAsync(name, create: true));

    private static async Task<LogStore> CreateAsync(IDisk disk) =>
        await LogOpener.CreateAsync(disk, OnDisk.Identity, new HardState(1, 1, 0), null, OnDisk.Small);

    private static async Task<Recovered> OpenAsync(string path)
    {
        var (store, found) = await LogOpener.OpenAsync(new FileDisk(path), OnDisk.Identity, OnDisk.Small);
        store.Dispose();
        return found;
    }
}
