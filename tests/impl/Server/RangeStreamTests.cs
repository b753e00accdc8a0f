using Google.Protobuf;
using Grpc.Core;
using Vigil.Api;
using Vigil.Client.Hosting;
using Vigil.Server;
using Vigil.Server.Hosting;
using Vigil.Tests.Impl.Cli;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Impl.Server;

/// <summary>A streamed range equals the range at one revision, whatever is written in the meantime.</summary>
[Trait("Category", "Slow")]
public sealed class RangeStreamTests
{
    private const int Pairs = 300;

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(10)]
    [InlineData(11)]
    [InlineData(299)]
    [InlineData(300)]
    [InlineData(301)]
    public Task The_parts_of_a_streamed_range_are_read_at_one_revision(long limit) => RunAsync(async kv =>
    {
        var request = new RangeRequest { Key = Utf8("k"), RangeEnd = Utf8("l"), Limit = limit };
        var whole = await kv.RangeAsync(request);
        var parts = new List<RangeResponse>();
        using var call = kv.RangeStream(request);
        await foreach (var part in call.ResponseStream.ReadAllAsync())
        {
            parts.Add(part.RangeResponse);
            await kv.PutAsync(new PutRequest { Key = Utf8($"k{parts.Count:d4}x"), Value = Utf8("late") });
            await kv.DeleteRangeAsync(new DeleteRangeRequest { Key = Utf8("k0299") });
        }

        Assert.Equal(whole.Kvs, parts.SelectMany(part => part.Kvs));
        Assert.Equal((whole.Count, whole.More), (parts[^1].Count, parts[^1].More));
        Assert.Equal(whole.Header.Revision, parts[^1].Header.Revision);
        Assert.All(parts.SkipLast(1), part => Assert.Null(part.Header));
        Assert.Equal(limit is 0 or > 10, parts.Count > 1);
        Assert.All(parts, part => Assert.InRange(part.CalculateSize(), 1, 64 * 1024));
    });

    [Fact]
    public Task Streamed_ranges_refuse_filters_and_sorting_and_send_counts_as_one_part() => RunAsync(async kv =>
    {
        var all = new RangeRequest { Key = Utf8("k"), RangeEnd = Utf8("l") };
        await RefusedAsync(kv, "revision filters", new RangeRequest(all) { MinModRevision = 1 });
        await RefusedAsync(kv, "custom sort orders", new RangeRequest(all)
        {
            SortTarget = RangeRequest.Types.SortTarget.Key,
            SortOrder = RangeRequest.Types.SortOrder.Descend,
        });
        using var call = kv.RangeStream(new RangeRequest(all) { CountOnly = true });
        var only = Assert.Single(await call.ResponseStream.ReadAllAsync().ToListAsync());
        Assert.Equal((Pairs, 0), (only.RangeResponse.Count, only.RangeResponse.Kvs.Count));
    });

    [Fact]
    public async Task The_client_streams_the_keys_of_its_namespace_and_the_command_prints_what_get_does()
    {
        await using var host = await VigilHost.StartForTestAsync();
        await using var client = VigilChannel.Connect(host.Urls[0]);
        for (var i = 0; i < 30; i++)
        {
            await client.PutAsync($"{(i % 2 == 0 ? "even" : "odd")}/{i:00}", "v", CancellationToken.None);
        }

        var all = new RangeRequest { Key = Utf8("0"), RangeEnd = Utf8("9") };
        var parts = await client.WithNamespace("odd/").GetStreamAsync(all, CancellationToken.None).ToListAsync();
        Assert.Equal(
            Enumerable.Range(0, 15).Select(static i => $"{(2 * i) + 1:00}"),
            parts.SelectMany(static part => part.RangeResponse.Kvs).Select(static kv => kv.Key.ToStringUtf8()));
        string[] get = ["--endpoints", host.Urls[0], "get", "", "--prefix", "--limit=25", "-w", "json"];
        Assert.Equal(await FlagTests.RunAsync(get), await FlagTests.RunAsync([.. get, "--stream"]));
    }

    private static async Task RefusedAsync(KV.KVClient kv, string what, RangeRequest request)
    {
        using var call = kv.RangeStream(request);
        var refusal = await Assert.ThrowsAsync<RpcException>(() => call.ResponseStream.MoveNext());
        Assert.Equal(
            (StatusCode.Unimplemented, $"RangeStream does not support {what}"),
            (refusal.StatusCode, refusal.Status.Detail));
    }

    private static async Task RunAsync(Func<KV.KVClient, Task> use)
    {
        var options = new VigilServerOptions
        {
            InMemory = true,
            ListenClientUrls = ["http://127.0.0.1:0"],
            Limits = new ServerLimits { RequestBytesMax = 16 * 1024 },
        };
        await using var host = await VigilHost.StartAsync(options, CancellationToken.None);
        using var channel = Direct.Channel(host.Urls[0]);
        var kv = new KV.KVClient(channel);
        for (var i = 0; i < Pairs; i++)
        {
            await kv.PutAsync(new PutRequest { Key = Utf8($"k{i:d4}"), Value = Utf8(new string('v', i)) });
        }

        await use(kv);
    }

    private static ByteString Utf8(string text) => ByteString.CopyFromUtf8(text);
}
