using Vigil.Core;
using Vigil.Server.Hosting;
using Xunit;

namespace Vigil.Tests.Impl.Cli;

/// <summary>
/// The etcd configurations of common deployment tools are accepted unmodified, with warnings about ignored settings.
/// </summary>
public sealed class DeploymentTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("vigil-flags").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    /// <summary>The static pod manifest of kubeadm, for etcd 3.5 and 3.6.</summary>
    [Theory]
    [InlineData("--experimental-initial-corrupt-check=true --experimental-watch-progress-notify-interval=5s")]
    [InlineData("--feature-gates=InitialCorruptCheck=true --watch-progress-notify-interval=5s")]
    public void The_etcd_flags_of_kubeadm_are_accepted(string ofVersion)
    {
        const string pki = "/etc/kubernetes/pki/etcd";
        var (options, warnings) = ServeReading.Of(
            "--advertise-client-urls=https://192.168.0.2:2379 --client-cert-auth=true --data-dir=/var/lib/etcd"
            + $" --cert-file={pki}/server.crt --key-file={pki}/server.key --trusted-ca-file={pki}/ca.crt"
            + " --initial-advertise-peer-urls=https://192.168.0.2:2380 --initial-cluster=one=https://192.168.0.2:2380"
            + " --listen-client-urls=https://127.0.0.1:2379,https://192.168.0.2:2379"
            + " --listen-metrics-urls=http://127.0.0.1:2381 --listen-peer-urls=https://192.168.0.2:2380 --name=one"
            + $" --peer-cert-file={pki}/peer.crt --peer-client-cert-auth=true --peer-key-file={pki}/peer.key"
            + $" --peer-trusted-ca-file={pki}/ca.crt --snapshot-count=10000 {ofVersion}");
        Assert.Empty(warnings);
        Assert.Equal(Path.GetFullPath("/var/lib/etcd"), options.DataDir);
        Assert.Equal(["https://127.0.0.1:2379", "https://192.168.0.2:2379"], options.ListenClientUrls);
        Assert.Equal((10_000, 16 << 20), (options.Cluster.SnapshotAfterEntries, options.Cluster.SnapshotAfterBytes));
        Assert.True(options.Tls is { ClientCertAuth: true });
        Assert.Equal(Path.GetFullPath($"{pki}/server.crt"), options.Tls.CertFile);
        Assert.True(options.Cluster.Tls is { ClientCertAuth: true, ChecksAddress: true });
        Assert.Equal(TimeSpan.FromSeconds(5), options.Limits.ProgressInterval);
    }

    /// <summary>Debian's unit sets two variables; its defaults file sets others.</summary>
    [Fact]
    public void The_etcd_settings_of_Debian_are_accepted()
    {
        var (options, warnings) = ServeReading.Of(
            "", "ETCD_NAME=host\nETCD_DATA_DIR=/var/lib/etcd/default\nETCD_UNSUPPORTED_ARCH=arm\nDAEMON_ARGS=");
        Assert.Equal(("host", Path.GetFullPath("/var/lib/etcd/default")), (options.Name, options.DataDir));
        Assert.Equal(["ETCD_UNSUPPORTED_ARCH: ignored, since there is no such flag"], warnings);
    }

    /// <summary>Kubespray's environment file, with Python's spelling of booleans.</summary>
    [Fact]
    public void The_etcd_settings_of_Kubespray_are_accepted()
    {
        var (options, warnings) = ServeReading.Of("", """
            ETCD_DATA_DIR=/var/lib/etcd
            ETCD_ADVERTISE_CLIENT_URLS=https://10.0.0.1:2379
            ETCD_INITIAL_ADVERTISE_PEER_URLS=https://10.0.0.1:2380
            ETCD_INITIAL_CLUSTER_STATE=existing
            ETCD_METRICS=basic
            ETCD_LISTEN_CLIENT_URLS=https://10.0.0.1:2379,https://127.0.0.1:2379
            ETCD_ELECTION_TIMEOUT=5000
            ETCD_HEARTBEAT_INTERVAL=250
            ETCD_INITIAL_CLUSTER_TOKEN=k8s_etcd
            ETCD_LISTEN_PEER_URLS=https://10.0.0.1:2380
            ETCD_NAME=etcd1
            ETCD_PROXY=off
            ETCD_INITIAL_CLUSTER=etcd1=https://10.0.0.1:2380,etcd2=https://10.0.0.2:2380
            ETCD_AUTO_COMPACTION_RETENTION=8
            ETCD_SNAPSHOT_COUNT=100000
            ETCD_QUOTA_BACKEND_BYTES=2147483648
            ETCD_MAX_REQUEST_BYTES=1572864
            ETCD_LOG_LEVEL=info
            ETCD_MAX_SNAPSHOTS=5
            ETCD_MAX_WALS=5
            ETCD_ENABLE_V2=true
            ETCD_PEER_CLIENT_CERT_AUTH=True
            ETCD_CLIENT_CERT_AUTH=false
            ETCD_CIPHER_SUITES=
            """);
        const string kept = "files are kept as long as a restart or a member that is behind needs them";
        Assert.Equal(
            [
                "--enable-v2 (ETCD_ENABLE_V2): the etcd v2 API is not supported",
                $"--max-snapshots (ETCD_MAX_SNAPSHOTS): {kept}",
                $"--max-wals (ETCD_MAX_WALS): {kept}",
            ],
            warnings);
        Assert.Equal(TimeSpan.FromMilliseconds(250), options.Cluster.HeartbeatInterval);
        Assert.Equal(InitialClusterState.Existing, options.Cluster.InitialClusterState);
        Assert.IsType<PeriodicCompaction>(options.AutoCompaction);
        Assert.True(options.Cluster.Tls is { ClientCertAuth: true });
        Assert.True(options.Tls is { ClientCertAuth: false, CipherSuites: [] });
    }

    /// <summary>Bitnami's image, without the JWT auth token of its chart.</summary>
    [Fact]
    public void The_etcd_settings_of_Bitnami_are_accepted()
    {
        var (options, warnings) = ServeReading.Of("--log-level info", """
            ETCD_DATA_DIR=/bitnami/etcd/data
            ETCD_NAME=etcd-0
            ETCD_INITIAL_ADVERTISE_PEER_URLS=http://etcd-0.etcd-headless:2380
            ETCD_LISTEN_PEER_URLS=http://0.0.0.0:2380
            ETCD_ADVERTISE_CLIENT_URLS=http://etcd-0.etcd-headless:2379
            ETCD_LISTEN_CLIENT_URLS=http://0.0.0.0:2379
            ETCD_AUTO_COMPACTION_MODE=revision
            ETCD_AUTO_COMPACTION_RETENTION=1000
            ETCD_INITIAL_CLUSTER_STATE=new
            ETCD_AUTH_TOKEN=simple
            ETCD_ON_K8S=yes
            ETCD_ROOT_PASSWORD=secret
            ALLOW_NONE_AUTHENTICATION=yes
            """);
        Assert.Equal(["ETCD_ON_K8S, ETCD_ROOT_PASSWORD: ignored, since there is no such flag"], warnings);
        Assert.Equal(["http://etcd-0.etcd-headless:2379"], options.AdvertiseClientUrls);
        Assert.IsType<RevisionCompaction>(options.AutoCompaction);
    }

    /// <summary>k3s and RKE2 write a configuration file, with durations in nanoseconds.</summary>
    [Fact]
    public void The_etcd_configuration_file_of_k3s_is_accepted()
    {
        var file = Path.Combine(_folder, "config");
        File.WriteAllText(file, """
            advertise-client-urls: https://10.0.0.1:2379
            client-transport-security:
              cert-file: /var/lib/rancher/server-client.crt
              client-cert-auth: true
              key-file: /var/lib/rancher/server-client.key
              trusted-ca-file: /var/lib/rancher/server-ca.crt
            data-dir: /var/lib/rancher/etcd
            election-timeout: 5000
            experimental-initial-corrupt-check: true
            experimental-watch-progress-notify-interval: 5000000000
            heartbeat-interval: 500
            initial-advertise-peer-urls: https://10.0.0.1:2380
            initial-cluster: one=https://10.0.0.1:2380
            initial-cluster-state: new
            listen-client-http-urls: https://127.0.0.1:2382
            listen-client-urls: https://127.0.0.1:2379,https://10.0.0.1:2379
            listen-metrics-urls: http://127.0.0.1:2381
            listen-peer-urls: https://127.0.0.1:2380,https://10.0.0.1:2380
            log-outputs:
            - stderr
            logger: zap
            name: one
            peer-transport-security:
              cert-file: /var/lib/rancher/peer.crt
              client-cert-auth: true
              key-file: /var/lib/rancher/peer.key
              trusted-ca-file: /var/lib/rancher/peer-ca.crt
            snapshot-count: 10000
            """);
        var (options, warnings) = ServeReading.Of($"--config-file={file}");
        Assert.Empty(warnings);
        Assert.Equal(TimeSpan.FromSeconds(5), options.Limits.ProgressInterval);
        Assert.Equal(["https://127.0.0.1:2382"], options.Http.ListenClientHttpUrls);
        Assert.True(options.Tls is { ClientCertAuth: true });
        Assert.Equal(Path.GetFullPath("/var/lib/rancher/server-client.crt"), options.Tls.CertFile);
        Assert.True(options.Cluster.Tls is { ClientCertAuth: true });
        Assert.Equal(Path.GetFullPath("/var/lib/rancher/peer.crt"), options.Cluster.Tls.CertFile);
        Assert.Equal(10_000, options.Cluster.SnapshotAfterEntries);
    }
}
