namespace Vigil.Cli.Etcd;

/// <summary>
/// The flags of etcd 3.4 to 3.7 that are accepted without effect, so that existing command lines, systemd units and
/// Helm charts keep working. <c>docs/server/flags.md</c> has the same texts.
/// </summary>
internal static class EtcdFlags
{
    /// <summary>The explanation for flags that have no effect in etcd either, which are never suggested.</summary>
    public const string Nothing = "it does nothing in etcd either";

    private const string NoBackend = "there is no bbolt file: a write is acknowledged once it is in the WAL";
    private const string Compared = "members compare all their data at the interval of --corrupt-check-time";
    private const string NoDiscovery = "discovery is not supported, so this has no effect";
    private const string NoProxy = "there is no proxy mode, so this has no effect";
    private const string Discovery =
        "discovery is not supported, and each member would start a cluster of its own: list all members in"
        + " --initial-cluster";

    public static IReadOnlyList<EtcdFlag> All { get; } =
    [
        // Storage.
        Refused(
            "--wal-dir",
            "the WAL is always in --data-dir: omit this flag, and put --data-dir on the disk meant for the WAL"),
        Setting(
            "--max-snapshots --max-wals", "files are kept as long as a restart or a member that is behind needs them"),
        Setting("--backend-batch-interval --backend-batch-limit", NoBackend),
        Setting("--backend-bbolt-freelist-type --experimental-backend-bbolt-freelist-type", NoBackend),
        Setting(
            "--bootstrap-defrag-threshold-megabytes --experimental-bootstrap-defrag-threshold-megabytes",
            "space is reclaimed without defragmentation", "0"),
        Switch(
            "--experimental-stop-grpc-service-on-defrag StopGRPCServiceOnDefrag",
            "requests are served during a defragmentation"),
        Switch(
            "--experimental-txn-mode-write-with-shared-buffer TxnModeWriteWithSharedBuffer", NoBackend, "true false"),
        Switch("--memory-mlock --experimental-memory-mlock", "memory is not locked: turn off swapping"),
        Switch("--unsafe-no-fsync", "writes always use fsync"),
        Setting(
            "--compaction-batch-limit --experimental-compaction-batch-limit --compaction-sleep-interval"
            + " --experimental-compaction-sleep-interval",
            "compaction chooses its own batch sizes and pauses"),

        // The cluster.
        Refused("--discovery --discovery-srv --discovery-srv-name --discovery-endpoints --discovery-token", Discovery),
        Setting(
            "--discovery-fallback --discovery-proxy --discovery-dial-timeout --discovery-request-timeout"
            + " --discovery-keepalive-time --discovery-keepalive-timeout --discovery-cert --discovery-key"
            + " --discovery-cacert --discovery-user --discovery-password",
            NoDiscovery),
        Switch("--discovery-insecure-transport --discovery-insecure-skip-tls-verify", NoDiscovery, "true false"),
        Switch("--pre-vote", "pre-vote is always on", "true"),
        Switch(
            "--initial-election-tick-advance",
            "a single member becomes the leader immediately; other members wait --election-timeout for a leader"),
        Setting(GateList.Flag, "each gate has the effect of the flag that it replaces"),
        Setting("--raft-read-timeout --raft-write-timeout", "a silent member is detected by its missing heartbeats"),
        Setting(
            "--downgrade-check-time --experimental-downgrade-check-time",
            "Vigil has no downgrade procedure"),
        Switch("--next-cluster-version-compatible", "a Vigil cluster can't contain etcd members"),

        // Corruption checks and leases.
        Switch(
            "--experimental-initial-corrupt-check InitialCorruptCheck",
            "a member always compares its data with the others' after it starts, unless --corrupt-check-time is 0",
            "true false"),
        Switch("--experimental-compact-hash-check-enabled CompactHashCheck", Compared),
        Setting("--compact-hash-check-time --experimental-compact-hash-check-time", Compared),
        Switch(
            "--experimental-enable-lease-checkpoint --experimental-enable-lease-checkpoint-persist LeaseCheckpoint"
            + " LeaseCheckpointPersist",
            "leases of more than 10 s keep their remaining TTL after a leader change and after a clean stop",
            "true false"),
        Switch("FastLeaseKeepAlive", "the leader renews a lease once a majority has confirmed it", "true false"),
        Switch("PriorityRequest", "a lease expiration is proposed like any write, and is retried until it is applied"),

        // Connections.
        Switch("SetMemberLocalAddr", "the operating system chooses the local address of connections to other members"),
        Switch("--socket-reuse-port", "a port can have only one server: stop the previous one first"),
        Switch("--socket-reuse-address", "a port can always be reused at once", "true false"),
        Setting(
            "--client-cert-file --client-key-file",
            "a member does not connect to itself, and needs no certificate for that"),
        Refused(
            "--peer-client-cert-file --peer-client-key-file",
            "a member also presents --peer-cert-file when it connects to other members: issue that certificate for both"
            + " servers and clients, and omit this flag"),

        // etcd 2.
        Switch("--enable-v2", "the etcd v2 API is not supported"),
        Setting("--experimental-enable-v2v3", "the etcd v2 API is not supported"),
        Setting("--v2-deprecation", "there is no v2 data", "not-yet write-only write-only-drop-data gone"),
        Refused("--proxy", "there is no proxy mode: give clients the addresses of the members", "off"),
        Setting(
            "--proxy-failure-wait --proxy-refresh-interval --proxy-dial-timeout --proxy-write-timeout"
            + " --proxy-read-timeout",
            NoProxy),
        Setting(
            "--cluster-active-size --cluster-remove-delay --cluster-sync-interval --config --force --max-result-buffer"
            + " --max-retry-attempts --peer-heartbeat-interval --peer-election-timeout --retry-interval --snapshot --v"
            + " --vv --test.coverprofile --test.outputdir",
            Nothing),

        // Logs and profiling.
        Setting("--logger", "there is only one logger; --log-format sets its format", "zap capnslog"),
        Setting("--log-outputs --log-output", "logs go to stderr", "default stderr"),
        Setting("--log-package-levels", "there is one level for everything, --log-level"),
        Switch("--debug", "use --log-level debug"),
        Switch("--enable-log-rotation", "logs go to stderr: rotate them where they are collected"),
        Setting("--log-rotation-config-json", "logs go to stderr: rotate them where they are collected"),
        Switch("--enable-pprof", "there is no /debug/pprof: profile a running member with dotnet-trace"),
    ];

    private static EtcdFlag Setting(string names, string here, string same = "") => new(names, here) { Same = same };

    private static EtcdFlag Refused(string names, string here, string same = "") =>
        new(names, here) { Same = same, IsRefused = true };

    private static EtcdFlag Switch(string names, string here, string same = "false") =>
        new(names, here) { Same = same, IsSwitch = true };
}
