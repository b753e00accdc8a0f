using Grpc.Core;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Vigil.Server.Hosting;

/// <summary>Reads and writes the gRPC status of a call.</summary>
internal static class GrpcStatus
{
    /// <summary>The status of a response; null if it has none yet.</summary>
    /// <remarks>It is in the trailers, or in the headers if the call ended without a response message.</remarks>
    public static Status? Read(HttpContext context)
    {
        var headers = context.Response.Headers;
        var trailers = context.Features.Get<IHttpResponseTrailersFeature>()?.Trailers;
        var source = headers.ContainsKey("grpc-status") ? headers : trailers ?? headers;
        return int.TryParse(source["grpc-status"], out var code)
            ? new Status((StatusCode)code, source["grpc-message"].ToString())
            : null;
    }

    /// <summary>Responds to a call that has not reached gRPC. The detail must be printable ASCII.</summary>
    public static void Write(HttpContext context, Status status)
    {
        context.Response.ContentType = "application/grpc";
        context.Response.Headers.GrpcStatus = status.StatusCode.ToString("D");
        context.Response.Headers.GrpcMessage = status.Detail;
    }
}
