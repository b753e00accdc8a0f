using System.CommandLine;
using System.Security.Authentication;
using Vigil.Server.Hosting;

namespace Vigil.Cli.Serve;

/// <summary>The flags of <c>serve</c> for certificates, with etcd's names and meanings.</summary>
internal sealed class ServeTlsSyntax
{
    private readonly CertificateFlags _clients = new("--", "--client-", "clients", [
        new Option<string?>("--client-cert-allowed-hostname")
        {
            Description = "The host name that a client's certificate must be valid for",
        },
        new Option<string?>("--client-cert-allowed-cn")
        {
            Description = "The common name that a client's certificate must have",
        },
    ]);

    private readonly CertificateFlags _peers = new("--peer-", "--peer-", "members", [
        new Option<string?>("--peer-cert-allowed-hostname")
        {
            Description = "The host name that a member's certificate must be valid for",
        },
        new Option<string?>("--peer-cert-allowed-cn")
        {
            Description = "The common name that a member's certificate must have",
        },
    ]);

    private readonly Option<bool> _skipsAddress = Flag.Create(
        "--peer-skip-client-san-verification",
        "Accept a member's certificate even if it is not valid for the address that the member connects from");
    private readonly Option<int> _years = ServeFlag.Number(
        "--self-signed-cert-validity",
        "The validity of the certificates from --auto-tls and --peer-auto-tls, in years",
        new TlsOptions().SelfSignedYears,
        helpName: "years");
    private readonly Option<string> _min = ServeFlag.Text(
        "--tls-min-version", "The oldest TLS version to accept: TLS1.2 or TLS1.3", "TLS1.2");
    private readonly Option<string> _max = ServeFlag.Text(
        "--tls-max-version", "The newest TLS version to accept: TLS1.2 or TLS1.3", "TLS1.3");
    private readonly Option<string?> _ciphers = new("--cipher-suites")
    {
        Description = "The TLS 1.2 cipher suites to accept, separated by commas; the default is the system's list",
    };

    public void AddTo(Command command)
    {
        Option[] common = [_skipsAddress, _years, _min, _max, _ciphers];
        foreach (var option in _clients.Options.Concat(_peers.Options).Concat(common))
        {
            command.Options.Add(option);
        }
    }

    /// <returns>The TLS options for clients and for members.</returns>
    /// <exception cref="CliException">A flag is invalid, or two are contradictory.</exception>
    public (TlsOptions Clients, TlsOptions Peers) Read(ParseResult parsed)
    {
        var (min, max) = (VersionOf(parsed, _min), VersionOf(parsed, _max));
        if (min > max)
        {
            throw new CliException($"{_min.Name} is above {_max.Name}: no TLS version is allowed");
        }

        var common = new TlsOptions
        {
            Protocols = min | max,
            CipherSuites = parsed.GetValue(_ciphers)?.Split(',', StringSplitOptions.RemoveEmptyEntries) ?? [],
            SelfSignedYears = (int)ServeFlag.AtLeastOne(_years.Name, parsed.GetValue(_years)),
        };
        if (common.CipherSuites.Count > 0 && min == SslProtocols.Tls13)
        {
            throw new CliException(
                $"{_ciphers.Name} is for TLS 1.2, which {_min.Name} excludes: specify only one of them");
        }

        return (
            _clients.Read(parsed, common),
            _peers.Read(parsed, common) with { ChecksAddress = !parsed.GetValue(_skipsAddress) });
    }

    private SslProtocols VersionOf(ParseResult parsed, Option<string> flag) =>
        parsed.GetRequiredValue(flag) switch
        {
            "TLS1.2" => SslProtocols.Tls12,
            "TLS1.3" => SslProtocols.Tls13,

            // In etcd, empty means Go's default.
            "" when flag == _max => SslProtocols.Tls13,
            var other => throw CliException.BadFlag(
                $"""invalid argument "{other}" for "{flag.Name}" flag: it must be TLS1.2 or TLS1.3"""),
        };
}
