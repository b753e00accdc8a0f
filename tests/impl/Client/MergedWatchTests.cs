using Google.Protobuf;
using Vigil.Api;
using Vigil.Client;
using Vigil.Client.Merging;
using Vigil.Seams.Hosting;
using Xunit;

namespace Vigil.Tests.Impl.Client;

/// <summary>A merged watch from now on asks the server for its revision, and not for its keys.</summary>
public sealed class MergedWatchTests
{
    [Theory]
    [InlineData("jobs/", "jobs0", "jobs/")]
    [InlineData("jobs/1", "", "jobs/1")]
    [InlineData("", "\0", "\0")]
    public async Task A_merged_watch_reads_one_key_to_learn_the_revision(string key, string end, string read)
    {
        var options = new ClientWatchOptions
        {
            Key = ByteString.CopyFromUtf8(key),
            RangeEnd = ByteString.CopyFromUtf8(end),
            CreatedNotify = true,
        };
        await using var hub = new WatchHub(
            (_, _) => throw new InvalidOperationException("The watch is given up before it opens a stream."),
            new VigilClientOptions(),
            new PoolSpawner());
        var requests = new List<RangeRequest>();
        var watch = new MergedWatcher(options, 0, hub, (_, _) => throw new InvalidOperationException(), Read, Read);
        await foreach (var response in watch.ReadAllAsync(CancellationToken.None))
        {
            Assert.True(response.Created);
            break;
        }

        Assert.Equal(42, watch.Next);
        Assert.Equal(
            new RangeRequest { Key = ByteString.CopyFromUtf8(read), CountOnly = true }, Assert.Single(requests));

        Task<RangeResponse> Read(RangeRequest request, CancellationToken _)
        {
            requests.Add(request);
            return Task.FromResult(new RangeResponse { Header = new ResponseHeader { Revision = 41 } });
        }
    }
}
