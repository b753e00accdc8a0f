using System.Net;
using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Https;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Vigil.Seams.Hosting;

namespace Vigil.Server.Hosting.Tls;

/// <summary>Adds TLS to listeners. Thread-safe.</summary>
/// <param name="options">The TLS options.</param>
/// <param name="files">The certificates that the options refer to.</param>
/// <param name="trusted">The name of the flag for the trusted authorities, for error messages.</param>
internal sealed class ServerTls(TlsOptions options, RenewedFiles<TlsState> files, string trusted)
{
    /// <summary>The time-out of the TLS handshake.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    private readonly CipherSuitesPolicy? _ciphers = CipherSuites.PolicyOf(options.CipherSuites);
    private readonly HostResolver _resolver = new();
    private readonly CertificateTerm _term = new(options.CertFile, TimeProvider.System);

    /// <summary>Loads the certificates.</summary>
    /// <inheritdoc cref="TlsState.Open"/>
    public static ServerTls Open(TlsOptions options, string flags, IEnumerable<string> hosts) =>
        new(options, TlsState.Open(options, flags, hosts), $"{flags}trusted-ca-file");

    /// <summary>
    /// Returns a warning about this member's own certificate that was not returned before; null if there is none.
    /// </summary>
    /// <remarks>Unreadable files are reported when a client connects.</remarks>
    public string? TakeWarning() => _term.Look(files.Read(static _ => { }).Own.TargetCertificate);

    /// <summary>Adds TLS to a listener; middleware added afterwards sees decrypted data.</summary>
    public void Use(ListenOptions listen)
    {
        var time = listen.ApplicationServices.GetRequiredService<TimeProvider>();
        var refusals = new TlsRefusals(listen.ApplicationServices.GetRequiredService<ILogger<ServerTls>>(), time);
        List<SslApplicationProtocol> protocols = listen.Protocols == HttpProtocols.Http1
            ? [SslApplicationProtocol.Http11]
            : [SslApplicationProtocol.Http2, SslApplicationProtocol.Http11];
        listen.UseHttps(new TlsHandshakeCallbackOptions
        {
            HandshakeTimeout = Timeout,
            OnConnection = hello => ValueTask.FromResult(Answer(hello.Connection, protocols, refusals)),
        });
        listen.Use(next => connection => AdmitAsync(listen, connection, next, refusals, time));
    }

    private SslServerAuthenticationOptions Answer(
        ConnectionContext client, List<SslApplicationProtocol> protocols, TlsRefusals refusals)
    {
        var state = files.Read(refusals.Warn);
        if (_term.Look(state.Own.TargetCertificate) is { } warning)
        {
            refusals.Warn(warning);
        }

        return new SslServerAuthenticationOptions
        {
            ServerCertificateContext = state.Own,
            ApplicationProtocols = protocols,
            EnabledSslProtocols = options.Protocols,
            CipherSuitesPolicy = _ciphers,
            ClientCertificateRequired = options.RequiresCertificate,
            CertificateChainPolicy = CertificateCheck.PolicyOf(state.Authorities),
            RemoteCertificateValidationCallback = (_, certificate, chain, errors) =>
            {
                var why = options.RequiresCertificate ? FindProblem(state, certificate, chain, errors) : null;
                if (why is not null)
                {
                    refusals.Add($"A connection from {AddressOf(client)} was rejected: it {why}.");
                }

                client.Features.Set(new CheckedChain(TlsState.SerialsOf(chain), state));
                return why is null;
            },

            // Resumed sessions would skip the check of certificates, which may have been revoked since.
            AllowTlsResume = false,
            AllowRenegotiation = false,
        };
    }

    private string? FindProblem(
        TlsState state, X509Certificate? certificate, X509Chain? chain, SslPolicyErrors errors) =>
        CertificateCheck.WhyRefused(certificate, chain, errors, host: null, trusted)
        ?? state.FindRevoked(TlsState.SerialsOf(chain))
        ?? (certificate is X509Certificate2 shown ? CheckAllowedName(options, shown) : null);

    /// <summary>Checks the name in a valid certificate against the allowed one.</summary>
    /// <returns>The mismatch, as a sentence without its subject; null if the name is allowed.</returns>
    internal static string? CheckAllowedName(TlsOptions options, X509Certificate2 shown) => options switch
    {
        { AllowedCommonName: { } name } when ClientCertificate.CommonNameOf(shown) != name =>
            $"has a certificate with subject {shown.Subject}, but its common name must be {name}",
        { AllowedHostName: { } host } when !shown.MatchesHostname(host, allowCommonName: false) =>
            $"has a certificate with subject {shown.Subject}, which is not valid for {host}",
        _ => null,
    };

    private async Task AdmitAsync(
        ListenOptions listen,
        ConnectionContext connection,
        ConnectionDelegate next,
        TlsRefusals refusals,
        TimeProvider time)
    {
        var shown = connection.Features.Get<ITlsConnectionFeature>()?.ClientCertificate;
        if (shown is not null && options.RequiresCertificate)
        {
            if ((options.ChecksAddress ?? PeerListener.IsMarked(listen))
                && connection.RemoteEndPoint is IPEndPoint { Address: var address }
                && await PeerAddress.CheckAsync(shown, address, _resolver, connection.ConnectionClosed) is { } why)
            {
                refusals.Add($"A connection from {address} was rejected: it {why}.");
                return;
            }

            connection.Features.Set(new VerifiedClient(ClientCertificate.CommonNameOf(shown)));
        }

        await using var revocation = options.CrlFile is not null && connection.Features.Get<CheckedChain>() is { } chain
            ? CloseWhenRevoked(connection, chain, refusals, time)
            : null;
        await next(connection);
    }

    /// <summary>Closes a connection when a new revocation list contains one of its certificates.</summary>
    private ITimer CloseWhenRevoked(
        ConnectionContext connection, CheckedChain chain, TlsRefusals refusals, TimeProvider time) => time.CreateTimer(
        _ =>
        {
            if (chain.FindRevoked(files.Read(refusals.Warn)) is { } why)
            {
                refusals.Add($"A connection from {AddressOf(connection)} was closed: it {why}.");
                connection.Abort();
            }
        },
        state: null,
        CheckedChain.Interval,
        CheckedChain.Interval);

    private static string AddressOf(ConnectionContext client) =>
        client.RemoteEndPoint is IPEndPoint { Address: var address } ? address.ToString() : "an unknown address";
}
