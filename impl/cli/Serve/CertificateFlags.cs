using System.CommandLine;
using Vigil.Server.Hosting;

namespace Vigil.Cli.Serve;

/// <summary>The flags of <c>serve</c> for the certificates of one kind of listener.</summary>
/// <param name="own">The prefix of the flags for the member's own files.</param>
/// <param name="others">The prefix of the flags for the other side's certificates.</param>
/// <param name="who">The clients of the listener, for descriptions.</param>
/// <param name="allowed">The flags for the allowed host name and common name.</param>
internal sealed class CertificateFlags(string own, string others, string who, Option<string?>[] allowed)
{
    private readonly Option<string?> _cert = Path(
        $"{own}cert-file", $"A PEM file with the certificate to present to {who} on https URLs");
    private readonly Option<string?> _key = Path(
        $"{own}key-file", $"A PEM file with the unencrypted private key for {own}cert-file");
    private readonly Option<string?> _trusted = Path(
        $"{own}trusted-ca-file",
        $"A PEM file with the CA certificates for verifying {who}, which must then present a certificate");
    private readonly Option<string?> _revoked = Path(
        $"{others}crl-file", $"A file with the revoked certificates of {who}, in PEM or DER");
    private readonly Option<bool> _auth = Flag.Create(
        $"{others}{(own == others ? "client-" : "")}cert-auth", $"Require {who} to present a certificate");
    private readonly Option<bool> _auto = Flag.Create(
        $"{own}auto-tls",
        $"Generate a self-signed certificate at each start, unless {own}cert-file is given");

    public IEnumerable<Option> Options => [_cert, _key, _trusted, _auth, _revoked, .. allowed, _auto];

    /// <summary>Reads the flags; the common options are the same for all listeners.</summary>
    public TlsOptions Read(ParseResult parsed, TlsOptions common) => common with
    {
        CertFile = FullPath(parsed, _cert),
        KeyFile = FullPath(parsed, _key),
        TrustedCaFile = FullPath(parsed, _trusted),
        CrlFile = FullPath(parsed, _revoked),
        ClientCertAuth = parsed.GetValue(_auth),
        IsSelfSigned = parsed.GetValue(_auto),
        AllowedHostName = Name(parsed, allowed[0]),
        AllowedCommonName = Name(parsed, allowed[1]),
    };

    /// <summary>Null if the value is empty, as in etcd: Helm charts contain flags without values.</summary>
    private static string? Name(ParseResult parsed, Option<string?> flag) => parsed.GetValue(flag) switch
    {
        null or "" => null,
        var names when names.Contains(',', StringComparison.Ordinal) => throw CliException.BadFlag(
            $"{flag.Name} takes one name, not several ({names}): issue certificates that share a name"),
        var name => name,
    };

    private static string? FullPath(ParseResult parsed, Option<string?> flag) =>
        parsed.GetValue(flag) is { Length: > 0 } path ? System.IO.Path.GetFullPath(path) : null;

    private static Option<string?> Path(string name, string description) => new(name) { Description = description };
}
