using System.Diagnostics.Metrics;
using System.Text.RegularExpressions;
using Microsoft.Extensions.DependencyInjection;
using Vigil.Client;
using Vigil.Client.Hosting;
using Vigil.Server;
using Vigil.Server.Hosting;
using Vigil.Server.Hosting.Observing;
using Vigil.Sim.Audit;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Impl.Server;

/// <summary>The <c>/metrics</c> page, which etcd's alerts and dashboards must be able to read.</summary>
[Trait("Category", "Slow")]
public sealed partial class MetricsTests : IAsyncLifetime
{
    /// <summary>Files with expressions over metrics.</summary>
    private static readonly string[] Readers = ["deploy/prometheus/alerts.yaml", ".ci/metrics"];

    private readonly CancellationTokenSource _timeout = new(Hang.Timeout);
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("vigil-metrics-");
    private readonly HttpClient _http = Direct.Http();
    private readonly List<VigilHost> _hosts = [];

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        foreach (var host in _hosts)
        {
            await host.DisposeAsync();
        }

        _http.Dispose();
        _timeout.Dispose();
        _folder.Delete(recursive: true);
    }

    /// <summary>
    /// Metrics and docs/server/monitoring.md list each other completely, and alerts and dashboard use only metrics that
    /// exist.
    /// </summary>
    [Fact]
    [Trait("Category", "Linux")]
    public async Task Docs_alerts_and_dashboard_agree_with_the_metrics_page()
    {
        var rows = File.ReadLines(Path.Combine(Repository.Root, "docs/server/monitoring.md"))
            .Where(line => line.StartsWith("| `", StringComparison.Ordinal))
            .Select(line => line.Split('|', StringSplitOptions.TrimEntries))
            .Where(cells => cells[2] is "counter" or "gauge" or "histogram")
            .Select(cells => $"{cells[1].Trim('`')} {cells[2]}").ToList();
        await StartTwoAsync();
        await using (var client = VigilChannel.Connect(_hosts[1].Urls[0]))
        {
            await client.PutAsync("greeting", "hello", _timeout.Token);
            var watch = ClientWatchOptions.For("greeting") with { StartRevision = 1, ProgressNotify = true };

            // The event, and two notifications: the first is measured by then.
            Assert.Equal(3, await client.WatchAsync(watch, _timeout.Token).Take(3).CountAsync(_timeout.Token));
        }

        // Wait until the other member has answered a probe: then all metrics are present.
        var seen = await ReadAsync(
            _hosts[1], page => page.Families.ContainsKey("etcd_network_peer_round_trip_time_seconds"));
        Assert.Equal(
            rows.Order(StringComparer.Ordinal),
            seen.Families.Select(family => $"{family.Key} {family.Value.Type}").Order(StringComparer.Ordinal));
        var read = Readers
            .SelectMany(file => Name().Matches(File.ReadAllText(Path.Combine(Repository.Root, file))))
            .Select(name => name.Value).Distinct().ToList();
        Assert.InRange(read.Count, 20, seen.Families.Count);
        Assert.All(read, name => Assert.Contains(name, seen.Families.Keys));
    }

    /// <summary>A metric in an expression is followed by a label, a range or an operator.</summary>
    [GeneratedRegex(@"\b(etcd|grpc_server|process)_[a-z_]+?(?=(_bucket)?(\{|\[| [>/]|\)))")]
    private static partial Regex Name();

    [Fact]
    [Trait("Category", "Tools")]
    public async Task Metric_types_labels_and_buckets_are_the_same_as_in_etcd()
    {
        await using var etcd = await Fleet.StartAsync(
            new FleetOptions(ServerProgram.Etcd(Tool.PathOf(Tool.Etcd)), Members: 1, _folder.FullName));
        await StartTwoAsync();
        var its = (await ReadAsync(etcd.Urls[0])).Families;
        var ours = (await ReadAsync(_hosts[1].Urls[0])).Families;
        var both = its.Keys.Intersect(ours.Keys).ToList();
        Assert.InRange(both.Count, 40, its.Count);
        Assert.Equal(both.Select(name => its[name].Shape), both.Select(name => ours[name].Shape));
    }

    [Fact]
    public async Task Calls_are_counted_by_status_code()
    {
        var host = await StartAsync(new VigilServerOptions());
        await using (var client = VigilChannel.Connect(host.Urls[0]))
        {
            await client.PutAsync("greeting", "hello", _timeout.Token);
            await client.PutAsync("greeting", "again", _timeout.Token);
            await Assert.ThrowsAsync<Grpc.Core.RpcException>(() => client.PutAsync("", "hello", _timeout.Token));
        }

        foreach (var body in new[] { "{\"key\":\"YQ==\"}", "{}" })
        {
            using var json = new StringContent(body);
            using var answer = await _http.PostAsync(new Uri($"{host.Urls[0]}/v3/kv/put"), json, _timeout.Token);
        }

        // A client's cancellation is not a server error.
        using (var channel = Direct.Channel(host.Urls[0]))
        using (var watch = new Api.Watch.WatchClient(channel).Watch(cancellationToken: _timeout.Token))
        {
            await watch.RequestStream.WriteAsync(
                new Api.WatchRequest { CreateRequest = new Api.WatchCreateRequest() }, _timeout.Token);
            Assert.True(await watch.ResponseStream.MoveNext(_timeout.Token));
        }

        var page = await ReadAsync(host, page => page.Sum("grpc_server_handled_total", "etcdserverpb.Watch") > 0);
        Assert.Equal(1, page.Sum("grpc_server_handled_total", "etcdserverpb.Watch", "Canceled"));
        Assert.Equal(5, page.Sum("grpc_server_started_total", "etcdserverpb.KV", "Put", "unary"));
        Assert.Equal(3, page.Sum("grpc_server_handled_total", "etcdserverpb.KV", "Put", "OK"));
        Assert.Equal(2, page.Sum("grpc_server_handled_total", "etcdserverpb.KV", "Put", "InvalidArgument"));
        Assert.Equal(0, page.Sum("grpc_server_handled_total", "etcdserverpb.KV", "Put", "Internal"));
        Assert.Equal(3, page.Sum("etcd_mvcc_put_total"));
        Assert.DoesNotContain("grpc_server_handling_seconds", page.Families.Keys);
    }

    /// <summary>As when the process has no file descriptors left to count its own.</summary>
    [Fact]
    public async Task A_failing_gauge_does_not_hide_other_metrics()
    {
        using var log = new LogLines();
        await using var services = new ServiceCollection().AddLogging(log.AllTo)
            .AddVigil(options => options.InMemory = true).BuildServiceProvider();
        var page = services.GetRequiredService<MetricsPage>();
        var meter = Instruments.Of(services.GetRequiredService<IMeterFactory>());
        meter.CreateObservableGauge("first", static long () => throw new IOException("Too many open files"));
        meter.CreateObservableGauge("second", static () => 2L);
        for (var i = 0; i < 2; i++)
        {
            Assert.Equal(2, new Scrape(await page.ReadAsync(_timeout.Token)).Sum("second"));
        }

        Assert.Single(log.Lines, line => line.Contains("metrics can't be read", StringComparison.Ordinal));
    }

    /// <summary>Otherwise an alert on the alarm would stay until the other members are restarted.</summary>
    [Fact]
    public async Task The_alarm_metric_returns_to_zero_after_its_member_was_removed()
    {
        const string Metric = "etcd_debugging_server_alarms";
        var host = await StartAsync(new VigilServerOptions
        {
            DataDir = _folder.FullName,
            Cluster = new ClusterOptions { ListenPeerUrls = [$"http://127.0.0.1:{Ports.Next()}"] },
        });
        using var channel = Direct.Channel(host.Urls[0]);
        var members = new Api.Cluster.ClusterClient(channel);
        var learner = await members.MemberAddAsync(
            new Api.MemberAddRequest { PeerURLs = { $"http://127.0.0.1:{Ports.Next()}" }, IsLearner = true });
        var alarm = new Api.AlarmRequest
        {
            Action = Api.AlarmRequest.Types.AlarmAction.Activate,
            Alarm = Api.AlarmType.Nospace,
            MemberID = learner.Member.ID,
        };
        var maintenance = new Api.Maintenance.MaintenanceClient(channel);
        await maintenance.AlarmAsync(alarm);
        Assert.Equal(1, (await ReadAsync(host.Urls[0])).Sum(Metric));
        await members.MemberRemoveAsync(new Api.MemberRemoveRequest { ID = alarm.MemberID });
        alarm.Action = Api.AlarmRequest.Types.AlarmAction.Deactivate;
        await maintenance.AlarmAsync(alarm);
        Assert.Equal(0, (await ReadAsync(host.Urls[0])).Sum(Metric));
    }

    /// <summary>Two hosts in one process are two members, each with metrics of its own.</summary>
    [Fact]
    public async Task Each_host_in_a_process_has_its_own_metrics()
    {
        var (one, other) = (await StartAsync(new VigilServerOptions()), await StartAsync(new VigilServerOptions()));
        await using (var client = VigilChannel.Connect(one.Urls[0]))
        {
            await client.PutAsync("greeting", "hello", _timeout.Token);
        }

        Assert.Equal(1, (await ReadAsync(one.Urls[0])).Sum("grpc_server_started_total"));
        Assert.Equal(0, (await ReadAsync(other.Urls[0])).Sum("grpc_server_started_total"));
    }

    private async Task StartTwoAsync()
    {
        var peers = new[] { $"http://127.0.0.1:{Ports.Next()}", $"http://127.0.0.1:{Ports.Next()}" };
        for (var i = 0; i < peers.Length; i++)
        {
            await StartAsync(new VigilServerOptions
            {
                Name = $"m{i}",
                DataDir = Path.Combine(_folder.FullName, $"m{i}"),
                Cluster = new ClusterOptions
                {
                    ListenPeerUrls = [peers[i]],
                    InitialCluster = $"m0={peers[0]},m1={peers[1]}",
                },
                Observing = new ObservingOptions { HasCallDurations = true },
                Limits = new ServerLimits { ProgressInterval = TimeSpan.FromMilliseconds(50) },
            });
        }
    }

    private async Task<VigilHost> StartAsync(VigilServerOptions options)
    {
        var host = await VigilHost.StartAsync(
            options with { InMemory = options.DataDir is null, ListenClientUrls = ["http://127.0.0.1:0"] },
            _timeout.Token);
        _hosts.Add(host);
        return host;
    }

    private async Task<Scrape> ReadAsync(string url) =>
        new(await _http.GetStringAsync(new Uri($"{url}/metrics"), _timeout.Token));

    private async Task<Scrape> ReadAsync(VigilHost host, Func<Scrape, bool> isThere)
    {
        while (true)
        {
            if (await ReadAsync(host.Urls[0]) is var page && isThere(page))
            {
                return page;
            }
        }
    }
}
