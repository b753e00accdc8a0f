using System.Net;
using Grpc.Core;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Vigil.Replica;

namespace Vigil.Server.Hosting;

/// <summary>
/// Logs calls that could not be parsed, at debug level: the fault is the client's, which gets the reason.
/// Thread-safe.
/// </summary>
/// <param name="time">The clock; only monotonic time matters.</param>
/// <param name="logger">
/// The logger, which gets at most <see cref="MaxLines"/> lines per second, so that a flood of calls does not flood
/// the log.
/// </param>
internal sealed class MalformedCalls(TimeProvider time, ILogger<MalformedCalls> logger)
{
    public const int MaxLines = 10;

    private readonly LineRate _rate = new(time, MaxLines, TimeSpan.FromSeconds(1));

    /// <summary>Checks how an endpoint's calls end, if debug logging is enabled.</summary>
    public RequestDelegate Watch(RequestDelegate serve) => context =>
        logger.IsEnabled(LogLevel.Debug) ? ServeAsync(context, serve) : serve(context);

    /// <summary>Logs a call, unless the rate limit is reached.</summary>
    /// <param name="method">The called method.</param>
    /// <param name="peer">The client's address.</param>
    /// <param name="end">The status and the reason.</param>
    public void Add(string method, string peer, string end)
    {
        if (_rate.Take() is not { } leftOut)
        {
            return;
        }

        if (logger.IsEnabled(LogLevel.Debug))
        {
            logger.LogDebug(
                "A call to {Method} from {Peer} could not be read, and ended with {End}{More}",
                method,
                peer,
                end,
                leftOut == 0 ? "" : $" ({leftOut} earlier messages suppressed)");
        }
    }

    private async Task ServeAsync(HttpContext context, RequestDelegate serve)
    {
        await serve(context);
        if (EndOf(context) is { } end)
        {
            var peer = context.Connection.RemoteIpAddress is { } address
                ? new IPEndPoint(address, context.Connection.RemotePort).ToString()
                : "an unknown address";
            Add(context.Request.Path, peer, end);
        }
    }

    /// <summary>Returns the status and reason of a call that could not be parsed; null for other calls.</summary>
    private static string? EndOf(HttpContext context)
    {
        if (context.Response.StatusCode >= StatusCodes.Status400BadRequest)
        {
            return $"HTTP {context.Response.StatusCode}";
        }

        return GrpcStatus.Read(context) is { } status && IsUnread(status.StatusCode, status.Detail)
            ? $"{status.StatusCode}: {status.Detail}"
            : null;
    }

    /// <summary>
    /// Whether a call was refused before it reached a service: by the parser, or by gRPC, whose messages have no
    /// "vigil: " or "etcdserver: " prefix. An unhandled exception of a service has the status Unknown as well, and is
    /// also logged on its own.
    /// </summary>
    private static bool IsUnread(StatusCode status, string text) =>
        text.StartsWith(WireBinding.Refusal, StringComparison.Ordinal)
        || (status is StatusCode.Internal or StatusCode.Unimplemented
                or StatusCode.ResourceExhausted or StatusCode.Unknown
            && !text.StartsWith("vigil: ", StringComparison.Ordinal)
            && !text.StartsWith("etcdserver: ", StringComparison.Ordinal));
}
