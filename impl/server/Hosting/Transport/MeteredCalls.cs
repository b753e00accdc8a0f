using Grpc.Core;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.Options;
using Vigil.Server.Memory;

namespace Vigil.Server.Hosting.Transport;

/// <summary>Connects the calls of a host to the member's <see cref="MemoryAccount"/>.</summary>
internal sealed class MeteredCalls(MemoryAccount memory, IOptions<VigilServerOptions> options)
{
    private readonly RequestBodies _bodies =
        new(memory, (long)options.Value.Limits.RequestBytesMax + ServerLimits.GrpcOverheadBytes);

    /// <summary>Meters the calls of a gRPC endpoint.</summary>
    public RequestDelegate Around(RequestDelegate serve, IMethod method) =>
        http => IsGrpc(http.Request) ? ServeGrpcAsync(http, serve, method) : serve(http);

    /// <summary>Creates the transport of a JSON call.</summary>
    public HttpTransport BeginJson(HttpContext http) => new(http, memory);

    /// <summary>Receives the body of a JSON call that has one request.</summary>
    /// <exception cref="RpcException">There are too many requests.</exception>
    public async Task ReceiveJsonAsync(HttpContext http, HttpTransport transport, IMethod method)
    {
        if (HasOneRequest(method))
        {
            ReleaseIfLongLived(await _bodies.ReceiveJsonAsync(http, transport), transport, method);
        }
    }

    private static bool IsGrpc(HttpRequest request) =>
        request.ContentType?.StartsWith("application/grpc", StringComparison.OrdinalIgnoreCase) == true;

    private static bool HasOneRequest(IMethod method) => method.Type is MethodType.Unary or MethodType.ServerStreaming;

    /// <summary>Callers that wait for a lock must not keep the requests of its owner out.</summary>
    private static void ReleaseIfLongLived(IDisposable? reservation, HttpTransport transport, IMethod method)
    {
        if (reservation is not null && OpenStreams.IsOf(method.FullName))
        {
            reservation.Dispose();
            transport.BeginResponding();
        }
    }

    private async Task ServeGrpcAsync(HttpContext http, RequestDelegate serve, IMethod method)
    {
        using var transport = new HttpTransport(http, memory);
        if (HasOneRequest(method) && !await TryReceiveGrpcAsync(http, transport, method))
        {
            return;
        }

        var original = http.Features.GetRequiredFeature<IHttpResponseBodyFeature>();
        var paced = new PacedResponse(original, transport, memory.Plan.SmallResponseBytes);
        transport.Output = paced;
        http.Features.Set<IHttpResponseBodyFeature>(paced);
        try
        {
            await serve(http);
            if (method.Type != MethodType.Unary)
            {
                paced.EndStream();
            }
            else if (paced.NeedsFlush)
            {
                // gRPC doesn't flush the response of a unary call.
                await paced.FlushAsync();
            }
        }
        catch (InvalidOperationException) when (paced.IsCompleted)
        {
            // gRPC has completed the response at the call's deadline, so the rest is not sent.
        }
        catch (OperationCanceledException) when (paced.NeedsFlush)
        {
            // The call was aborted while its response was sent.
        }
        finally
        {
            http.Features.Set(original);
        }
    }

    private async ValueTask<bool> TryReceiveGrpcAsync(HttpContext http, HttpTransport transport, IMethod method)
    {
        try
        {
            ReleaseIfLongLived(await _bodies.ReceiveGrpcAsync(http, transport), transport, method);
            return true;
        }
        catch (RpcException rejection)
        {
            GrpcStatus.Write(http, rejection.Status);
        }
        catch (Exception e) when (e is IOException or OperationCanceledException)
        {
            GrpcStatus.Write(http, new Status(StatusCode.Cancelled, "vigil: the caller has disconnected"));
        }

        return false;
    }
}
