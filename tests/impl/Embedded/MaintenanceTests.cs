using Microsoft.Extensions.Time.Testing;
using Vigil.Core;
using Vigil.Embedded;
using Vigil.Embedded.Hosting;
using Vigil.Seams.Hosting;
using Vigil.Storage;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Impl.Embedded;

/// <summary>Backups, read-only stores, retention and disk use, with real files.</summary>
public sealed class MaintenanceTests : IDisposable
{
    private static readonly VigilStoreOptions ReadOnly = new() { ReadOnly = true };

    private readonly TemporaryFolder _folder = new();

    private string Data => Path.Combine(_folder.Path, "data");

    [Fact]
    public async Task A_backup_opens_with_history_and_leases_and_is_never_overwritten()
    {
        await using var store = VigilStore.CreateInMemory();
        var lease = await store.GrantLeaseAsync(TimeSpan.FromHours(1));
        await store.PutAsync("a", "old");
        await store.PutAsync(new PutOp("a", "new") { Lease = lease.Id });

        Assert.Equal(3, await store.BackupAsync(Data));
        await Assert.ThrowsAsync<StorageException>(() => store.BackupAsync(Data));

        await using var copy = await VigilStore.OpenAsync(Data);
        Assert.Equal("old", $"{(await copy.GetAsync(new RangeOp("a") { Revision = 2 })).Kvs[0].Value}");
        Assert.Equal(1, (await copy.RevokeLeaseAsync(lease.Id)).Deleted);
    }

    [Fact]
    public async Task A_backup_that_has_only_created_its_directory_is_refused_and_can_be_repeated()
    {
        _ = new FileDisk(Data, FileNames.UnfinishedCopy);
        var refusal = await Assert.ThrowsAsync<StorageException>(() => VigilStore.OpenAsync(Data));
        Assert.Contains("backup that has not finished", refusal.Message, StringComparison.Ordinal);

        await using var store = VigilStore.CreateInMemory();
        await store.PutAsync("a", "1");
        await store.BackupAsync(Data);

        await using var copy = await VigilStore.OpenAsync(Data, ReadOnly);
        Assert.Equal("1", await copy.GetStringAsync("a"));
        Assert.Equal([Data], Directory.GetFileSystemEntries(Path.GetDirectoryName(Data)!));
    }

    [Fact]
    public async Task Read_only_stores_reject_writes_and_exclude_only_writers()
    {
        await Assert.ThrowsAsync<StorageException>(() => VigilStore.OpenAsync(Data, ReadOnly));
        Assert.False(Directory.Exists(Data));
        await using (var writer = await VigilStore.OpenAsync(Data))
        {
            await writer.PutAsync("a", "1");
            await Assert.ThrowsAsync<StorageException>(() => VigilStore.OpenAsync(Data, ReadOnly));
        }

        await using var store = await VigilStore.OpenAsync(Data, ReadOnly);
        await using var other = await VigilStore.OpenAsync(Data, ReadOnly);
        await Assert.ThrowsAsync<StorageException>(() => VigilStore.OpenAsync(Data));
        Task[] writes =
        [
            store.PutAsync("a", "2"), store.DeleteAsync("a"), store.CompactAsync(2), store.DefragmentAsync(),
            store.GrantLeaseAsync(TimeSpan.FromHours(1)), store.KeepLeaseAliveOnceAsync(1),
        ];
        foreach (var write in writes)
        {
            Assert.Equal(StoreError.ReadOnly, (await Assert.ThrowsAsync<StoreException>(() => write)).Error);
        }

        Assert.Equal("1", await store.GetStringAsync("a"));
    }

    [Fact]
    public async Task Compaction_frees_the_disk_and_defragmentation_erases_the_rest()
    {
        await using (var store = await VigilStore.OpenAsync(Data))
        {
            await store.PutAsync("a", new byte[5 << 20]);
            await store.CompactAsync((await store.PutAsync("a", "secret")).Revision);
            Assert.InRange(new DirectoryInfo(Data).GetFiles().Sum(file => file.Length), 0, 3 << 20);
            await store.CompactAsync((await store.DeleteAsync("a")).Revision);
            await store.DefragmentAsync();
        }

        Assert.All(Directory.GetFiles(Data), file => Assert.Equal(-1, File.ReadAllBytes(file).IndexOf("secret"u8)));
    }

    [Theory]
    [InlineData(59, false, 0)]
    [InlineData(61, false, 2)]
    [InlineData(61, true, 0)]
    public async Task History_ages_while_the_store_is_closed(int minutes, bool damagesTimes, long compacted)
    {
        var time = new FakeTimeProvider();
        var options = new VigilStoreOptions { RetainFor = TimeSpan.FromHours(1), TimeProvider = time };
        await using (var store = await VigilStore.OpenAsync(Data, options))
        {
            await store.PutAsync("a", "1");
        }

        await File.AppendAllTextAsync(Path.Combine(Data, FileNames.RevisionTimes), damagesTimes ? "x" : "");
        time.Advance(TimeSpan.FromMinutes(minutes));
        await using var again = await VigilStore.OpenAsync(Data, options);
        Assert.Equal(compacted, again.CompactRevision);
    }

    [Fact]
    public async Task A_store_above_its_memory_limit_rejects_a_delete_that_it_could_not_replay()
    {
        var engine = StoreEngine.CreateInMemory(new(), RealEnvironment.Instance with { Heap = new(new(400_000)) });
        await using var store = new VigilStore(engine);
        for (var i = 0; i < 5000; i++)
        {
            engine.Store.Put(new PutOp($"{i:D4}", ""));
        }

        var rejection = await Assert.ThrowsAsync<StoreException>(() => store.DeleteAsync(KeyRange.All));
        Assert.Equal(StoreError.NoSpace, rejection.Error);
        Assert.Equal(10, (await store.DeleteAsync(KeyRange.Prefix("001"))).Deleted);
    }

    [Theory]
    [InlineData(".gitkeep")]
    [InlineData("Thumbs.db")]
    [InlineData(".snapshot/daily")]
    public async Task A_new_store_keeps_the_files_that_tools_leave_in_empty_directories(string file)
    {
        _folder.Write(file, "");
        await using var store = await VigilStore.OpenAsync(_folder.Path);
        Assert.True(File.Exists(Path.Combine(_folder.Path, file)));
    }

    public void Dispose() => _folder.Dispose();
}
