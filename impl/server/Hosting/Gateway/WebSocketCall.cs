using System.IO.Pipelines;
using System.Net.WebSockets;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Vigil.Seams;

namespace Vigil.Server.Hosting.Gateway;

/// <summary>Serves a call of the JSON gateway over a WebSocket: each message is one request or response.</summary>
/// <remarks>
/// A browser can't set headers there, so it sends its token as the subprotocols <c>Bearer, token</c>. Source: etcd
/// <c>server/embed/serve.go</c>.
/// </remarks>
internal static class WebSocketCall
{
    private const string Bearer = "Bearer";

    /// <summary>The time that a client gets to confirm the end of the call.</summary>
    private static readonly TimeSpan CloseTimeout = TimeSpan.FromSeconds(1);

    /// <summary>Accepts the WebSocket, and makes it the bodies of the request and its response.</summary>
    /// <param name="http">The request to upgrade.</param>
    /// <param name="isDuplex">Whether the call takes more than one request.</param>
    /// <param name="serve">Serves the call.</param>
    /// <param name="time">The host's clock.</param>
    public static async Task ServeAsync(HttpContext http, bool isDuplex, RequestDelegate serve, TimeProvider time)
    {
        var token = http.WebSockets.WebSocketRequestedProtocols is [Bearer, var given] ? given : null;
        if (token is not null)
        {
            http.Request.Headers.Authorization = token;
        }

        using var socket = await http.WebSockets.AcceptWebSocketAsync(token is null ? null : Bearer);
        var aborted = http.RequestAborted;
        using var closed = CancellationTokenSource.CreateLinkedTokenSource(aborted);
        var requests = new Pipe();
        var responses = WebSocketStream.Create(socket, WebSocketMessageType.Text);
        http.Features.Set(socket);
        http.Features.Set<IRequestBodyPipeFeature>(new Body(requests.Reader));
        http.Features.Set<IHttpResponseFeature>(new HttpResponseFeature());
        http.Features.Set<IHttpResponseBodyFeature>(new StreamResponseBodyFeature(responses));
        var receiving = ReceiveAsync(socket, requests.Writer, isDuplex, closed);
        http.RequestAborted = closed.Token;
        try
        {
            await serve(http);
            await socket.CloseOutputAsync(WebSocketCloseStatus.NormalClosure, null, aborted);
        }
        catch (Exception e) when (e is WebSocketException or OperationCanceledException)
        {
            // The client disconnected.
        }
        finally
        {
            await requests.Reader.CompleteAsync();
            using var timeout = LongTimers.CancelAfter(CloseTimeout, time);
            await using var late = timeout.Token.Register(closed.Cancel);
            await receiving;
        }
    }

    /// <summary>Passes messages on until the client closes the socket, which cancels the call.</summary>
    private static async Task ReceiveAsync(
        WebSocket socket, PipeWriter requests, bool isDuplex, CancellationTokenSource closed)
    {
        var buffer = new byte[4096];
        try
        {
            for (var isOver = false; socket.CloseStatus is null;)
            {
                var part = await socket.ReceiveAsync(buffer.AsMemory(), closed.Token);
                if (!isOver && part.MessageType != WebSocketMessageType.Close)
                {
                    await requests.WriteAsync(buffer.AsMemory(0, part.Count), closed.Token);
                    isOver = part.EndOfMessage && !isDuplex;
                    await (isOver ? requests.CompleteAsync() : ValueTask.CompletedTask);
                }
            }
        }
        catch (Exception e) when (e is WebSocketException or OperationCanceledException)
        {
            // The connection broke, or the call is over.
        }

        await closed.CancelAsync();
    }

    private sealed record Body(PipeReader Reader) : IRequestBodyPipeFeature;
}
