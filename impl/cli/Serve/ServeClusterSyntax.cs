using System.CommandLine;
using Vigil.Server.Hosting;

namespace Vigil.Cli.Serve;

/// <summary>The flags of <c>serve</c> for the data directory and the other members.</summary>
internal sealed class ServeClusterSyntax
{
    private readonly Option<string> _dataDir = new("--data-dir")
    {
        Description = "The directory for the member's WAL, snapshots and values; the default is <name>.etcd, as in"
            + " etcd",
    };
    private readonly Option<bool> _inMemory = new("--in-memory")
    {
        Description = "Keep all data only in memory, and lose it on exit; for tests and caches",
    };
    private readonly Option<string> _peerUrls = ServeFlag.Text(
        "--listen-peer-urls", "The URLs to listen on for other members, separated by commas", "http://127.0.0.1:2380");
    private readonly Option<string?> _advertise = new("--initial-advertise-peer-urls")
    {
        Description = "The URLs at which other members reach this member; the default is --listen-peer-urls",
    };
    private readonly Option<string?> _initial = new("--initial-cluster")
    {
        Description =
            "The initial members, such as a=http://10.0.0.1:2380,b=…; use the same value on all members; the default"
            + " is this member alone",
        HelpName = "members",
    };
    private readonly Option<string> _state = ServeFlag.Text(
        "--initial-cluster-state",
        "Whether to start a cluster (new) or to join a cluster that this member was added to (existing)",
        "new");
    private readonly Option<string> _token = ServeFlag.Text(
        "--initial-cluster-token",
        "A token that distinguishes clusters with the same member names and addresses",
        "etcd-cluster");
    private readonly Option<string?> _secret = new("--peer-secret-file")
    {
        Description =
            "A file with a secret of at least 16 bytes that all members share; --listen-peer-urls rejects callers"
            + " without the secret",
    };
    private readonly Option<bool> _open = Flag.Create(
        "--peer-allow-unauthenticated",
        "Allow peer URLs beyond loopback without --peer-secret-file or --peer-trusted-ca-file; anyone who can reach"
        + " them has full access");
    private readonly Option<int> _heartbeat = ServeFlag.Number(
        "--heartbeat-interval", "Milliseconds between the leader's heartbeats; use the same value on all members", 100,
        helpName: "ms");
    private readonly Option<int> _election = ServeFlag.Number(
        "--election-timeout",
        "Milliseconds without a heartbeat after which an election starts; use the same value on all members", 1000,
        helpName: "ms");
    private readonly Option<long> _entries = ServeFlag.Number(
        "--snapshot-count",
        "Number of WAL entries after which a snapshot is taken, even below --snapshot-bytes; 0 for no such limit",
        0L);
    private readonly Option<long> _bytes = ServeFlag.Number(
        "--snapshot-bytes",
        "Number of WAL bytes after which a snapshot is taken",
        new ClusterOptions().SnapshotAfterBytes);
    private readonly Option<int> _keep = ServeFlag.Number(
        "--snapshot-catchup-entries",
        "Number of Raft entries to keep after a snapshot, for members that are slightly behind",
        new ClusterOptions().KeepEntries);
    private readonly Option<string> _check = ServeFlag.Text(
        "--corrupt-check-time",
        "How often the member compares its data with the other members; it also does so once at startup; 0 turns the"
        + " check off",
        "1h",
        helpName: "interval");

    private readonly Option<bool> _strict = new("--strict-reconfig-check")
    {
        Description = "Reject membership changes that would leave the cluster without a quorum; use the same value on"
            + " all members",
        DefaultValueFactory = static _ => true,
    };

    private readonly Option<int> _learners = ServeFlag.Number(
        "--max-learners",
        "Maximum number of learners; use the same value on all members",
        new ClusterOptions().LearnersMax,
        helpName: "count");
    private readonly Option<bool> _force = new("--force-new-cluster")
    {
        Description = "Remove all other members and continue with this member's data; use this only if the quorum is"
            + " permanently lost",
    };

    /// <summary>The flags that contradict <c>--in-memory</c>.</summary>
    public static IEnumerable<string> DurableFlags => new ServeClusterSyntax().All.Select(static option => option.Name);

