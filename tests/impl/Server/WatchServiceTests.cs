using Grpc.Core;
using Vigil.Api;
using Vigil.Server;
using Xunit;
using static Vigil.Tests.Impl.Server.ServedMember;

namespace Vigil.Tests.Impl.Server;

/// <summary>The watch service, called through Grpc.Core.Testing. Codes and texts are etcd's.</summary>
public sealed class WatchServiceTests
{
    /// <summary>Buffers and responses hold one event, so a client that does not read falls behind at once.</summary>
    private static readonly Vigil.Core.StoreOptions Small = new() { BufferEventsMax = 1, BatchEventsMax = 1 };

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(3)]
    public async Task A_watch_that_resumes_after_its_last_event_has_no_gap_or_duplicate(int readBeforeDrop)
    {
        using var member = new ServedMember(store: Small);
        await member.PutAsync("earlier");
        using var first = member.OpenWatch();
        var seen = (await first.CreateAsync(From(0))).Header.Revision;
        await member.PutAsync("x", "y", "z");
        var events = new List<Event>();
        while (events.Count < readBeforeDrop)
        {
            events.AddRange((await first.ReadAsync()).Events);
            seen = events[^1].Kv.ModRevision;
        }

        await first.DropAsync();
        Assert.Equal(0, member.Watchers);
        await member.PutAsync("meanwhile");
        using var second = member.OpenWatch();
        Assert.True((await second.CreateAsync(From(seen + 1))).Created);
        await member.PutAsync("later");
        events.AddRange(await ReadUpToAsync(second, 7));

        Assert.Equal(
            ["3 x", "4 y", "5 z", "6 meanwhile", "7 later"],
            events.Select(change => $"{change.Kv.ModRevision} {change.Kv.Value.ToStringUtf8()}"));
    }

    [Fact]
    public async Task A_watch_below_the_compacted_revision_is_canceled_and_one_at_it_is_served()
    {
        using var member = new ServedMember();
        await member.PutAsync("w", "x", "y", "z");
        await member.CompactAsync(4);
        using var call = member.OpenWatch();

        var created = await call.CreateAsync(From(3));
        Assert.Equal((true, false), (created.Created, created.Canceled));
        AssertCompacted(await call.ReadAsync(), created.WatchId, at: 4);

        Assert.True((await call.CreateAsync(From(4))).Created);
        Assert.Equal([4, 5], (await ReadUpToAsync(call, 5)).Select(change => change.Kv.ModRevision));
    }

    [Fact]
    public async Task A_slow_watch_that_a_compaction_overtakes_is_canceled_without_a_gap()
    {
        using var member = new ServedMember(store: Small);
        using var call = member.OpenWatch();
        var created = await call.CreateAsync(From(0));
        await member.PutAsync("u", "v", "w", "x", "y", "z");
        await member.CompactAsync(7);

        var next = 2;
        var response = await call.ReadAsync();
        for (; !response.Canceled; response = await call.ReadAsync())
        {
            Assert.Equal(next++, Assert.Single(response.Events).Kv.ModRevision);
            Assert.InRange(next, 3, 6);
        }

        AssertCompacted(response, created.WatchId, at: 7);
    }

    [Theory]
    [InlineData("b", "a", 0, 0, "mvcc: watcher range is empty")]
    [InlineData("a", "", 0, 7, "mvcc: duplicate watch ID provided on the WatchStream")]
    [InlineData("a", "", -1, 0, "etcdserver: mvcc: required revision has been compacted")]
    public async Task A_refused_watch_leaves_the_others_of_its_stream_running(
        string key, string end, long start, long id, string reason)
    {
        using var member = new ServedMember();
        using var call = member.OpenWatch();
        await call.CreateAsync(new WatchCreateRequest { Key = Utf8("a"), WatchId = 7 });

        var refused = await call.CreateAsync(
            new WatchCreateRequest { Key = Utf8(key), RangeEnd = Utf8(end), StartRevision = start, WatchId = id });

        Assert.Equal(
            (true, true, -1, reason), (refused.Created, refused.Canceled, refused.WatchId, refused.CancelReason));
        await member.PutAsync("x");
        var delivered = await call.ReadAsync();
        Assert.Equal((7, 2), (delivered.WatchId, Assert.Single(delivered.Events).Kv.ModRevision));
    }

    [Fact]
    public async Task A_stream_beyond_the_limit_is_refused_until_another_has_ended()
    {
        using var member = new ServedMember(new ServerLimits { WatchStreamsMax = 1 });
        using var first = member.OpenWatch();
        using var refused = member.OpenWatch();
        await AssertFailsAsync(StatusCode.ResourceExhausted, "etcdserver: too many requests", refused.Served);

        await first.DropAsync();
        using var next = member.OpenWatch();
        Assert.True((await next.CreateAsync(From(0))).Created);
    }

    [Fact]
    public async Task A_server_that_stops_ends_its_streams_with_a_status_that_clients_retry()
    {
        using var member = new ServedMember();
        using var call = member.OpenWatch();
        await call.CreateAsync(From(0));
        member.Stop();
        await AssertFailsAsync(StatusCode.Unavailable, "etcdserver: server stopped", call.Served);
    }

    private static WatchCreateRequest From(long revision) => new() { Key = Utf8("a"), StartRevision = revision };

    /// <summary>As in etcd, there is no reason in the response: clients know the error by the revision.</summary>
    private static void AssertCompacted(WatchResponse response, long id, long at) => Assert.Equal(
        new WatchResponse { Header = response.Header, WatchId = id, Canceled = true, CompactRevision = at }, response);

    private static async Task<List<Event>> ReadUpToAsync(WatchCall call, long revision)
    {
        var events = new List<Event>();
        while (events.Count == 0 || events[^1].Kv.ModRevision < revision)
        {
            var response = await call.ReadAsync();
            Assert.NotEmpty(response.Events);
            events.AddRange(response.Events);
        }

        return events;
    }
}
