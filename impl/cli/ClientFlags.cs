using System.CommandLine;
using System.Globalization;
using Vigil.Cli.Go;
using Vigil.Cli.Output;
using Vigil.Client;
using Vigil.Client.Hosting;

namespace Vigil.Cli;

/// <summary>The flags of all commands that call a server. They may also precede the command.</summary>
internal sealed class ClientFlags
{
    private readonly GlobalFlag _endpoints = new(
        "--endpoints", "Server addresses, separated by commas; the first is used until it fails", "127.0.0.1:2379");

    private readonly GlobalFlag _writeOut = new(
        "--write-out", "The output format: simple, json, fields, table or protobuf", "simple", "-w")
    {
        Option = { HelpName = "format" },
    };

    private readonly GlobalFlag _commandTimeout = new(
        "--command-timeout", "Timeout for a request; it does not apply to watches", "5s");

    private readonly GlobalFlag _dialTimeout = new(
        "--dial-timeout", "Timeout for connecting", "2s");

    private readonly GlobalFlag _keepAliveTime = new(
        "--keepalive-time", "Ping the server after this long without traffic", "10s");

    private readonly GlobalFlag _keepAliveTimeout = new(
        "--keepalive-timeout", "Timeout for the response to a ping", "6s");

    private readonly GlobalFlag _user = new(
        "--user", "User name, or name:password, for a server with authentication; prompts for a missing password", "");

    private readonly GlobalFlag _password = new(
        "--password",
        "The password, if --user does not include it; other users of this machine may be able to see it",
        "");

    private readonly GlobalFlag _requestBytes = new(
        "--max-request-bytes", "Maximum size of a request in bytes; with 0, only the limit of the server applies", "0");

    private readonly GlobalFlag _responseBytes = new(
        "--max-recv-bytes", "Maximum size of a response in bytes; 0 for no limit", "0");

    private readonly GlobalFlag _discovery = new("--discovery-srv", "Refused", "", "-d") { Option = { Hidden = true } };

    private readonly GlobalFlag _discoveryName = new("--discovery-srv-name", "Has no effect", "")
    {
        Option = { Hidden = true },
    };

    private readonly GlobalFlag _discoversPlain = new("--insecure-discovery", "Has no effect", "true")
    {
        Option = { Hidden = true },
    };

    private readonly Option<bool> _hex = Flag.Create("--hex", "Show keys and values in hexadecimal");

    private readonly Option<bool> _debug = Flag.Create("--debug", "Log connections and calls to stderr");

    private readonly TlsFlags _tls = new();

    /// <summary>Used to prompt for a missing password.</summary>
    private readonly Terminal _terminal;

    /// <summary>
    /// The user's credentials; null until the first connection. Commands with several connections only prompt once.
    /// </summary>
    private (string? User, string Password)? _credentials;

    public ClientFlags(Terminal terminal)
    {
        _terminal = terminal;
        _writeOut.Option.CompletionSources.Add("simple", "json", "fields", "table", "protobuf");
        _hex.Recursive = true;
        _debug.Recursive = true;
    }

    private GlobalFlag[] All =>
    [
        _endpoints, _writeOut, _commandTimeout, _dialTimeout, _keepAliveTime, _keepAliveTimeout, _requestBytes,
        _responseBytes, _user, _password, _discovery, _discoveryName, _discoversPlain,
    ];

    public void AddTo(RootCommand root)
    {
        foreach (var flag in All)
        {
            root.Options.Add(flag.Option);
        }

        foreach (var option in _tls.Options)
        {
            root.Options.Add(option);
        }

        root.Options.Add(_hex);
        root.Options.Add(_debug);
    }

    /// <summary>Refuses these flags before <c>serve</c>, whose own flags have some of the same names.</summary>
    /// <exception cref="CliException">One of these flags was given.</exception>
    public void Refuse(ParseResult parsed)
    {
        var written = All.Where(flag => flag.IsWritten(parsed)).Select(flag => flag.Option.Name)
            .Concat(_tls.Written(parsed));
        var switches = ((Option<bool>[])[_hex, _debug]).Where(parsed.GetValue).Select(flag => flag.Name);
        if (written.Concat(switches).FirstOrDefault() is { } name)
        {
            throw new CliException($"unknown flag: {name}") { IsUsage = true };
        }
    }

    /// <exception cref="CliException">There is no endpoint, or DNS discovery was requested.</exception>
    public IReadOnlyList<string> Endpoints(ParseResult parsed)
    {
        if (_discovery.Read(parsed) is (var source, { Length: > 0 } domain))
        {
            throw CliException.BadArguments(
                $"{source}: discovery by DNS ({domain}) is not supported; list the servers in --endpoints");
        }

        var endpoints = _endpoints.Read(parsed).Value.Split(',', StringSplitOptions.RemoveEmptyEntries);
        return endpoints.Length > 0
            ? endpoints
            : throw CliException.BadArguments(
                "no endpoint is specified; use a flag such as --endpoints=127.0.0.1:2379");
    }

    public VigilClient Connect(ParseResult parsed) => Connect(parsed, Endpoints(parsed));

    /// <summary>Creates a client for the given servers.</summary>
    /// <param name="parsed">The parsed command line.</param>
    /// <param name="endpoints">The servers; at least one.</param>
    /// <param name="timeout">The time-out of a request; null for that of the flag.</param>
    public VigilClient Connect(ParseResult parsed, IReadOnlyList<string> endpoints, TimeSpan? timeout = null)
    {
        return Connect(parsed, endpoints, Credentials(parsed), _tls.Read(parsed), timeout);
    }

