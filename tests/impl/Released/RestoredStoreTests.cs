using System.IO.Compression;
using Vigil.Cli;
using Vigil.Client.Hosting;
using Vigil.Core;
using Vigil.Embedded;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Impl.Released;

/// <summary>The directory, the backups and a watch position of a restored store with 16-digit revisions.</summary>
/// <remarks>
/// <c>orders/1</c> was written before the restore, and the position follows <c>orders/2</c>. The member was killed, so
/// the skip is in its WAL.
/// </remarks>
[Trait("Category", "Slow")]
public sealed class RestoredStoreTests : IDisposable
{
    private const long Last = 1_799_402_290_515_823;

    private static readonly string Folder = Path.Combine(Repository.Root, "tests", "impl", "Released", "2f049501");

    private readonly TemporaryFolder _data = new();

    [Theory]
    [InlineData("restored.zip", false)]
    [InlineData("backup.zip", true)]
    [InlineData("backup.db", true)]
    public async Task The_store_opens_whole_and_the_watch_continues(string name, bool skips)
    {
        var file = Path.Combine(Folder, name);
        if (Path.GetExtension(name) == ".zip")
        {
            await ZipFile.ExtractToDirectoryAsync(file, _data.Path);
        }
        else
        {
            var silent = new Terminal(Stream.Null, Stream.Null, TextWriter.Null);
            string[] restore = ["snapshot", "restore", file, "--data-dir", _data.Path];
            Assert.Equal(0, await VigilCommand.RunAsync(restore, silent));
        }

        await using var store = await VigilStore.OpenAsync(_data.Path);

        Assert.Equal(
            [("orders/1=1", 2), ("orders/2=2", Last - 1), ("orders/3=3", Last)],
            (await store.GetAsync(KeyRange.All)).Kvs.Select(static kv => ($"{kv.Key}={kv.Value}", kv.ModRevision)));
        Assert.Equal(skips, store.CurrentRevision != Last);
        Assert.InRange(store.CurrentRevision, Last, 1L << 53);

        using var cursors = new TemporaryFolder();
        File.Copy(Path.Combine(Folder, "cursors", "orders.cursor"), Path.Combine(cursors.Path, "orders.cursor"));
        var orders = StoreWatchOptions.For(KeyRange.Prefix("orders/")) with
        {
            CursorStore = new FileCursorStore(cursors.Path),
            CursorName = "orders",
        };
        using var timeout = new CancellationTokenSource(Hang.Timeout);
        var response = await store.WatchAsync(orders).FirstAsync(timeout.Token);
        Assert.Equal("orders/3", $"{Assert.Single(response.Events).Kv.Key}");
    }

    public void Dispose() => _data.Dispose();
}
