using System.CommandLine;
using Vigil.Server.Hosting;

namespace Vigil.Cli.Serve;

/// <summary>The flags of <c>serve</c> for HTTP and for limits of connections, the same as etcd's.</summary>
internal sealed class ServeHttpSyntax
{
    private readonly Option<string?> _http = new("--listen-client-http-urls")
    {
        Description = "URLs for HTTP/1.1, separated by commas; --listen-client-urls then serves only gRPC",
    };
    private readonly Option<string?> _metrics = new("--listen-metrics-urls")
    {
        Description = "Additional URLs that serve only metrics and health checks, separated by commas",
    };
    private readonly Option<string?> _hosts = new("--host-whitelist")
    {
        Description = "The host names to accept in plain HTTP/1.1 requests besides localhost and the advertised"
            + " names, separated by commas; * for all",
        HelpName = "hosts",
    };
    private readonly Option<uint> _streams = ServeFlag.Number(
        "--max-concurrent-streams", "Maximum number of concurrent calls and streams on one connection",
        (uint)new HttpOptions().StreamsPerConnectionMax);
    private readonly Option<string> _interval = ServeFlag.Text(
        "--grpc-keepalive-interval", "Ping a client after this long without traffic; 0 for never", "1m");
    private readonly Option<string> _pause = ServeFlag.Text(
        "--grpc-keepalive-min-time",
        "Minimum time between pings from an idle client; a client that pings more often is disconnected; 0 for no"
        + " minimum",
        "0");
    private readonly Option<string> _timeout = ServeFlag.Text(
        "--grpc-keepalive-timeout",
        "Close a client's connection if the client does not respond to a ping within this time",
        "20s");
    private readonly Option<bool> _gateway = new("--enable-grpc-gateway")
    {
        Description = "Serve the JSON gateway at /v3/; with =false, only the operational HTTP endpoints remain",
        DefaultValueFactory = _ => true,
    };
    private readonly Option<bool> _ui = new("--enable-ui")
    {
        Description = "Serve a web page at /ui that shows keys, watches, members and leases; it uses the JSON gateway",
        DefaultValueFactory = _ => true,
    };

    public void AddTo(Command command)
    {
        Option[] all = [_http, _metrics, _hosts, _streams, _pause, _interval, _timeout, _gateway, _ui];
        foreach (var option in all)
        {
            command.Options.Add(option);
        }
    }

    /// <exception cref="CliException">A flag is invalid.</exception>
    public HttpOptions Read(ParseResult parsed) => new()
    {
        ListenClientHttpUrls = List(parsed, _http),
        ListenMetricsUrls = List(parsed, _metrics),
        HostWhitelist = List(parsed, _hosts),
        StreamsPerConnectionMax = (int)Math.Min(
            int.MaxValue, ServeFlag.AtLeastOne(_streams.Name, parsed.GetValue(_streams))),
        HasJsonGateway = parsed.GetValue(_gateway),
        HasUi = parsed.GetValue(_ui),
        PingPauseMin = OrNone(parsed, _pause, ServeFlag.Duration),
        PingInterval = OrNone(parsed, _interval, Seconds),

        // As in Go's gRPC, 0 means the default.
        PingTimeout = OrNone(parsed, _timeout, Seconds) is { Ticks: > 0 } time ? time : new HttpOptions().PingTimeout,
    };

    /// <summary>Reads a list whose items are separated by commas.</summary>
    public static string[] List(ParseResult parsed, Option<string?> flag) =>
        parsed.GetValue(flag)?.Split(',', StringSplitOptions.RemoveEmptyEntries) ?? [];

    private static TimeSpan OrNone(ParseResult parsed, Option<string> flag, Func<string, string, TimeSpan> read) =>
        parsed.GetRequiredValue(flag) is var text and not ("0" or "0s") ? read(flag.Name, text) : TimeSpan.Zero;

    private static TimeSpan Seconds(string flag, string text) =>
        ServeFlag.Duration(flag, text) is var time && time >= TimeSpan.FromSeconds(1)
            ? time
            : throw CliException.BadFlag(
                $"""invalid argument "{text}" for "{flag}" flag: it must be at least 1s""");
}
