using System.CommandLine;
using System.Globalization;
using Vigil.Core;
using Vigil.Server;
using Vigil.Server.Hosting;

namespace Vigil.Cli.Serve;

/// <summary>The flags of <c>serve</c>, the same as etcd's if etcd has them.</summary>
internal sealed class ServeSyntax
{
    /// <summary>The default quota with a data directory: the most that etcd suggests.</summary>
    private const long DurableQuotaBytes = 8L << 30;

    private const string Mode = "--auto-compaction-mode";
    private const string Retention = "--auto-compaction-retention";

    /// <summary>
    /// The maximum retention in hours: over ten thousand years, which is close to the maximum of
    /// <see cref="TimeSpan"/>.
    /// </summary>
    private const long MaxHours = 100_000_000;

    private readonly Option<string> _urls = ServeFlag.Text(
        "--listen-client-urls", "The URLs to listen on for clients, separated by commas", "http://127.0.0.1:2379");
    private readonly Option<string?> _advertise = new("--advertise-client-urls")
    {
        Description = "The URLs to advertise to clients; the default is --listen-client-urls",
    };
    private readonly Option<string> _name = ServeFlag.Text("--name", "The member's name", "default");
    private readonly Option<string> _version = ServeFlag.Text(
        "--etcd-version",
        "The etcd version to report to clients; it does not change the server's behavior",
        new VigilServerOptions().EtcdVersion);
    private readonly Option<bool> _printsVersion = new("--version")
    {
        Description = "Print the version in etcd's format, and exit",
    };
    private readonly Option<bool> _snapshots = new("--snapshot-etcd-format")
    {
        Description = "Send snapshots to all clients in etcd's format, for backup tools that check or restore them",
    };
    private readonly Option<string?> _cors = new("--cors")
    {
        Description = "The other origins whose web pages may call the JSON gateway, separated by commas; * for all",
        HelpName = "origins",
    };
    private readonly Option<string> _logLevel = ServeFlag.Text(
        "--log-level", "The level of logging to stderr: none, error, warn, info or debug", "warn");
    private readonly Option<string> _logFormat = ServeFlag.Text(
        "--log-format", "The format of log lines: console (text) or json", "console");
    private readonly Option<string?> _config = new("--config-file")
    {
        Description = "A YAML file with these settings in etcd's format; other flags and environment variables are"
            + " then ignored",
    };
    private readonly Option<string> _mode = ServeFlag.Text(
        Mode, "The unit of --auto-compaction-retention: periodic (time) or revision (number of revisions)", "periodic");
    private readonly Option<string> _retention = ServeFlag.Text(
        Retention,
        "How much history to keep: a duration such as 1h, or a number of hours or revisions; 0 keeps all history",
        "0");
    private readonly Option<string> _progress = ServeFlag.Text(
        "--watch-progress-notify-interval",
        "How often an idle watch gets a progress notification, if it requested them", "10m");
    private readonly Option<int> _requestBytes = ServeFlag.Number(
        "--max-request-bytes", "Maximum size of a request, in bytes", new ServerLimits().RequestBytesMax);
    private readonly Option<int> _txnOps = ServeFlag.Number(
        "--max-txn-ops", "Maximum number of operations in a transaction", new StoreOptions().TxnOpsMax,
        helpName: "count");
    private readonly Option<long> _quota = ServeFlag.Number(
        "--quota-backend-bytes",
        "Maximum size of keys, values and history, in bytes; 0 means 8 GiB, or 2 GiB with --in-memory; a"
        + " negative value means no limit",
        0L);
    private readonly Option<long> _budget = ServeFlag.Number(
        MemoryBudget.Flag,
        "Maximum memory of this process, in bytes; 0 means the memory of its container or machine",
        0L,
        helpName: "bytes");
    private readonly Option<long> _watchBytes = ServeFlag.Number(
        "--watch-buffers-bytes",
        "Maximum size of the events that watchers have not read yet, in bytes",
        new StoreOptions().BuffersBytesMax);

    private readonly ServeClusterSyntax _cluster = new();
    private readonly ServeTlsSyntax _tls = new();
    private readonly ServeHttpSyntax _http = new();
    private readonly ServeAuthSyntax _auth = new();
    private readonly ServeObservingSyntax _observing = new();

    private IEnumerable<Option> All =>
    [
        _urls, _advertise, _name, _version, _requestBytes, _txnOps, _quota, _budget, _watchBytes, _mode, _retention,
        _progress, _snapshots, _cors, _logLevel, _logFormat, _config, _printsVersion,
    ];

