using Vigil.Api;
using Vigil.Client;
using Vigil.Client.Hosting;
using Vigil.Server.Hosting;
using Xunit;

namespace Vigil.Tests.Impl.Client;

/// <summary>Which changes the comparison of the watched keys reveals, and what it costs.</summary>
public sealed class QuietRevisionsTests
{
    private static readonly ClientWatchOptions Watched = ClientWatchOptions.For(KeySelector.Prefix("w/"));

    /// <param name="steps">Puts (+), deletions (-) and compactions (c) of a store that has the keys a to h.</param>
    /// <param name="revealedTo">The watches that detect a reset: of all events, of puts, and of deletions.</param>
    [Theory]
    [InlineData("", "")]
    [InlineData("+h", "all puts")]
    [InlineData("+z", "all puts")]
    [InlineData("-a", "all deletions")]
    [InlineData("-a +z", "all puts deletions")]
    [InlineData("-a +a", "all puts deletions")]
    [InlineData("+z -z", "")]
    [InlineData("c", "")]
    [InlineData("+a c", "all puts")]
    [InlineData("c -a", "all deletions")]
    [InlineData("+z c -z", "all deletions")]
    [InlineData("-a c", "")]
    public async Task A_watch_detects_the_changes_that_remain_visible(string steps, string revealedTo)
    {
        await using var host = await VigilHost.StartForTestAsync();
        await using var client = VigilChannel.Connect(host.Urls[0]);
        var first = 0L;
        foreach (var key in "abcdefgh")
        {
            first = (await client.PutAsync($"w/{key}", "")).Header.Revision + 1;
        }

        foreach (var step in steps.Split(' ', StringSplitOptions.RemoveEmptyEntries))
        {
            await (step switch
            {
                ['+', var key] => client.PutAsync($"w/{key}", ""),
                ['-', var key] => client.DeleteAsync($"w/{key}"),
                _ => (Task)client.CompactAsync((await client.PutAsync("other", "")).Header.Revision),
            });
        }

        var last = (await client.PutAsync("other", "")).Header.Revision;
        await client.DeleteAsync(KeySelector.Prefix("w/"));
        List<string> detecting = [];
        foreach (var name in (string[])["all", "puts", "deletions"])
        {
            var watch = Watched with { NoDelete = name == "puts", NoPut = name == "deletions" };
            if (!await new QuietRevisions(watch, first, last).MayBeInStoreAsync(read => client.GetAsync(read, default)))
            {
                detecting.Add(name);
            }
        }

        Assert.Equal(revealedTo, string.Join(' ', detecting));
    }

    [Theory]
    [InlineData(0, 2)]
    [InlineData(123_456_789, 32)]
    [InlineData(long.MaxValue, 32)]
    public async Task A_billion_revisions_need_few_reads(long compacted, int maxReads)
    {
        var reads = 0;
        Assert.True(await new QuietRevisions(Watched, first: 1, last: 1_000_000_000).MayBeInStoreAsync(read =>
        {
            reads++;
            Assert.True(read.Revision > 0 && (read.CountOnly || read.KeysOnly));
            return read.Revision < compacted
                ? throw EtcdErrors.Compacted.ToException()
                : Task.FromResult(new RangeResponse { Header = new() });
        }));
        Assert.InRange(reads, 1, maxReads);
    }

    [Fact]
    public async Task A_store_that_has_not_reached_the_revisions_lacks_them() => Assert.False(
        await new QuietRevisions(Watched, first: 5, last: 9).MayBeInStoreAsync(
            static _ => throw EtcdErrors.FutureRev.ToException()));
}
