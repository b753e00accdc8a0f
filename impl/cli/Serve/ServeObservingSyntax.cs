using System.CommandLine;
using Vigil.Server.Hosting;

namespace Vigil.Cli.Serve;

/// <summary>The flags of <c>serve</c> for metrics, logs and traces, the same as etcd's.</summary>
internal sealed class ServeObservingSyntax
{
    private readonly Option<string> _metrics = ServeFlag.Text(
        "--metrics", "The detail of /metrics: basic, or extensive, which adds call durations by method", "basic",
        helpName: "level");
    private readonly Option<string> _apply = ServeFlag.Text(
        "--warning-apply-duration", "Log a warning for log entries that take longer than this to apply", "100ms");
    private readonly Option<string> _call = ServeFlag.Text(
        "--warning-unary-request-duration", "Log a warning for unary calls slower than this", "300ms");

    private readonly Option<string?> _audit = new("--audit-log")
    {
        Description = "A file to log each change to, as a line of JSON that names the user; or stdout",
        HelpName = "file",
    };
    private readonly Option<long> _auditBytes = ServeFlag.Number(
        "--audit-log-max-bytes", "Size in bytes at which the audit log is rotated",
        new ObservingOptions().AuditLogBytesMax);
    private readonly Option<int> _auditFiles = ServeFlag.Number(
        "--audit-log-max-files", "Number of rotated audit logs to keep", new ObservingOptions().AuditLogFilesMax);

    private readonly Option<bool> _traces = new("--enable-distributed-tracing")
    {
        Description = "Send traces with the OpenTelemetry protocol, over gRPC",
    };
    private readonly Option<string> _address = ServeFlag.Text(
        "--distributed-tracing-address", "Where to send traces: a host and a port, or a URL", "localhost:4317");
    private readonly Option<string> _service = ServeFlag.Text(
        "--distributed-tracing-service-name", "The service's name in traces, the same on all members", "etcd");
    private readonly Option<string?> _instance = new("--distributed-tracing-instance-id")
    {
        Description = "This member's name in traces; the default is a new random name at each start",
    };
    private readonly Option<int> _rate = ServeFlag.Number(
        "--distributed-tracing-sampling-rate",
        "Number of calls per million to trace, in addition to the calls that clients already trace", 0);

    public void AddTo(Command command)
    {
        Option[] all =
        [
            _metrics, _apply, _call, _audit, _auditBytes, _auditFiles, _traces, _address, _service, _instance, _rate,
        ];
        foreach (var option in all)
        {
            command.Options.Add(option);
        }
    }

    /// <exception cref="CliException">A flag is invalid.</exception>
    public ObservingOptions Read(ParseResult parsed) => new()
    {
        HasCallDurations = parsed.GetRequiredValue(_metrics) switch
        {
            "basic" => false,
            "extensive" => true,
            var other => throw CliException.BadFlag(
                $"""invalid argument "{other}" for "{_metrics.Name}" flag: it must be basic or extensive"""),
        },
        SlowApply = Duration(parsed, _apply),
        SlowCall = Duration(parsed, _call),
        AuditLog = parsed.GetValue(_audit) is { Length: 0 }
            ? throw CliException.BadFlag($"{_audit.Name} is empty; specify a file or stdout, or omit it")
            : parsed.GetValue(_audit),
        AuditLogBytesMax = ServeFlag.AtLeastOne(_auditBytes.Name, parsed.GetValue(_auditBytes)),
        AuditLogFilesMax = Files(parsed.GetValue(_auditFiles)),
    };

    /// <returns>The export of traces; null for none.</returns>
    /// <exception cref="CliException">A flag is invalid.</exception>
    public TraceExport? ReadTraces(ParseResult parsed)
    {
        if (!parsed.GetValue(_traces))
        {
            return null;
        }

        var (address, rate) = (parsed.GetRequiredValue(_address), parsed.GetValue(_rate));
        if (!Uri.TryCreate(address.Contains("://") ? address : $"http://{address}", UriKind.Absolute, out var url)
            || url.Scheme is not ("http" or "https"))
        {
            throw CliException.BadFlag(
                $"""invalid argument "{address}" for "{_address.Name}" flag: write it as localhost:4317""");
        }

        return rate is >= 0 and <= TraceExport.Million
            ? new TraceExport(url, parsed.GetRequiredValue(_service), parsed.GetValue(_instance), rate)
            : throw CliException.BadFlag(
                $"""invalid argument "{rate}" for "{_rate.Name}" flag: it must be from 0 to {TraceExport.Million}""");
    }

    private int Files(int count) => count >= 0
        ? count
        : throw CliException.BadFlag(
            $"""invalid argument "{count}" for "{_auditFiles.Name}" flag: it must be 0 or more""");

    private static TimeSpan Duration(ParseResult parsed, Option<string> flag) =>
        parsed.GetRequiredValue(flag) is var text && text is "0" or "0s"
            ? TimeSpan.Zero
            : ServeFlag.Duration(flag.Name, text);
}
