using System.Net.Security;
using System.Text;
using System.Text.Json.Nodes;
using Grpc.Health.V1;
using Grpc.Net.Client;
using Vigil.Client;
using Vigil.Client.Hosting;
using Vigil.Server.Hosting;
using Vigil.Tests.Support;

namespace Vigil.Properties.Threads.Servers;

/// <summary>Real hosts on the simulated loopback network, and a client that uses them in turn.</summary>
/// <remarks>Each operation asserts its own guarantee, because a sequential run would need another cluster.</remarks>
internal sealed class HostedCluster : IAsyncDisposable
{
    private static readonly RemoteCertificateValidationCallback IsTestServer =
        static (_, certificate, _, _) => certificate?.Subject == "CN=server";

    private readonly TemporaryFolder _folder = new();
    private readonly HttpClient _http = Direct.Http(IsTestServer);
    private readonly VigilHost[] _hosts;
    private readonly GrpcChannel _channel;
    private int _keys;

    /// <param name="members">The number of members.</param>
    /// <param name="configure">Sets the options of a member; gets its index and a folder.</param>
    public HostedCluster(int members, Action<VigilServerOptions, int, TemporaryFolder> configure)
    {
        _hosts = Task.WhenAll(Enumerable.Range(0, members).Select(StartAsync)).Result;
        var hasTls = Url.StartsWith("https", StringComparison.Ordinal);
        Client = VigilChannel.Connect(
            [.. _hosts.Select(static host => host.Urls[0])],
            new VigilClientOptions { RoundRobin = true, AttemptsMax = 20, RequestTimeout = TimeSpan.FromMinutes(1) },
            new VigilChannelOptions { Tls = hasTls ? new VigilTlsOptions { SkipVerification = true } : null });
        _channel = Direct.Channel(Url, IsTestServer);
        Assert.Equal(3600L, Client.GrantAsync(1).Result);

        Task<VigilHost> StartAsync(int index)
        {
            var options = new VigilServerOptions { Name = $"m{index}", ListenClientUrls = ["http://127.0.0.1:0"] };
            configure(options, index, _folder);
            return VigilHost.StartAsync(options with { InMemory = options.DataDir is null }, default);
        }
    }

    public VigilClient Client { get; }

    private string Url => _hosts[0].Urls[0];

    /// <summary>Each write has a key and a revision of its own.</summary>
    public void AssertEveryWriteIsStored()
    {
        var range = Client.GetAsync(KeySelector.All, default).Result;
        Assert.Equal((_keys, _keys + 1L), (range.Kvs.Count, range.Header.Revision));
    }

    public async Task WriteAndReadAsync()
    {
        var key = NewKey();
        var put = await Client.PutAsync(key, "x", default);
        var range = await Client.GetAsync(KeySelector.Exactly(key), default);
        Assert.Equal(put.Header.Revision, Assert.Single(range.Kvs).ModRevision);
    }

    public async Task WriteAndWatchAsync()
    {
        var key = NewKey();
        var options = ClientWatchOptions.For(KeySelector.Exactly(key)) with { StartRevision = 1 };
        var first = Client.WatchAsync(options, default).FirstAsync().AsTask();
        var put = await Client.PutAsync(key, "x", default);
        Assert.Equal(put.Header.Revision, Assert.Single((await first).Events).Kv.ModRevision);
    }

    public async Task WriteAsJsonAsync()
    {
        var request = new JsonObject { ["key"] = Convert.ToBase64String(Encoding.UTF8.GetBytes(NewKey())) };
        using var body = new StringContent(request.ToJsonString());
        using var response = await _http.PostAsync(new Uri($"{Url}/v3/kv/put"), body);
        Assert.Contains("revision", await response.Content.ReadAsStringAsync(), StringComparison.Ordinal);
    }

    public async Task GetPageAsync(string path)
    {
        using var response = await _http.GetAsync(new Uri(Url + path));
        Assert.True(response.IsSuccessStatusCode, await response.Content.ReadAsStringAsync());
    }

    public async Task CheckHealthAsync()
    {
        var health = await new Health.HealthClient(_channel).CheckAsync(new HealthCheckRequest());
        Assert.Equal(HealthCheckResponse.Types.ServingStatus.Serving, health.Status);
    }

    public async Task ExceedQuotaAsync(int bytes) => Assert.Equal(
        Api.EtcdErrors.NoSpace.Message,
        await Client.PutAsync("large", new string('x', bytes), default).ReadAsync(static _ => "stored"));

    public async Task RenewAsync() => Assert.Equal(3600L, await Client.RenewAsync(1));

    public async Task BackUpAsync() => Assert.NotEmpty(await Client.SnapshotAsync(default).ToListAsync());

    public async Task SyncEndpointsAsync() => Assert.NotEmpty(await Client.SyncEndpointsAsync(default));

    public async Task UpdateMemberAsync()
    {
        var member = (await Client.ListMembersAsync(default)).Members[0];
        var updated = await Client.UpdateMemberAsync(member.ID, member.PeerURLs, default);
        Assert.Equal(_hosts.Length, updated.Members.Count);
    }

    public async ValueTask DisposeAsync()
    {
        await Client.DisposeAsync();
        _channel.Dispose();
        _http.Dispose();
        await Task.WhenAll(_hosts.Select(static host => host.DisposeAsync().AsTask()));
        _folder.Dispose();
    }

    private string NewKey() => $"k{Interlocked.Increment(ref _keys)}";
}
