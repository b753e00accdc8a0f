using System.Net;
using Vigil.Api;
using Vigil.Client.Hosting;
using Vigil.Server.Hosting;
using Vigil.Sim.Audit;
using Vigil.Tests.Impl.Server.Tls;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Impl.Server;

/// <summary>The health, readiness, version and metrics pages.</summary>
[Trait("Category", "Slow")]
public sealed class PagesTests : IAsyncLifetime
{
    private const string AllReady =
        "[+]data_corruption ok\n[+]serializable_read ok\n[+]linearizable_read ok\n[+]non_learner ok\nok\n";

    private readonly CancellationTokenSource _timeout = new(Hang.Timeout);
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("vigil-pages-");
    private readonly HttpClient _http = Direct.Http();
    private VigilHost? _host;

    private string Url => _host?.Urls[0] ?? throw new InvalidOperationException("The server has not started.");

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        if (_host is not null)
        {
            await _host.DisposeAsync();
        }

        _http.Dispose();
        _timeout.Dispose();
        _folder.Delete(recursive: true);
    }

    [Theory]
    [InlineData(true, HttpStatusCode.OK)]
    [InlineData(false, HttpStatusCode.NotFound)]
    public async Task Pages_are_served_without_the_JSON_gateway(bool isServed, HttpStatusCode answer)
    {
        await StartAsync(new VigilServerOptions { Http = new HttpOptions { HasJsonGateway = isServed } });
        using var request = new StringContent("{\"key\":\"YQ==\"}");
        using var range = await _http.PostAsync(new Uri($"{Url}/v3/kv/range"), request, _timeout.Token);
        Assert.Equal(answer, range.StatusCode);
        Assert.Equal((HttpStatusCode.OK, "ok\n"), await GetAsync("/livez"));
    }

    [Theory]
    [InlineData("/livez", "ok\n")]
    [InlineData("/livez?verbose", "[+]serializable_read ok\nok\n")]
    [InlineData("/readyz", "ok\n")]
    [InlineData("/readyz?verbose", AllReady)]
    [InlineData("/readyz?verbose&exclude=data_corruption&exclude=linearizable_read&exclude=other",
        "[+]serializable_read ok\n[+]non_learner ok\nok\n")]
    [InlineData("/readyz/data_corruption", "ok\n")]
    [InlineData("/readyz/linearizable_read?verbose", "[+]linearizable_read ok\nok\n")]
    [InlineData("/health", "{\"health\":\"true\",\"reason\":\"\"}")]
    [InlineData("/health?serializable=true", "{\"health\":\"true\",\"reason\":\"\"}")]
    [InlineData("/version", "{\"etcdserver\":\"3.6.1\",\"etcdcluster\":\"3.6.0\",\"storage\":\"3.6.0\"}")]
    public async Task A_healthy_member_reports_ok(string page, string body)
    {
        await StartAsync(new VigilServerOptions { EtcdVersion = "3.6.1" });
        Assert.Equal((HttpStatusCode.OK, body), await GetAsync(page));
        using var head = await _http.SendAsync(new HttpRequestMessage(HttpMethod.Head, Url + page), _timeout.Token);
        Assert.Equal((HttpStatusCode.OK, body.Length), (head.StatusCode, (int?)head.Content.Headers.ContentLength));
        using var post = await _http.PostAsync(new Uri(Url + page), content: null, _timeout.Token);
        Assert.Equal(HttpStatusCode.MethodNotAllowed, post.StatusCode);
    }

    [Theory]
    [InlineData("/")]
    [InlineData("/readyz/")]
    [InlineData("/readyz/other")]
    [InlineData("/livez/data_corruption")]
    [InlineData("/healthy")]
    public async Task Unknown_pages_are_not_found(string page)
    {
        await StartAsync(new VigilServerOptions());
        Assert.Equal(HttpStatusCode.NotFound, (await GetAsync(page)).Status);
    }

    [Theory]
    [InlineData(AlarmType.Corrupt, "/health", "{\"health\":\"false\",\"reason\":\"ALARM CORRUPT\"}")]
    [InlineData(AlarmType.Corrupt, "/health?exclude=NOSPACE", "{\"health\":\"false\",\"reason\":\"ALARM CORRUPT\"}")]
    [InlineData(AlarmType.Corrupt, "/health?exclude=NOSPACE&exclude=CORRUPT", null)]
    [InlineData(AlarmType.Corrupt, "/readyz/data_corruption", "[-]data_corruption failed: alarm activated: CORRUPT\n")]
    [InlineData(AlarmType.Corrupt, "/readyz?exclude=data_corruption", null)]
    [InlineData(AlarmType.Corrupt, "/livez", null)]
    [InlineData(AlarmType.Nospace, "/health", "{\"health\":\"false\",\"reason\":\"ALARM NOSPACE\"}")]
    [InlineData(AlarmType.Nospace, "/readyz", null)]
    public async Task An_alarm_fails_the_checks_that_cover_it(AlarmType alarm, string page, string? reason)
    {
        await StartAsync(new VigilServerOptions());
        using var channel = Direct.Channel(Url);
        var maintenance = new Maintenance.MaintenanceClient(channel);
        await maintenance.AlarmAsync(
            new AlarmRequest { Action = AlarmRequest.Types.AlarmAction.Activate, Alarm = alarm, MemberID = 1 },
            cancellationToken: _timeout.Token);
        var (status, body) = await GetAsync(page);
        Assert.Equal(reason is null ? HttpStatusCode.OK : HttpStatusCode.ServiceUnavailable, status);
        Assert.Equal(reason ?? body, body);
    }

    /// <summary>One of two initial members: alive, but not ready.</summary>
    [Fact]
    public async Task A_member_without_a_majority_is_not_ready()
    {
        var peer = $"http://127.0.0.1:{Ports.Next()}";
        await StartAsync(new VigilServerOptions
        {
            DataDir = Path.Combine(_folder.FullName, "data"),
            Cluster = new ClusterOptions
            {
                ListenPeerUrls = [peer],
                InitialCluster = $"default={peer},other=http://127.0.0.1:{Ports.Next()}",
            },
        });
        Assert.Equal(HttpStatusCode.OK, (await GetAsync("/livez")).Status);
        Assert.Equal(
            (HttpStatusCode.ServiceUnavailable, "{\"health\":\"false\",\"reason\":\"RAFT NO LEADER\"}"),
            await GetAsync("/health"));
        Assert.Equal(HttpStatusCode.OK, (await GetAsync("/health?serializable=true")).Status);
        var (status, body) = await GetAsync("/readyz");
        Assert.Equal(HttpStatusCode.ServiceUnavailable, status);
        Assert.Matches(
            @"^\[\+\]data_corruption ok\n\[\+\]serializable_read ok\n\[-\]linearizable_read failed: .+\n", body);
    }

    [Fact]
    public async Task A_metrics_URL_serves_metrics_and_health_but_no_calls()
    {
        var metrics = $"http://127.0.0.1:{Ports.Next()}";
        await StartAsync(new VigilServerOptions { Http = new HttpOptions { ListenMetricsUrls = [metrics] } });
        Assert.StartsWith(
            "# HELP etcd_", await _http.GetStringAsync(new Uri($"{metrics}/metrics"), _timeout.Token),
            StringComparison.Ordinal);
        Assert.Equal(AllReady, await _http.GetStringAsync(new Uri($"{metrics}/readyz?verbose"), _timeout.Token));
        using var call = await _http.PostAsync(
            new Uri($"{metrics}/etcdserverpb.KV/Range"), new ByteArrayContent([]), _timeout.Token);
        Assert.Equal(HttpStatusCode.NotFound, call.StatusCode);
        Assert.Equal(HttpStatusCode.OK, (await GetAsync("/metrics")).Status);
    }

    [Fact]
    public async Task Pages_move_to_the_client_HTTP_URL_if_one_is_set()
    {
        var http = $"http://127.0.0.1:{Ports.Next()}";
        await StartAsync(new VigilServerOptions { Http = new HttpOptions { ListenClientHttpUrls = [http] } });
        Assert.Equal("ok\n", await _http.GetStringAsync(new Uri($"{http}/readyz"), _timeout.Token));
        Assert.Equal(HttpStatusCode.NotFound, (await GetAsync("/readyz")).Status);
        await using var client = VigilChannel.Connect(Url);
        await client.PutAsync("greeting", "hello", _timeout.Token);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_host_name_outside_the_whitelist_is_refused(bool hasOwnPlace)
    {
        var http = $"http://127.0.0.1:{Ports.Next()}";
        await StartAsync(new VigilServerOptions
        {
            Http = new HttpOptions
            {
                HostWhitelist = ["good.example", "::1"],
                ListenClientHttpUrls = hasOwnPlace ? [http] : [],
            },
        });
        foreach (var (host, status) in new[]
        {
            ("good.example", HttpStatusCode.OK),
            ("GOOD.example:2379", HttpStatusCode.OK),
            ("[::1]:2379", HttpStatusCode.OK),
            ("127.0.0.1", HttpStatusCode.OK),
            ("other.example", HttpStatusCode.MisdirectedRequest),
        })
        {
            using var request = new HttpRequestMessage(HttpMethod.Get, $"{(hasOwnPlace ? http : Url)}/health");
            request.Headers.Host = host;
            request.Headers.Add("Origin", $"http://{host}");
            using var answer = await _http.SendAsync(request, _timeout.Token);
            Assert.Equal(status, answer.StatusCode);
        }
    }

    /// <summary>A crash leaves the socket's file behind.</summary>
    [Fact]
    public async Task Clients_can_connect_over_a_Unix_domain_socket()
    {
        var path = Path.Combine(_folder.FullName, "vigil.sock");
        for (var i = 0; i < 2; i++)
        {
            await using var host = await VigilHost.StartAsync(
                new VigilServerOptions { InMemory = true, ListenClientUrls = [$"unix://{path}"] }, _timeout.Token);
            await using var client = VigilChannel.Connect($"unix://{path}");
            await client.PutAsync("greeting", "hello", _timeout.Token);
            var refusal = await Assert.ThrowsAsync<ListenException>(() => VigilHost.StartAsync(
                new VigilServerOptions { InMemory = true, ListenClientUrls = [$"unix://{path}"] }, _timeout.Token));
            Assert.Contains("another server listens there, or the file", refusal.Message, StringComparison.Ordinal);
            await client.PutAsync("greeting", "hello", _timeout.Token);
            await host.DisposeAsync();
            using var left = new System.Net.Sockets.Socket(
                System.Net.Sockets.AddressFamily.Unix, System.Net.Sockets.SocketType.Stream, default);
            left.Bind(new System.Net.Sockets.UnixDomainSocketEndPoint(path + "x"));
            File.Move(path + "x", path, overwrite: true);
        }
    }

    /// <summary>Over TLS, clients negotiate HTTP/2 if they can, whatever they are going to request.</summary>
    [Theory]
    [InlineData("1.1")]
    [InlineData("2.0")]
    public async Task Pages_are_served_over_TLS_with_HTTP_1_1_and_HTTP_2(string version)
    {
        await using var server = new TlsServer();
        await server.StartAsync();
        using var http = Direct.Http(RawHttp2.AnyCertificate);
        http.DefaultRequestVersion = new Version(version);
        http.DefaultVersionPolicy = HttpVersionPolicy.RequestVersionExact;
        Assert.Equal(AllReady, await http.GetStringAsync(new Uri($"{server.Url}/readyz?verbose"), _timeout.Token));
    }

    private async Task StartAsync(VigilServerOptions options) => _host = await VigilHost.StartAsync(
        options with { InMemory = options.DataDir is null, ListenClientUrls = ["http://127.0.0.1:0"] },
        _timeout.Token);

    private async Task<(HttpStatusCode Status, string Body)> GetAsync(string page)
    {
        using var answer = await _http.GetAsync(new Uri(Url + page), _timeout.Token);
        return (answer.StatusCode, await answer.Content.ReadAsStringAsync(_timeout.Token));
    }
}
