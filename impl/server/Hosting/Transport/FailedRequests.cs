using System.IO.Pipelines;
using Grpc.Core;
using Microsoft.AspNetCore.Http;
using Vigil.Replica;

namespace Vigil.Server.Hosting.Transport;

/// <summary>Sends the status of a failed call, and discards what the client still sends of its request.</summary>
/// <remarks>
/// Kestrel forgets a stream 5 seconds after its call has ended. It then answers late data by closing the connection,
/// which fails all calls of a busy client.
/// </remarks>
internal static class FailedRequests
{
    /// <summary>Wraps a gRPC endpoint. It must be the outermost step, so that logs and metrics come first.</summary>
    public static RequestDelegate Around(RequestDelegate serve, IMethod method, TimeProvider time) =>
        method.Type is MethodType.Unary or MethodType.ServerStreaming ? http => ServeAsync(http, serve, time) : serve;

    private static async Task ServeAsync(HttpContext http, RequestDelegate serve, TimeProvider time)
    {
        var body = http.Request.BodyReader;
        await serve(http);

        // Only a call that fails before its response has its status in the headers.
        if (http.Response.Headers.GrpcStatus.Count > 0)
        {
            await DiscardAsync(http, body, time);
        }
    }

    private static async Task DiscardAsync(HttpContext http, PipeReader body, TimeProvider time)
    {
        using var deadline = new CancellationTokenSource(MemoryShare.MaxWait, time);
        try
        {
            await http.Response.CompleteAsync();
            ReadResult read;
            do
            {
                read = await body.ReadAsync(deadline.Token);
                body.AdvanceTo(read.Buffer.End);
            }
            while (!read.IsCompleted);
        }
        catch (Exception e) when (e is IOException or OperationCanceledException or InvalidOperationException)
        {
            // The client has reset the stream or stays silent, or gRPC has given up a read. The status is sent.
        }
    }
}
