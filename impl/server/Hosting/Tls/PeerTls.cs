using System.Net;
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

    /// <summary>Connects with the current certificates, and disconnects if the member's is revoked later.</summary>
    /// <inheritdoc cref="TlsConnector.OpenAsync"/>
    public async ValueTask<Stream> OpenAsync(DnsEndPoint to, TimeSpan timeLimit, CancellationToken cancellationToken)
    {
        var (state, serials) = (files.Read(complain), Array.Empty<byte[]>());
        var handshake = OptionsOf(state, chain => serials = TlsState.SerialsOf(chain));
        var connection = await TlsConnector.OpenAsync(to, to.Host, handshake, timeLimit, cancellationToken);
        if (options.CrlFile is not null)
        {
            _ = CloseWhenRevokedAsync(connection, new CheckedChain(serials, state), to.Host);
        }

        return connection;
    }

    private async Task CloseWhenRevokedAsync(Stream connection, CheckedChain chain, string host)
    {
        using var timer = new PeriodicTimer(CheckedChain.Interval, TimeProvider.System);
        while (await timer.WaitForNextTickAsync() && connection.CanRead)
        {
            if (chain.FindRevoked(files.Read(complain)) is { } why)
            {
                complain($"The connection to the member at {host} was closed: it {why}.");
                await connection.DisposeAsync();
            }
        }
    }

    private SslClientAuthenticationOptions OptionsOf(TlsState state, Action<X509Chain?> onChain) => new()
    {
        ClientCertificateContext = state.Own,
        EnabledSslProtocols = options.Protocols,
        CipherSuitesPolicy = _ciphers,
        CertificateChainPolicy = CertificateCheck.PolicyOf(state.Authorities),
        RemoteCertificateValidationCallback = (connection, certificate, chain, errors) =>
        {
            onChain(chain);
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
