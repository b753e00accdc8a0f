using Microsoft.AspNetCore.Http;

namespace Vigil.Server.Hosting.Tls;

/// <summary>Enforces required client certificates on listeners that the application configures.</summary>
internal static class RequiredCertificates
{
    /// <summary>Refuses gRPC calls without a verified certificate, if the options require a certificate.</summary>
    public static RequestDelegate Guard(RequestDelegate serve, TlsOptions? tls) =>
        tls is not { RestrictsCallers: true } ? serve : http =>
        {
            if (http.Features.Get<VerifiedClient>() is not null)
            {
                return serve(http);
            }

            http.Response.ContentType = "application/grpc";
            http.Response.Headers["grpc-status"] = "16";
            http.Response.Headers["grpc-message"] =
                "vigil: the server's options require a client certificate, but this listener verifies none: call"
                + " UseVigilTls on it";
            return Task.CompletedTask;
        };
}
