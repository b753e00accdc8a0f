using System.IO.Compression;
using Microsoft.Extensions.Time.Testing;
using Vigil.Cli;
using Vigil.Client.Hosting;
using Vigil.Embedded;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Impl.Released;

/// <summary>The retention times, backups and watch positions that a released build stored still open.</summary>
[Trait("Category", "Slow")]
public sealed class SideFileTests
{
    private static readonly string Folder = Path.Combine(Repository.Root, "tests", "impl", "Released", "36520cf7");

    /// <summary>The store wrote ten revisions on each of January 1, 11 and 21, 2026.</summary>
    [Theory]
    [InlineData(-365, 30)]
    [InlineData(29, 30)]
    [InlineData(30, 21)]
    [InlineData(40, 11)]
    [InlineData(50, 1)]
    public async Task Retention_continues_from_the_stored_times(int days, int versions)
    {
        using var data = new TemporaryFolder();
        await ZipFile.ExtractToDirectoryAsync(Path.Combine(Folder, "retention.zip"), data.Path);
        var clock = new FakeTimeProvider(new DateTimeOffset(2026, 1, 1, 1, 0, 0, TimeSpan.Zero).AddDays(days));

        await using var store = await VigilStore.OpenAsync(
            data.Path, new VigilStoreOptions { RetainFor = TimeSpan.FromDays(30), TimeProvider = clock });

        Assert.Equal(versions, await store.GetHistoryAsync("k").CountAsync());
    }

    /// <summary>The revisions 2 to 6 put a=1, put a=2, put b=1, delete b and put a=3.</summary>
    [Fact]
    public async Task A_backup_is_restored_with_its_history()
    {
        using var folder = new TemporaryFolder();
        var (file, data) = (Path.Combine(Folder, "backup.db"), Path.Combine(folder.Path, "data"));
        var silent = new Terminal(Stream.Null, Stream.Null, TextWriter.Null);
        Assert.Equal(0, await VigilCommand.RunAsync(["snapshot", "restore", file, "--data-dir", data], silent));

        await using var store = await VigilStore.OpenAsync(data);

        Assert.Equal(["1", "2", "3"], await store.GetHistoryAsync("a").Select(put => $"{put.Kv.Value}").ToListAsync());
        Assert.Equal([4, 5], await store.GetHistoryAsync("b").Select(change => change.Kv.ModRevision).ToListAsync());
        Assert.InRange((await store.PutAsync("a", "4")).Revision, 1_000_000_000, 99_999_999_999_999);
    }

    [Fact]
    public async Task A_watch_position_is_read()
    {
        var cursors = new FileCursorStore(Path.Combine(Folder, "cursors"));
        Assert.Equal(new(42), await cursors.LoadAsync("orders/eu", default));
    }
}
