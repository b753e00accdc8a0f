using System.Text;
using Grpc.Core;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.WebUtilities;

namespace Vigil.Server.Hosting.Gateway;

/// <summary>Writes the errors of the JSON gateway in the format of etcd 3.6.</summary>
/// <remarks>Errors also have the fields of etcd 3.4's, so that its clients can read them.</remarks>
internal static class HttpAnswers
{
    /// <summary>Writes the error of a call.</summary>
    public static Task WriteAsync(HttpContext http, Status refusal)
    {
        http.Response.StatusCode = HttpCodeOf(refusal.StatusCode);
        return WriteAsync(http, "application/json", JsonFormat.Build(writer =>
        {
            writer.WriteStartObject();
            writer.WriteString("error", refusal.Detail);
            writer.WriteString("message", refusal.Detail);
            writer.WriteNumber("code", (int)refusal.StatusCode);
            writer.WriteEndObject();
        }));
    }

    /// <summary>Writes an error for a request that is not a call.</summary>
    public static Task WriteAsync(HttpContext http, int code, string text)
    {
        http.Response.StatusCode = code;
        http.Response.Headers.XContentTypeOptions = "nosniff";
        return WriteAsync(http, "text/plain; charset=utf-8", Encoding.UTF8.GetBytes(text));
    }

    /// <summary>Writes a body of any type.</summary>
    public static async Task WriteAsync(HttpContext http, string type, ReadOnlyMemory<byte> body)
    {
        http.Response.ContentType = type;
        http.Response.ContentLength = body.Length;
        await http.Response.Body.WriteAsync(body, http.RequestAborted);
    }

    /// <summary>Formats the error with which a stream ends, and sets the status if the stream has not begun.</summary>
    public static ReadOnlyMemory<byte> PrepareEnd(HttpContext http, Status refusal)
    {
        var code = HttpCodeOf(refusal.StatusCode);
        if (!http.Response.HasStarted)
        {
            http.Response.StatusCode = code;
            http.Response.ContentType = "application/json";
        }

        return JsonFormat.Build(writer =>
        {
            writer.WriteStartObject();
            writer.WriteStartObject("error");
            writer.WriteNumber("code", (int)refusal.StatusCode);
            writer.WriteString("message", refusal.Detail);
            writer.WriteNumber("grpc_code", (int)refusal.StatusCode);
            writer.WriteNumber("http_code", code);
            writer.WriteString("http_status", ReasonPhrases.GetReasonPhrase(code));
            writer.WriteEndObject();
            writer.WriteEndObject();
        });
    }

    private static int HttpCodeOf(StatusCode code) => code switch
    {
        StatusCode.OK => StatusCodes.Status200OK,
        StatusCode.Cancelled => StatusCodes.Status499ClientClosedRequest,
        StatusCode.InvalidArgument or StatusCode.FailedPrecondition or StatusCode.OutOfRange =>
            StatusCodes.Status400BadRequest,
        StatusCode.DeadlineExceeded => StatusCodes.Status504GatewayTimeout,
        StatusCode.NotFound => StatusCodes.Status404NotFound,
        StatusCode.AlreadyExists or StatusCode.Aborted => StatusCodes.Status409Conflict,
        StatusCode.PermissionDenied => StatusCodes.Status403Forbidden,
        StatusCode.Unauthenticated => StatusCodes.Status401Unauthorized,
        StatusCode.ResourceExhausted => StatusCodes.Status429TooManyRequests,
        StatusCode.Unimplemented => StatusCodes.Status501NotImplemented,
        StatusCode.Unavailable => StatusCodes.Status503ServiceUnavailable,
        _ => StatusCodes.Status500InternalServerError,
    };
}
