using System.IO.Compression;
using Vigil.Core;
using Vigil.Embedded;
using Vigil.Server;
using Vigil.Storage;
using Vigil.Tests.Impl.Server;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Impl.Embedded;

/// <summary>The embedded store and the server share the format of the data directory.</summary>
public sealed class DirectoryTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    [Theory]
    [InlineData("51b6af34")]
    [InlineData("6c0211c8")]
    [InlineData("6cfd5b81")]
    [InlineData("dfc5e06c")]
    [InlineData("1effb062")]
    public async Task The_directory_of_a_released_server_opens(string release)
    {
        var zip = Path.Combine(Repository.Root, "tests", "impl", "Released", release, "data.zip");
        await ZipFile.ExtractToDirectoryAsync(zip, _folder.Path);
        foreach (var isReadOnly in (bool[])[true, false])
        {
            await using var store = await VigilStore.OpenAsync(_folder.Path, new() { ReadOnly = isReadOnly });
            Assert.Equal((48, 10), (store.CurrentRevision, store.CompactRevision));
            Assert.Equal("value", await store.GetStringAsync("leased"));
        }
    }

    [Fact]
    public async Task A_directory_can_be_embedded_only_while_its_cluster_has_one_member()
    {
        await using (var store = await VigilStore.OpenAsync(_folder.Path))
        {
            await store.PutAsync("a", "embedded");
        }

        await ServeAsync(cluster => cluster.AddMemberAsync(["http://127.0.0.1:1"], isLearner: true, default).AsTask());
        await AssertRejectedAsync(StorageError.Incompatible, "belongs to a cluster with other members");
        await ServeAsync(async cluster =>
        {
            await cluster.RemoveMemberAsync(cluster.Members.Single(member => member.IsLearner).ID, default);
            await cluster.ProposeAsync(new WriteCommand(new PutOp("b", "served")), default);
        });

        await using var again = await VigilStore.OpenAsync(_folder.Path);
        Assert.Equal(["embedded", "served"], (await again.GetAsync(KeyRange.All)).Kvs.Select(kv => $"{kv.Value}"));
    }

    [Fact]
    public async Task A_directory_that_is_open_is_rejected()
    {
        await using var store = await VigilStore.OpenAsync(_folder.Path);
        await AssertRejectedAsync(StorageError.InUse, "already open in this process");
    }

    [Theory]
    [InlineData("notes.txt")]
    [InlineData("member/wal/0.wal")]
    public async Task A_directory_with_other_contents_is_rejected_unchanged(string file)
    {
        _folder.Write(file, "");
        await AssertRejectedAsync(StorageError.NotEmpty, "is not Vigil's");
        Assert.Single(Directory.GetFileSystemEntries(_folder.Path));
    }

    [Fact]
    public async Task A_damaged_directory_is_rejected_with_advice_for_a_library()
    {
        await (await VigilStore.OpenAsync(_folder.Path)).DisposeAsync();
        File.Delete(Directory.GetFiles(_folder.Path, "*.wal").Single());
        await AssertRejectedAsync(StorageError.Damaged, "open a backup instead");
    }

    [Fact]
    public async Task The_advice_for_a_damaged_value_saves_the_other_keys()
    {
        var (data, copy) = (Path.Combine(_folder.Path, "data"), Path.Combine(_folder.Path, "copy"));
        await using (var store = await VigilStore.OpenAsync(data))
        {
            await store.PutAsync("good", "1");
            await store.PutAsync("bad", new string('x', 400_000));
        }

        await using (var values = File.OpenWrite(Directory.GetFiles(data, "*.val").Single()))
        {
            values.Position = 200_000;
            values.WriteByte(0);
        }

        await using (var store = await VigilStore.OpenAsync(data))
        {
            var failure = await Assert.ThrowsAsync<IOException>(() => store.GetAsync("bad"));
            Assert.Equal(StorageError.Damaged, Assert.IsType<StorageException>(failure.InnerException).Error);
            Assert.Contains("\"bad\" is lost: in the reopened store", failure.Message, StringComparison.Ordinal);
            Assert.DoesNotContain("member", failure.ToString(), StringComparison.Ordinal);
        }

        await using (var store = await VigilStore.OpenAsync(data))
        {
            await store.DeleteAsync("bad");
            await store.CompactAsync((await store.PutAsync("other", "2")).Revision);
            await store.BackupAsync(copy);
        }

        await using var saved = await VigilStore.OpenAsync(copy);
        Assert.Equal(["1", "2"], (await saved.GetAsync(KeyRange.All)).Kvs.Select(kv => $"{kv.Value}"));
    }

    public void Dispose() => _folder.Dispose();

    private async Task AssertRejectedAsync(StorageError error, string cause)
    {
        var rejected = await Assert.ThrowsAsync<StorageException>(() => VigilStore.OpenAsync(_folder.Path));
        Assert.Equal(error, rejected.Error);
        Assert.Contains(cause, rejected.Message, StringComparison.Ordinal);
    }

    private Task ServeAsync(Func<ICluster, Task> use) =>
        DurableHost.UseAsync(_folder.Path, (_, cluster) => use(cluster));
}
