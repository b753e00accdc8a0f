using System.CommandLine;

namespace Vigil.Cli.Serve;

/// <summary>The groups of <c>serve</c>'s flags in its help, with those that most members need first.</summary>
internal static class ServeHelp
{
    private static readonly (string Title, string Names)[] Groups =
    [
        ("Member", "name data-dir in-memory listen-client-urls advertise-client-urls quota-backend-bytes"
            + " memory-budget auto-compaction-retention log-level config-file version"),
        ("Cluster", "listen-peer-urls initial-advertise-peer-urls initial-cluster initial-cluster-state"
            + " initial-cluster-token peer-secret-file heartbeat-interval election-timeout corrupt-check-time"
            + " strict-reconfig-check max-learners force-new-cluster peer-allow-unauthenticated"),
        ("Storage", "auto-compaction-mode snapshot-count snapshot-bytes snapshot-catchup-entries snapshot-etcd-format"),
        ("Logging", "log-format audit-log audit-log-max-bytes audit-log-max-files warning-apply-duration"
            + " warning-unary-request-duration"),
        ("Security", "cert-file key-file trusted-ca-file client-cert-auth client-crl-file client-cert-allowed-hostname"
            + " client-cert-allowed-cn auto-tls peer-cert-file peer-key-file peer-trusted-ca-file peer-client-cert-auth"
            + " peer-crl-file peer-cert-allowed-hostname peer-cert-allowed-cn peer-auto-tls"
            + " peer-skip-client-san-verification self-signed-cert-validity tls-min-version tls-max-version"
            + " cipher-suites auth-token auth-token-ttl bcrypt-cost"),
        ("Metrics and tracing", "listen-metrics-urls metrics enable-distributed-tracing distributed-tracing-address"
            + " distributed-tracing-service-name distributed-tracing-instance-id distributed-tracing-sampling-rate"),
        ("HTTP", "listen-client-http-urls enable-grpc-gateway enable-ui cors host-whitelist etcd-version"),
        ("Limits", "max-request-bytes max-txn-ops max-concurrent-streams watch-buffers-bytes"
            + " watch-progress-notify-interval grpc-keepalive-min-time grpc-keepalive-interval"
            + " grpc-keepalive-timeout"),
    ];

    /// <summary>The flags that protect a member, and therefore must not be ignored.</summary>
    public static IEnumerable<string> Protecting =>
        $"{Array.Find(Groups, static group => group.Title == "Security").Names} peer-secret-file audit-log"
            .Split(' ').Select(static name => $"--{name}");

    /// <summary>Groups the flags in the help of <c>serve</c>.</summary>
    public static void AddTo(Command command)
    {
        foreach (var (title, names) in Groups)
        {
            HelpPage.Group(command, title, [.. names.Split(' ').Select(name => $"--{name}")]);
        }
    }
}
