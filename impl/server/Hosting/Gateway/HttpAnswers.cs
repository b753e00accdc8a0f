using System.Buffers;
using System.Text;
using System.Text.Json;
using Google.Protobuf;
using Grpc.Core;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.WebUtilities;
using Vigil.Server.Hosting.Transport;
using Vigil.Server.Memory;

namespace Vigil.Server.Hosting.Gateway;

/// <summary>Writes responses of the JSON gateway in the format of etcd 3.6.</summary>
/// <remarks>Errors also have the fields of etcd 3.4's, so that its clients can read them.</remarks>
internal static class HttpAnswers
{
    /// <summary>Writes the response of a call.</summary>
    public static async Task WriteAsync(HttpContext http, IMessage message)
    {
        var text = await EncodeAsync(http, message, JsonFormat.Write, http.RequestAborted);
        AddMetadata(http);
        http.Response.ContentType = "application/json";
        http.Response.ContentLength = text.Length;
        if (http.WebSockets.IsWebSocketRequest)
        {
            await SendWholeAsync(http, text, http.RequestAborted);
        }
        else
        {
            await http.Response.StartAsync(http.RequestAborted);
            await TransportOf(http).SendAsync(text, http.Response.BodyWriter, http.RequestAborted);
        }
    }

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

    /// <summary>Writes a message of a stream.</summary>
    public static async Task WriteLineAsync(HttpContext http, IMessage message, CancellationToken cancellationToken)
    {
        if (!http.Response.HasStarted)
        {
            AddMetadata(http);
            http.Response.ContentType = "application/json";
        }

        var line = await EncodeAsync(http, message, WriteResult, cancellationToken);
        line.Write("\n"u8);
        await SendWholeAsync(http, line, cancellationToken);
    }

    /// <summary>Writes the error with which a stream ends.</summary>
    public static async Task WriteEndAsync(HttpContext http, Status refusal)
    {
        var code = HttpCodeOf(refusal.StatusCode);
        if (!http.Response.HasStarted)
        {
            http.Response.StatusCode = code;
            http.Response.ContentType = "application/json";
        }

        await http.Response.Body.WriteAsync(
            JsonFormat.Build(writer =>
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
            }),
            http.RequestAborted);
    }

    private static void WriteResult(Utf8JsonWriter writer, IMessage message)
    {
        writer.WriteStartObject();
        writer.WritePropertyName("result");
        JsonFormat.Write(writer, message);
        writer.WriteEndObject();
    }

    /// <remarks>Many large responses at once would occupy the thread pool for an election timeout.</remarks>
    private static async ValueTask<BlockBuffer> EncodeAsync(
        HttpContext http, IMessage message, Action<Utf8JsonWriter, IMessage> write, CancellationToken cancellationToken)
    {
        var transport = TransportOf(http);
        var isLarge = message.CalculateSize() > BlockPool.BlockBytes;
        return isLarge && transport.EncodingWork is { } work ? await work.DoAsync(Encode, cancellationToken) : Encode();

        BlockBuffer Encode()
        {
            var text = transport.CreateBuffer();
            JsonFormat.Build(text, writer => write(writer, message));
            return text;
        }
    }

    /// <summary>Sends a text with one write, since clients take each HTTP chunk for one message.</summary>
    /// <remarks>The progress of that write is unknown, so the client gets a second for every 4 MiB.</remarks>
    private static async Task SendWholeAsync(HttpContext http, BlockBuffer text, CancellationToken cancellationToken)
    {
        var allowedSeconds = (int)(text.Length >> 22);
        var whole = new ArrayBufferWriter<byte>(checked((int)text.Length));
        text.MoveTo(whole);
        var write = http.Response.BodyWriter.WriteAsync(whole.WrittenMemory, cancellationToken);
        await TransportOf(http).WaitForClientAsync(write, allowedSeconds);
    }

    private static HttpTransport TransportOf(HttpContext http) => http.Features.GetRequiredFeature<HttpTransport>();

    private static void AddMetadata(HttpContext http) =>
        http.Response.Headers["Grpc-Metadata-Content-Type"] = "application/grpc";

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