    public void AddTo(Command command)
    {
        foreach (var option in All)
        {
            command.Options.Add(option);
        }

        _cluster.AddTo(command);
        _tls.AddTo(command);
        _http.AddTo(command);
        _auth.AddTo(command);
        _observing.AddTo(command);
        ServeHelp.AddTo(command);
    }

    public VigilServerOptions Read(ParseResult parsed)
    {
        var durable = _cluster.Read(parsed, parsed.GetRequiredValue(_name));
        var (clientTls, peerTls) = _tls.Read(parsed);
        var (quota, budget) = (parsed.GetValue(_quota), ReadBudget(parsed));
        var watchBytes = ServeFlag.AtLeastOne(_watchBytes.Name, parsed.GetValue(_watchBytes));
        return new VigilServerOptions
        {
            ListenClientUrls = ServeClusterSyntax.Split(_urls.Name, parsed.GetRequiredValue(_urls)),
            AdvertiseClientUrls = parsed.GetValue(_advertise) is { } advertised
                ? ServeClusterSyntax.Split(_advertise.Name, advertised)
                : null,
            Name = parsed.GetRequiredValue(_name),
            EtcdVersion = parsed.GetRequiredValue(_version),
            SendEtcdSnapshots = parsed.GetValue(_snapshots),
            Cors = ServeHttpSyntax.List(parsed, _cors),
            DataDir = durable?.DataDir,
            InMemory = durable is null,
            Cluster = (durable?.Cluster ?? new ClusterOptions()) with { Tls = peerTls },
            Tls = clientTls,
            Http = _http.Read(parsed),
            Auth = _auth.Read(parsed),
            Observing = _observing.Read(parsed),
            Logging = Logs.To(
                Logs.Parse(parsed.GetRequiredValue(_logLevel)), Logs.IsJson(parsed.GetRequiredValue(_logFormat))),
            Limits = new ServerLimits
            {
                RequestBytesMax = (int)ServeFlag.AtLeastOne(_requestBytes.Name, parsed.GetValue(_requestBytes)),
                QuotaBytes = quota != 0 ? quota : durable is null ? new ServerLimits().QuotaBytes : DurableQuotaBytes,
                MemoryBudgetBytes = budget ?? 0,
                ProgressInterval = ServeFlag.Duration(_progress.Name, parsed.GetRequiredValue(_progress)),
            },
            Store = new StoreOptions
            {
                TxnOpsMax = (int)ServeFlag.AtLeastOne(_txnOps.Name, parsed.GetValue(_txnOps)),
                BuffersBytesMax = watchBytes,
            },
            AutoCompaction = ReadPolicy(parsed.GetRequiredValue(_mode), parsed.GetRequiredValue(_retention)),
        };
    }

    /// <summary>The etcd version to print instead of serving; null to serve.</summary>
    public string? ReadVersionToPrint(ParseResult parsed) =>
        parsed.GetValue(_printsVersion) ? parsed.GetRequiredValue(_version) : null;

    /// <summary>The memory budget in bytes; null if none is given.</summary>
    public long? ReadBudget(ParseResult parsed) => parsed.GetValue(_budget) switch
    {
        0 => null,
        >= MemoryBudget.MinBytes and var bytes => bytes,
        var bytes => throw CliException.BadFlag(
            $"{MemoryBudget.Flag} is {bytes}: specify at least {MemoryBudget.MinBytes} bytes, or 0 for no budget"),
    };

    /// <inheritdoc cref="ServeObservingSyntax.ReadTraces"/>
    public TraceExport? ReadTraces(ParseResult parsed) => _observing.ReadTraces(parsed);

    /// <summary>A number without a unit means hours or revisions, depending on the mode, as in etcd.</summary>
    private static ICompactionPolicy? ReadPolicy(string mode, string retention)
    {
        var isNumber = long.TryParse(retention, CultureInfo.InvariantCulture, out var number);
        return mode switch
        {
            "periodic" or "revision" when isNumber && number == 0 => null,
            "periodic" when isNumber => new PeriodicCompaction(
                TimeSpan.FromHours(Math.Min(MaxHours, ServeFlag.AtLeastOne(Retention, number)))),
            "periodic" => new PeriodicCompaction(ServeFlag.Duration(Retention, retention)),
            "revision" when isNumber => new RevisionCompaction(ServeFlag.AtLeastOne(Retention, number)),
            "revision" => throw CliException.BadFlag(
                $"""invalid argument "{retention}" for "{Retention}" flag: with mode revision it must be a number"""),
            _ => throw CliException.BadFlag(
                $"""invalid argument "{mode}" for "{Mode}" flag: it must be periodic or revision"""),
        };
    }
}
