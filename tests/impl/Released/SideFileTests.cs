using System.IO.Compression;
using Microsoft.Extensions.Time.Testing;
using Vigil.Client.Hosting;
using Vigil.Embedded;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Impl.Released;

/// <summary>The retention times and the watch positions that a released build stored are still understood.</summary>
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

    [Fact]
    public async Task A_watch_position_is_read()
    {
        var cursors = new FileCursorStore(Path.Combine(Folder, "cursors"));
        Assert.Equal(new(42), await cursors.LoadAsync("orders/eu", default));
    }
}
