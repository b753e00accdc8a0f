using System.Net.Http.Json;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Vigil.Client;
using Vigil.Client.Hosting;
using Vigil.Replica;
using Vigil.Server.Hosting;
using Vigil.Sim.Audit;
using Vigil.Tests.Impl.Cli;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Impl.Server;

/// <summary>What programs that start and inspect a member expect from etcd.</summary>
[Trait("Category", "Slow")]
public sealed class LauncherTests
{
    [Theory]
    [InlineData("3.6.0", "--version")]
    [InlineData("3.5.21", "-version", "--etcd-version=3.5.21", "--config-file=missing.yaml")]
    public async Task The_version_is_printed_without_starting_a_member(string version, params string[] flags)
    {
        var (code, output, errors) = await FlagTests.RunAsync(["serve", .. flags]);
        Assert.Equal((0, $"etcd Version: {version}", ""), (code, output.Split('\n')[0], errors));
    }

    [Fact]
    public async Task One_port_serves_http_and_https()
    {
        var address = $"127.0.0.1:{Ports.Next()}";
        string[] urls = [$"http://{address}", $"https://{address}"];
        var options = new VigilServerOptions { InMemory = true, ListenClientUrls = urls };
        options.Tls = new() { IsSelfSigned = true };
        await using var host = await VigilHost.StartAsync(options, default);
        var trusting = new VigilChannelOptions { Tls = new VigilTlsOptions { SkipVerification = true } };
        await using var secure = VigilChannel.Connect([urls[1]], new VigilClientOptions(), trusting);
        await using var plain = VigilChannel.Connect(urls[0]);
        using var http = Direct.Http();

        await secure.PutAsync("k", "v");

        Assert.Equal(urls, host.Urls);
        Assert.Equal("v", await plain.GetStringAsync("k"));
        Assert.NotNull((await http.GetFromJsonAsync<JsonObject>($"{urls[0]}/debug/vars"))?["raft.status"]?["lead"]);
    }

    [Fact]
    public async Task An_empty_store_has_a_size_and_a_hash_survives_a_compaction_at_its_revision()
    {
        await using var host = await VigilHost.StartForTestAsync();
        await using var client = VigilChannel.Connect(host.Urls[0]);
        Assert.NotEqual(0, (await client.GetStatusAsync()).DbSize);
        await client.PutAsync("k", "1");
        var revision = (await client.PutAsync("k", "2")).Header.Revision;
        var before = await client.HashKvAsync(revision);

        await client.CompactAsync(revision);

        Assert.Equal(before, await client.HashKvAsync(revision));
        Assert.Equal(revision, (await client.HashKvAsync(revision: 0)).CompactRevision);
    }

    [Theory]
    [InlineData(null)]
    [InlineData(4 << 20)]
    public void A_host_gets_a_connection_window_for_all_waiting_requests(int? streamWindow)
    {
        var services = new ServiceCollection().AddLogging().AddVigil(options => options.InMemory = true);
        services.Configure<KestrelServerOptions>(kestrel => kestrel.Limits.Http2.InitialStreamWindowSize =
            streamWindow ?? kestrel.Limits.Http2.InitialStreamWindowSize);
        using var provider = services.BuildServiceProvider();

        var http2 = provider.GetRequiredService<IOptions<KestrelServerOptions>>().Value.Limits.Http2;

        var memory = provider.GetRequiredService<MemoryAccount>();
        var waitingBytes = (long)memory.Requests.MaxWaiting * http2.InitialStreamWindowSize;
        Assert.Equal(streamWindow ?? memory.Plan.WindowBytes, http2.InitialStreamWindowSize);
        Assert.InRange(waitingBytes, 1, Math.Min(http2.InitialConnectionWindowSize / 2, memory.Plan.HeapBytes / 8));
    }
}