    /// <summary>Creates a client for another cluster, with the time-outs of these flags.</summary>
    /// <param name="parsed">The parsed command line.</param>
    /// <param name="endpoints">The servers; at least one.</param>
    /// <param name="who">The user's name and password; null for no login.</param>
    /// <param name="tls">See <see cref="VigilChannelOptions.Tls"/>.</param>
    /// <param name="timeout">The time-out of a request; null for that of the flag.</param>
    public VigilClient Connect(
        ParseResult parsed,
        IReadOnlyList<string> endpoints,
        (string? User, string Password) who,
        VigilTlsOptions? tls,
        TimeSpan? timeout = null)
    {
        foreach (var endpoint in endpoints)
        {
            DemandScheme(endpoint);
        }

        var options = new VigilClientOptions
        {
            RequestTimeout = timeout ?? CommandTimeout(parsed),

            // A person with a wrong endpoint shouldn't wait for the timeout.
            AttemptsMax = 5,
            User = who.User,
            Password = who.Password,
        };
        var channel = new VigilChannelOptions
        {
            DialTimeout = DialTimeout(parsed),
            KeepAliveTime = Duration(parsed, _keepAliveTime),
            KeepAliveTimeout = Duration(parsed, _keepAliveTimeout),
            Tls = tls,
            RequestBytesMax = Bytes(parsed, _requestBytes),
            ResponseBytesMax = Bytes(parsed, _responseBytes),
            LoggerFactory = Flag.Read(parsed, _debug) ? new DebugLog(_terminal.Error) : null,
        };
        try
        {
            return VigilChannel.Connect(endpoints, options, channel);
        }
        catch (UriFormatException e)
        {
            throw CliException.BadArguments($"bad endpoint in {string.Join(',', endpoints)}: {e.Message}");
        }
        catch (ArgumentException e)
        {
            throw CliException.BadArguments(e.Message);
        }
    }

    public TimeSpan CommandTimeout(ParseResult parsed) => Duration(parsed, _commandTimeout);

    public TimeSpan DialTimeout(ParseResult parsed) => Duration(parsed, _dialTimeout);

    /// <summary>The time-out if it was set explicitly; null otherwise, for commands without a default limit.</summary>
    public TimeSpan? CommandTimeoutIfSet(ParseResult parsed) =>
        _commandTimeout.IsSet(parsed) ? CommandTimeout(parsed) : null;

    public bool IsSimple(ParseResult parsed) => _writeOut.Read(parsed).Value == "simple";

    /// <summary>The name of the output format, for commands with their own formats.</summary>
    public string WriteOut(ParseResult parsed) => _writeOut.Read(parsed).Value;

    public bool IsFields(ParseResult parsed) => _writeOut.Read(parsed).Value == "fields";

    public IPrinter Printer(ParseResult parsed, Terminal terminal, bool isValueOnly = false) =>
        _writeOut.Read(parsed).Value switch
        {
            "simple" => new SimplePrinter(terminal, isValueOnly, Flag.Read(parsed, _hex)),
            _ when isValueOnly => throw CliException.BadArguments(
                "print-value-only is only for `--write-out=simple`"),
            "json" => new JsonPrinter(terminal),
            "fields" => new FieldsPrinter(terminal),
            "table" => new TablePrinter(terminal),
            "protobuf" => new ProtobufPrinter(terminal),
            _ => throw new CliException("unsupported output format", ExitCodes.BadFeature),
        };

    /// <summary>
    /// The user's name and password; null for no login. A colon in the name separates the password, unless that has
    /// its own flag.
    /// </summary>
    /// <param name="user">The name, optionally with a password.</param>
    /// <param name="password">The value of the password's flag; empty if it was not given.</param>
    /// <param name="question">The prompt for a missing password.</param>
    /// <exception cref="CliException">No password was entered.</exception>
    public (string? User, string Password) Credentials(string user, string password, string question)
    {
        if (password.Length == 0 && user.Length > 0)
        {
            (user, password) = user.Split(':', 2) is [var name, var written]
                ? (name, written)
                : (user, PasswordPrompt.Read(_terminal, question));
        }

        // As in etcdctl, there is no login without a password: a client certificate may identify the user.
        return user.Length == 0 || password.Length == 0 ? (null, "") : (user, password);
    }

    private (string? User, string Password) Credentials(ParseResult parsed) =>
        _credentials ??= Credentials(_user.Read(parsed).Value, _password.Read(parsed).Value, "Password: ");

    /// <exception cref="CliException">The scheme is not supported.</exception>
    private static void DemandScheme(string endpoint)
    {
        if (endpoint.Split("://", 2) is [var scheme, _]
            && scheme.ToUpperInvariant() is not ("HTTP" or "HTTPS" or "UNIX" or "UNIXS"))
        {
            throw CliException.BadArguments(
                $"bad endpoint {endpoint}: {scheme}:// is not supported; write it as http://127.0.0.1:2379,"
                + " https://127.0.0.1:2379 or unix:///run/vigil.sock");
        }
    }

    private static int? Bytes(ParseResult parsed, GlobalFlag flag)
    {
        var (source, text) = flag.Read(parsed);
        return !int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var bytes)
            ? throw CliException.BadArguments($"""invalid value "{text}" for {source}: specify a number of bytes""")
            : bytes == 0 ? null : bytes;
    }

    private static TimeSpan Duration(ParseResult parsed, GlobalFlag flag)
    {
        var (source, text) = flag.Read(parsed);
        return GoDuration.Parse(source, text);
    }
}
