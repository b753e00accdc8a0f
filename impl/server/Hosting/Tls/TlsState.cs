using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Vigil.Seams.Hosting;

namespace Vigil.Server.Hosting.Tls;

/// <summary>The loaded certificates of a member.</summary>
/// <param name="Own">The member's own certificate.</param>
/// <param name="Authorities">The trusted authorities; null for those that the operating system trusts.</param>
/// <param name="Revoked">The content of the file with the certificate revocation lists; null for none.</param>
internal sealed record TlsState(
    SslStreamCertificateContext Own, X509Certificate2Collection? Authorities, byte[]? Revoked)
{
    /// <summary>Loads the configured files, or creates a self-signed certificate.</summary>
    /// <param name="options">The TLS options.</param>
    /// <param name="flags">The prefix of the command-line flags, for error messages.</param>
    /// <param name="hosts">The hosts for a self-signed certificate.</param>
    /// <exception cref="StartException">A file is missing or invalid, or the options are contradictory.</exception>
    public static RenewedFiles<TlsState> Open(TlsOptions options, string flags, IEnumerable<string> hosts)
    {
        if (FindConflict(options, flags) is { } conflict)
        {
            throw new StartException(conflict);
        }

        if (options is not { CertFile: { } cert, KeyFile: { } key })
        {
            var made = new TlsState(SelfSigned.Create(hosts, options.SelfSignedYears), null, null);
            return new RenewedFiles<TlsState>([], () => made);
        }

        try
        {
            return new RenewedFiles<TlsState>(
                [.. new[] { cert, key, options.TrustedCaFile, options.CrlFile }.OfType<string>()],
                () => new TlsState(
                    CertificateFiles.ReadOwn(cert, key),
                    options.TrustedCaFile is { } trusted ? CertificateFiles.ReadAuthorities(trusted) : null,
                    options.CrlFile is { } revoked ? ReadRevoked(revoked) : null));
        }
        catch (InvalidDataException e)
        {
            throw new StartException(e.Message, e);
        }
    }

    /// <summary>Returns the serial numbers of a presented certificate and its authorities.</summary>
    public static byte[][] SerialsOf(X509Chain? chain) =>
        [.. chain?.ChainElements.Select(static part => part.Certificate.SerialNumberBytes.ToArray()) ?? []];

    /// <summary>Finds a revoked certificate, by serial number only, as in etcd.</summary>
    /// <returns>A sentence without its subject; null if none was revoked.</returns>
    public string? FindRevoked(byte[][] serials) => serials
        .Where(serial => Revoked is not null && Load(Revoked).Exists(list => list.RemoveEntry(serial)))
        .Select(static serial => $"has a certificate that was revoked: {Convert.ToHexString(serial)}")
        .FirstOrDefault();

    private static string? FindConflict(TlsOptions options, string flags) => options switch
    {
        { CertFile: null, KeyFile: not null } or { CertFile: not null, KeyFile: null } =>
            $"{flags}cert-file and {flags}key-file must both be specified, or neither",
        { CertFile: null, IsSelfSigned: false } =>
            $"{flags}cert-file and {flags}key-file must be specified when a URL begins with https",
        { CertFile: null, RestrictsCallers: true } =>
            $"{flags}auto-tls can't verify remote certificates: to do so, specify {flags}cert-file and"
            + $" {flags}key-file",
        { AllowedCommonName: not null, AllowedHostName: not null } =>
            "an allowed common name and an allowed host name are both set: specify only one of them",
        { RestrictsCallers: true, RequiresCertificate: false } =>
            $"client certificate authentication, a revocation list and an allowed name need {flags}trusted-ca-file:"
            + " specify the CA that issues the callers' certificates",
        { Protocols: not (SslProtocols.Tls12 or SslProtocols.Tls13 or (SslProtocols.Tls12 | SslProtocols.Tls13)) } =>
            $"TlsOptions.Protocols is {options.Protocols}: specify Tls12, Tls13 or both",
        _ => null,
    };

    private static byte[] ReadRevoked(string file)
    {
        try
        {
            var bytes = File.ReadAllBytes(file);
            Load(bytes);
            return bytes;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or CryptographicException)
        {
            throw new InvalidDataException(
                $"{file} is not a certificate revocation list: {e.Message}", e);
        }
    }

    /// <summary>Reads every list of a file. A damaged list is an error, because its certificates would pass.</summary>
    private static List<CertificateRevocationListBuilder> Load(byte[] file)
    {
        const string Begin = "-----BEGIN X509 CRL-----";
        if (Encoding.ASCII.GetString(file).Split(Begin) is [_, _, ..] parts)
        {
            return [.. parts[1..].Select(static pem => CertificateRevocationListBuilder.LoadPem(Begin + pem, out _))];
        }

        var (lists, at) = (new List<CertificateRevocationListBuilder>(), 0);
        do
        {
            lists.Add(CertificateRevocationListBuilder.Load(file.AsSpan(at), out _, out var length));
            at += length;
        }
        while (at < file.Length);

        return lists;
    }
}
