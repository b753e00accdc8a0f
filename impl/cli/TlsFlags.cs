using System.CommandLine;
using Vigil.Client.Hosting;

namespace Vigil.Cli;

/// <summary>The TLS flags for connections to a server.</summary>
internal sealed class TlsFlags
{
    private readonly GlobalFlag _authority = new(
        "--cacert",
        "A PEM file with the CA certificates for verifying servers; the default is this machine's trust store",
        "")
    {
        Option = { HelpName = "file" },
    };

    private readonly GlobalFlag _certificate = new(
        "--cert", "A PEM file with the client certificate, for a server that requires one; also give --key", "")
    {
        Option = { HelpName = "file" },
    };

    private readonly GlobalFlag _key = new("--key", "A PEM file with the unencrypted private key for --cert", "")
    {
        Option = { HelpName = "file" },
    };

    private readonly GlobalFlag _isPlain = new(
        "--insecure-transport",
        "Connect without TLS to endpoints that have neither http:// nor https://; no effect with --cacert or --cert",
        "true")
    {
        Option = { HelpName = "bool" },
    };

    private readonly Option<bool> _skips = Flag.Create(
        "--insecure-skip-tls-verify",
        "Accept any server certificate; use this only in tests, because anyone can then intercept the connection");

    public TlsFlags() => _skips.Recursive = true;

    private GlobalFlag[] WithValue => [_authority, _certificate, _key, _isPlain];

    public IEnumerable<Option> Options => [.. WithValue.Select(flag => flag.Option), _skips];

    /// <summary>The names of the flags given on the command line.</summary>
    public IEnumerable<string> Written(ParseResult parsed) => WithValue
        .Where(flag => flag.IsWritten(parsed))
        .Select(flag => flag.Option.Name)
        .Concat(parsed.GetValue(_skips) ? [_skips.Name] : []);

    /// <returns>Null if no flag is set: then only endpoints with <c>https</c> use TLS.</returns>
    /// <exception cref="CliException">A value is invalid.</exception>
    public VigilTlsOptions? Read(ParseResult parsed)
    {
        var options = new VigilTlsOptions
        {
            TrustedCaFile = FileOf(parsed, _authority),
            CertFile = FileOf(parsed, _certificate),
            KeyFile = FileOf(parsed, _key),
            SkipVerification = Flag.Read(parsed, _skips),
        };
        var (source, text) = _isPlain.Read(parsed);
        return Flag.Parse(source, text) && options == new VigilTlsOptions() ? null : options;
    }

    private static string? FileOf(ParseResult parsed, GlobalFlag flag) =>
        flag.Read(parsed).Value is { Length: > 0 } path ? path : null;
}