    private IEnumerable<Option> All =>
    [
        _dataDir, _peerUrls, _advertise, _initial, _state, _token, _secret, _heartbeat, _election, _entries, _bytes,
        _keep, _check,
    ];

    public void AddTo(Command command)
    {
        foreach (var option in All)
        {
            command.Options.Add(option);
        }

        command.Options.Add(_inMemory);

        // In memory, these are accepted and have no effect, since there are no other members.
        command.Options.Add(_open);
        command.Options.Add(_strict);
        command.Options.Add(_learners);
        command.Options.Add(_force);
    }

    /// <param name="parsed">The command line.</param>
    /// <param name="name">The member's name.</param>
    /// <returns>Null if all data is kept in memory.</returns>
    /// <exception cref="CliException">A flag is invalid, or needs a disk although the data is in memory.</exception>
    public (string DataDir, ClusterOptions Cluster)? Read(ParseResult parsed, string name)
    {
        if (parsed.GetValue(_inMemory))
        {
            return All.FirstOrDefault(option => parsed.GetResult(option) is { Implicit: false }) is { } conflicting
                ? throw new CliException(
                    $"{conflicting.Name} is for a durable member: omit either {conflicting.Name} or {_inMemory.Name}")
                : null;
        }

        var directory = parsed.GetValue(_dataDir) ?? DefaultDirectory(name);
        if (directory.Length == 0)
        {
            throw CliException.BadFlag($"--data-dir is empty; specify a directory, or use {_inMemory.Name} instead");
        }

        return (Path.GetFullPath(directory), new ClusterOptions
        {
            ListenPeerUrls = Split(_peerUrls.Name, parsed.GetRequiredValue(_peerUrls)),
            AdvertisePeerUrls = parsed.GetValue(_advertise) is { } urls ? Split(_advertise.Name, urls) : null,
            InitialCluster = parsed.GetValue(_initial),
            InitialClusterState = ReadState(parsed.GetRequiredValue(_state)),
            InitialClusterToken = parsed.GetRequiredValue(_token),
            PeerSecretFile = ReadPath(parsed.GetValue(_secret)),
            AllowUnauthenticatedPeers = parsed.GetValue(_open),
            HeartbeatInterval = TimeSpan.FromMilliseconds(parsed.GetValue(_heartbeat)),
            ElectionTimeout = TimeSpan.FromMilliseconds(parsed.GetValue(_election)),
            SnapshotAfterBytes = ServeFlag.AtLeastOne(_bytes.Name, parsed.GetValue(_bytes)),
            SnapshotAfterEntries = parsed.GetValue(_entries) is 0
                ? null
                : ServeFlag.AtLeastOne(_entries.Name, parsed.GetValue(_entries)),
            KeepEntries = (int)ServeFlag.AtLeastOne(_keep.Name, parsed.GetValue(_keep)),
            StrictReconfigCheck = parsed.GetValue(_strict),
            LearnersMax = parsed.GetValue(_learners),
            ForceNewCluster = parsed.GetValue(_force),
            CorruptCheckInterval = parsed.GetRequiredValue(_check) is var check && check is "0" or "0s"
                ? TimeSpan.Zero
                : ServeFlag.Duration(_check.Name, check),
        });
    }

    /// <summary>The data directory of a member for which none is specified.</summary>
    internal static string DefaultDirectory(string name) => $"{name}.etcd";

    internal static string[] Split(string flag, string text, int exitCode = ExitCodes.BadFlag) =>
        text.Split(',', StringSplitOptions.RemoveEmptyEntries) is { Length: > 0 } urls
            ? urls
            : throw new CliException($"{flag} is empty; write it as http://127.0.0.1:2380", exitCode);

    private string? ReadPath(string? path) => path is { Length: 0 }
        ? throw CliException.BadFlag($"{_secret.Name} is empty; specify a file, or omit it")
        : path is null ? null : Path.GetFullPath(path);

    private InitialClusterState ReadState(string state) => state switch
    {
        "new" => InitialClusterState.New,
        "existing" => InitialClusterState.Existing,
        _ => throw CliException.BadFlag(
            $"""invalid argument "{state}" for "{_state.Name}" flag: it must be new or existing"""),
    };
}
