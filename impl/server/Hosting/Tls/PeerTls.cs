using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using Vigil.Seams.Hosting;

namespace Vigil.Server.Hosting.Tls;

/// <summary>
/// The TLS configuration for calls to other members: the client certificate, and the validation of their
/// certificates. Thread-safe.
/// </summary>
/// <param name="options">The TLS options for members.</param>
/// <param name="files">The certificates that the options refer to.</param>
/// <param name="complain">Called with warnings about refused members and about files.</param>
internal sealed class PeerTls(TlsOptions options, RenewedFiles<TlsState> files, Action<string> complain)
{
    private readonly CipherSuitesPolicy? _ciphers = CipherSuites.PolicyOf(options.CipherSuites);

    /// <summary>New options for one handshake, with the certificates that are in the files now.</summary>
    public SslClientAuthenticationOptions Options => OptionsOf(files.Read(complain));

    private SslClientAuthenticationOptions OptionsOf(TlsState state) => new()
    {
        ClientCertificateContext = state.Own,
        EnabledSslProtocols = options.Protocols,
        CipherSuitesPolicy = _ciphers,
        CertificateChainPolicy = CertificateCheck.PolicyOf(state.Authorities),
        RemoteCertificateValidationCallback = (connection, certificate, chain, errors) =>
        {
            var host = (connection as SslStream)?.TargetHostName;
            var why = FindProblem(state, certificate, chain, errors, host);
            if (why is not null)
            {
                complain($"Can't connect to the member at {host}: it {why}.");
            }

            return why is null;
        },
    };

    private string? FindProblem(
        TlsState state, X509Certificate? certificate, X509Chain? chain, SslPolicyErrors errors, string? host)
    {
        // Self-signed certificates can't be verified.
        if (options.CertFile is null)
        {
            return null;
        }

        return CertificateCheck.WhyRefused(certificate, chain, errors, host, "--peer-trusted-ca-file")
            ?? state.FindRevoked(TlsState.SerialsOf(chain))
            ?? (certificate is X509Certificate2 shown ? ServerTls.CheckAllowedName(options, shown) : null);
    }
}
