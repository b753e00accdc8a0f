using Vigil.Server.Hosting;
using Vigil.Tests.Support;

namespace Vigil.Properties.Threads.Servers;

/// <summary>The classes that exist only inside a running server, under concurrent requests.</summary>
[Trait("Category", "Long")]
[Trait("Size", "Large")]
public sealed class HostTests
{
    private const int QuotaBytes = 2000;

    private static readonly Gen<string> Pages = Gen.Elements("/health", "/metrics", "/version");

    [Simulated(Executions = 150)]
    public Task A_server_handles_concurrent_requests() => Declare(() => new HostedCluster(1, ConfigureServer))
        .Operation(Pages, (server, path) => server.GetPageAsync(path).MustSucceedAsync())
        .Operation(server => server.WriteAsJsonAsync().MustSucceedAsync())
        .Operation(server => server.CheckHealthAsync().MustSucceedAsync())
        .Operation(server => server.BackUpAsync().MustSucceedAsync())
        .Operation(server => server.SyncEndpointsAsync().MustSucceedAsync())
        .CheckInvariantAsync(server => server.AssertEveryWriteIsStored());

    [Simulated(Executions = 100)]
    public Task A_cluster_handles_concurrent_requests() => Declare(() => new HostedCluster(2, ConfigureMember))
        .Operation(cluster => cluster.GetPageAsync("/metrics").MustSucceedAsync())
        .Operation(cluster => cluster.UpdateMemberAsync().MustSucceedAsync()).OnThread(1)
        .CheckInvariantAsync(cluster => cluster.AssertEveryWriteIsStored());

    [Simulated(Executions = 100)]
    public Task Writes_over_the_quota_raise_one_alarm() => Concurrently.Test(() => new HostedCluster(1, ConfigureQuota))
        .Operation(server => server.ExceedQuotaAsync(QuotaBytes).MustSucceedAsync())
        .WithMaxCalls(before: 0, perThread: 2, after: 0)
        .CheckInvariantAsync(server => server.Client.AlarmAsync(new(), default).Result.Alarms.Count == 1);

    private static void ConfigureQuota(VigilServerOptions options, int index, TemporaryFolder folder)
    {
        options.DataDir = Path.Combine(folder.Path, options.Name);
        options.Cluster.ListenPeerUrls = ["http://127.0.0.1:42380"];
        options.Limits = options.Limits with { QuotaBytes = QuotaBytes };
    }

    private static ConcurrentTest<HostedCluster> Declare(Func<HostedCluster> start) => Concurrently.Test(start)
        .Operation(cluster => cluster.WriteAndReadAsync().MustSucceedAsync())
        .Operation(cluster => cluster.WriteAndWatchAsync().MustSucceedAsync())
        .Operation(cluster => cluster.RenewAsync().MustSucceedAsync())
        .WithMaxCalls(before: 0, after: 0);

    private static void ConfigureServer(VigilServerOptions options, int index, TemporaryFolder folder)
    {
        using var authority = new TestAuthority(folder.Path, "authority");
        var (certificate, key) = authority.Issue("server");
        options.ListenClientUrls = ["https://127.0.0.1:42379"];
        options.Tls = new TlsOptions { CertFile = certificate, KeyFile = key };
        options.Observing.AuditLog = Path.Combine(folder.Path, "audit.log");
    }

    private static void ConfigureMember(VigilServerOptions options, int index, TemporaryFolder folder)
    {
        options.DataDir = Path.Combine(folder.Path, options.Name);
        options.Cluster.ListenPeerUrls = [PeerUrl(index)];
        options.Cluster.InitialCluster = $"m0={PeerUrl(0)},m1={PeerUrl(1)}";
        options.Cluster.PeerSecretFile = folder.Write($"secret{index}", "the secret of this test");
        options.Cluster.Tls = new TlsOptions { IsSelfSigned = true };
        options.Cluster.SnapshotAfterEntries = 3;

        static string PeerUrl(int index) => $"https://127.0.0.1:{42380 + index}";
    }
}
