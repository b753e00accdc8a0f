using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using Grpc.Net.Client;

namespace Vigil.Tests.Support;

/// <summary>
/// Connects directly to servers on this machine, whatever proxy the environment names (<c>http_proxy</c>).
/// </summary>
internal static class Direct
{
    /// <param name="certificates">Validates the server's certificate; null for the default validation.</param>
    /// <param name="own">The client's certificate; null for none.</param>
    public static HttpClient Http(
        RemoteCertificateValidationCallback? certificates = null, X509Certificate2? own = null) =>
        new(Handler(certificates, own));

    /// <param name="url">The server's URL.</param>
    /// <param name="certificates">Validates the server's certificate; null for the default validation.</param>
    /// <param name="own">The client's certificate; null for none.</param>
    public static GrpcChannel Channel(
        string url, RemoteCertificateValidationCallback? certificates = null, X509Certificate2? own = null)
    {
        var handler = Handler(certificates, own);
        return GrpcChannel.ForAddress(url, new GrpcChannelOptions { HttpHandler = handler, DisposeHttpClient = true });
    }

    private static SocketsHttpHandler Handler(RemoteCertificateValidationCallback? certificates, X509Certificate2? own)
    {
        var handler = new SocketsHttpHandler { UseProxy = false, EnableMultipleHttp2Connections = true };
        handler.SslOptions.RemoteCertificateValidationCallback = certificates;
        handler.SslOptions.ClientCertificates = own is null ? [] : [own];
        return handler;
    }
}
