using FsCheck;
using FsCheck.Fluent;
using Google.Protobuf;
using Vigil.Api;
using Vigil.Server.Mapping;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Impl.Server;

/// <summary>Large watch responses are split into fragments that keep the size limit and lose no event.</summary>
public sealed class FragmenterTests
{
    [SeededProperty(MaxTest = 1000)]
    public Property Fragments_keep_the_size_limit_and_contain_all_events(byte[] sizes, PositiveInt limit)
    {
        var whole = Whole(sizes);
        var maxBytes = limit.Get % 700;
        var parts = Fragmenter.Cut(whole, maxBytes).ToList();
        var joined = parts[0].Clone();
        joined.Events.Add(parts.Skip(1).SelectMany(part => part.Events));
        joined.Fragment = false;
        var keepsLimit = parts.All(part => part.CalculateSize() <= maxBytes || part.Events.Count <= 1);
        var isMarked = parts.SkipLast(1).All(part => part.Fragment) && !parts[^1].Fragment;
        return joined.Equals(whole).Label("they do not add up")
            .And(keepsLimit.Label("one is over the limit"))
            .And(isMarked.Label("a mark is wrong"))
            .And(parts.All(part => part.Header.Equals(whole.Header) && part.WatchId == whole.WatchId).Label("a head"));
    }

    /// <summary>No fragment has room for the first event of the next.</summary>
    [SeededProperty(MaxTest = 1000)]
    public Property Responses_are_split_into_as_few_fragments_as_possible(byte[] sizes, PositiveInt limit)
    {
        var maxBytes = limit.Get % 700;
        var parts = Fragmenter.Cut(Whole(sizes), maxBytes).ToList();
        return parts.Zip(parts.Skip(1)).All(pair =>
        {
            var longer = pair.First.Clone();
            longer.Events.Add(pair.Second.Events[0]);
            return longer.CalculateSize() > maxBytes;
        }).ToProperty();
    }

    /// <summary>The tags and lengths of a thousand small events alone take a tenth of the limit.</summary>
    [Fact]
    public void The_encoding_overhead_of_small_events_counts_towards_the_limit()
    {
        var parts = Fragmenter.Cut(Whole(new byte[1000]), 1024).ToList();
        Assert.All(parts, part => Assert.InRange(part.CalculateSize(), 1, 1024));
    }

    private static WatchResponse Whole(byte[] sizes)
    {
        var whole = new WatchResponse { Header = new ResponseHeader { ClusterId = 1, Revision = 300 }, WatchId = 7 };
        whole.Events.Add(sizes.Select((size, i) => new Api.Event
        {
            Kv = new KeyValue { Key = ByteString.CopyFromUtf8($"k{i}"), Value = ByteString.CopyFrom(new byte[size]) },
        }));
        return whole;
    }
}
