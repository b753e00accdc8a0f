using System.Security.Cryptography;
using Vigil.Embedded;
using Vigil.Server.Hosting;
using Vigil.Sim.Audit;
using Vigil.Storage;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Impl.Embedded;

/// <summary>A store whose directory is taken away stops, and touches nothing at the old path.</summary>
/// <remarks>Windows rejects most of these changes while the store is open.</remarks>
[Trait("Category", "Linux")]
[Trait("Category", "Slow")]
public sealed class OwnershipTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    /// <summary>What an operator does to the directory of an open store.</summary>
    public enum Change
    {
        Move,
        MoveParent,
        Delete,
        Replace,
        RetargetLink,
        DeleteFiles,
        ReplaceFiles,
    }

    /// <summary>What the program does with its store afterward.</summary>
    public enum Use
    {
        Put,
        Defragment,
        Watch,
        Dispose,
    }

    public static TheoryData<Change> Changes => [.. Enum.GetValues<Change>()];

    public static IEnumerable<object[]> ChangesAndUses =>
        from change in Enum.GetValues<Change>() from use in Enum.GetValues<Use>() select new object[] { change, use };

    private string Parent => Path.Combine(_folder.Path, "parent");

    private string Data => Path.Combine(Parent, "data");

    private string Backup => Path.Combine(_folder.Path, "backup");

    private string Aside => Path.Combine(_folder.Path, "aside");

    [Theory]
    [MemberData(nameof(ChangesAndUses))]
    public async Task An_embedded_store_stops(Change change, Use use)
    {
        await PrepareAsync(change);
        var store = await VigilStore.OpenAsync(Data);

        // With this much WAL, the disposal writes a snapshot and deletes the older files.
        await store.PutAsync("state", new byte[400_000]);
        var watching = store.WatchAsync("other").FirstAsync().AsTask();
        Apply(change);
        var left = Contents();

        if (use != Use.Dispose)
        {
            var failure = await Assert.ThrowsAsync<IOException>(() => (use switch
            {
                Use.Put => store.PutAsync("state", "lost"),
                Use.Defragment => DefragmentAsync(store),
                _ => watching,
            }).WaitAsync(Hang.Timeout));
            AssertNamesCause(failure);
            AssertNamesCause(await Assert.ThrowsAsync<IOException>(() => store.GetAsync("state")));
        }

        await store.DisposeAsync();
        await Assert.ThrowsAnyAsync<Exception>(() => watching);
        Assert.Equal(left, Contents());
        if (change is Change.Replace or Change.RetargetLink or Change.ReplaceFiles)
        {
            await using var restored = await VigilStore.OpenAsync(Data);
            Assert.Equal("restored", await restored.GetStringAsync("state"));
        }
    }

    [Theory]
    [MemberData(nameof(Changes))]
    public async Task An_idle_server_stops(Change change)
    {
        await PrepareAsync(change);
        var options = new VigilServerOptions
        {
            DataDir = Data,
            ListenClientUrls = ["http://127.0.0.1:0"],
            Cluster = new ClusterOptions { ListenPeerUrls = [$"http://127.0.0.1:{Ports.Next()}"] },
        };
        await using var host = await VigilHost.StartAsync(options, default);
        Apply(change);
        var left = Contents();

        var stop = await Assert.ThrowsAsync<MemberStoppedException>(
            () => host.WaitAsync(default).WaitAsync(Hang.Timeout));
        await host.DisposeAsync();
        Assert.Equal(MemberStop.DiskFailed, stop.Stop);
        AssertNamesCause(stop);
        Assert.Equal(left, Contents());
    }

    [Fact]
    public async Task A_directory_that_is_moved_under_load_has_every_acknowledged_write()
    {
        await PrepareAsync(Change.Replace);
        var expected = Contents(Backup);
        var (acknowledged, isBusy) = (0L, new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously));
        await using (var store = await VigilStore.OpenAsync(Data, new() { RetainRevisions = 1 }))
        {
            var writing = Task.Run(async () =>
            {
                for (var i = 0; i < 20_000; i++)
                {
                    acknowledged = (await store.PutAsync("k", new byte[100_000])).Revision;
                    _ = i == 30 && isBusy.TrySetResult();
                }
            });
            await Task.WhenAny(isBusy.Task, writing);
            Apply(Change.Replace);
            AssertNamesCause(await Assert.ThrowsAsync<IOException>(() => writing));
        }

        Assert.Equal(expected, Contents());
        await using var moved = await VigilStore.OpenAsync(Aside);
        Assert.InRange(moved.CurrentRevision, acknowledged, acknowledged + 1);
    }

    [Theory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    public async Task The_directory_stays_locked_without_its_lock_file(bool isFirstReadOnly, bool isSecondReadOnly)
    {
        await (await VigilStore.OpenAsync(Data)).DisposeAsync();
        await using var first = await VigilStore.OpenAsync(Data, new() { ReadOnly = isFirstReadOnly });
        File.Delete(Path.Combine(Data, "lock"));

        var rejection = await Assert.ThrowsAsync<StorageException>(
            () => VigilStore.OpenAsync(Data, new() { ReadOnly = isSecondReadOnly }));
        Assert.Contains("is in use", rejection.Message, StringComparison.Ordinal);
        Assert.True(isFirstReadOnly || (await first.PutAsync("k", "v")).Revision == 2);
    }

    public void Dispose() => _folder.Dispose();

    private static async Task DefragmentAsync(VigilStore store)
    {
        await store.CompactAsync(store.CurrentRevision);
        await store.DefragmentAsync();
    }

    private async Task PrepareAsync(Change change)
    {
        await using var source = VigilStore.CreateInMemory();
        await source.PutAsync("state", "restored");
        await source.BackupAsync(Backup);
        Directory.CreateDirectory(Parent);
        if (change == Change.RetargetLink)
        {
            Directory.CreateSymbolicLink(Data, Directory.CreateDirectory(Aside).FullName);
        }
    }

    private void Apply(Change change)
    {
        switch (change)
        {
            case Change.Move:
                Directory.Move(Data, Aside);
                break;
            case Change.MoveParent:
                Directory.Move(Parent, Aside);
                break;
            case Change.Delete:
                Directory.Delete(Data, recursive: true);
                break;
            case Change.Replace:
                Directory.Move(Data, Aside);
                Directory.Move(Backup, Data);
                break;
            case Change.RetargetLink:
                Directory.Delete(Data);
                Directory.CreateSymbolicLink(Data, Backup);
                break;
            case Change.DeleteFiles:
                Array.ForEach(Directory.GetFiles(Data), File.Delete);
                break;
            default:
                Apply(Change.DeleteFiles);
                Array.ForEach(
                    Directory.GetFiles(Backup), file => File.Copy(file, Path.Combine(Data, Path.GetFileName(file))));
                break;
        }
    }

    /// <summary>The name and the hash of each file; null if the directory is missing.</summary>
    private string[]? Contents(string? directory = null) => Directory.Exists(directory ??= Data)
        ? [.. new DirectoryInfo(directory).GetFiles().Select(Describe).Order(StringComparer.Ordinal)]
        : null;

    /// <remarks>The lock file is empty, and can't be read while it is locked.</remarks>
    private static string Describe(FileInfo file) =>
        $"{file.Name} {Convert.ToHexString(SHA256.HashData(file.Length > 0 ? File.ReadAllBytes(file.FullName) : []))}";

    private void AssertNamesCause(Exception failure) => Assert.Matches(
        $"the data (directory|file) {Data}\\S* was (moved or deleted|replaced) while the store was open",
        failure.Message);
}
