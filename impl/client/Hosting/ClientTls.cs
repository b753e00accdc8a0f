using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using Microsoft.Extensions.Logging;
using Vigil.Seams.Hosting;

namespace Vigil.Client.Hosting;

/// <summary>
/// The TLS options of a client's connections. The certificate files are read for each handshake, if they have changed.
/// Thread-safe.
/// </summary>
internal sealed class ClientTls
{
    private readonly VigilTlsOptions _options;
    private readonly ILogger? _log;
    private readonly RenewedFiles<Certificates> _files;

    /// <summary>Reads the certificate files.</summary>
    /// <param name="options">The files.</param>
    /// <param name="log">Receives a warning when replaced files can't be used; null for no log.</param>
    /// <exception cref="ArgumentException">
    /// A file can't be used, or either the certificate or its key is missing.
    /// </exception>
    public ClientTls(VigilTlsOptions options, ILogger? log)
    {
        if (options.CertFile is null != options.KeyFile is null)
        {
            throw new ArgumentException("A client certificate and its private key must be specified together.");
        }

        _options = options;
        _log = log;
        try
        {
            _files = new RenewedFiles<Certificates>(
                [.. new[] { options.CertFile, options.KeyFile, options.TrustedCaFile }.OfType<string>()],
                () => new Certificates(
                    options is { CertFile: { } cert, KeyFile: { } key } ? CertificateFiles.ReadOwn(cert, key) : null,
                    options.TrustedCaFile is { } file ? CertificateFiles.ReadAuthorities(file) : null));
        }
        catch (InvalidDataException e)
        {
            throw new ArgumentException(e.Message, e);
        }
    }

    /// <summary>New options for one handshake.</summary>
    public SslClientAuthenticationOptions Options
    {
        get
        {
            var (own, authorities) = _files.Read(problem => _log?.LogWarning("{Problem}", problem));
            return new SslClientAuthenticationOptions
            {
                ClientCertificateContext = own,
                CertificateChainPolicy = CertificateCheck.PolicyOf(authorities),
                RemoteCertificateValidationCallback = (connection, certificate, chain, errors) =>
                {
                    var host = (connection as SslStream)?.TargetHostName;
                    var why = _options.SkipVerification
                        ? null
                        : CertificateCheck.WhyRefused(certificate, chain, errors, host, "--cacert");

                    // Returning false would lose the reason; an exception carries it to the caller.
                    return why is null ? true : throw new CertificateRefusedException($"the server at {host} {why}");
                },
            };
        }
    }

    private sealed record Certificates(SslStreamCertificateContext? Own, X509Certificate2Collection? Authorities);
}
