using System.Security.Authentication;
using Grpc.Core;
using Vigil.Seams.Hosting;

namespace Vigil.Cli;

/// <summary>Describes failed requests to the user.</summary>
internal static class Failures
{
    /// <summary>.NET's message for a connection that was closed before the HTTP/2 handshake.</summary>
    private const string EndedAtOnce = "did not complete the HTTP/2 handshake";

    private const string TlsAdvice =
        "If the server uses TLS, specify --cacert. If it requires a client certificate, specify --cert and --key,"
        + " issued by a CA that it trusts. The server's log has the reason";

    public static string Describe(RpcException failure) => failure switch
    {
        { StatusCode: StatusCode.Unavailable, Status.DebugException: { } cause } => Describe(cause),
        { StatusCode: StatusCode.DeadlineExceeded } => failure.Status.Detail,
        _ when failure.Status.Detail.StartsWith("etcdserver: ", StringComparison.Ordinal) => failure.Status.Detail,
        _ => $"rpc error: code = {failure.StatusCode} desc = {failure.Status.Detail}",
    };

    private static string Describe(Exception cause)
    {
        for (var inner = cause; inner is not null; inner = inner.InnerException)
        {
            switch (inner)
            {
                case CertificateRefusedException:
                    return inner.Message;
                case AuthenticationException:
                    return $"TLS handshake failed ({inner.Message}); if the server does not use TLS, write its endpoint"
                        + " with http://";
                case { Message: var message } when message.Contains(EndedAtOnce, StringComparison.Ordinal):
                    return $"the server closed the connection during the handshake. {TlsAdvice}";
            }
        }

        // A server that refuses a certificate may also close the connection just when the request is written.
        var text = $"no server could be reached ({cause.Message}): check --endpoints, and that a server is running";
        return cause is HttpRequestException { InnerException: IOException } ? $"{text} {TlsAdvice}" : text;
    }
}
