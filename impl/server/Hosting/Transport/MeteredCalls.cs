using Grpc.AspNetCore.Server;
using Grpc.Core;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.Options;
using Vigil.Replica;

namespace Vigil.Server.Hosting.Transport;

/// <summary>Connects the calls of a host to the member's <see cref="MemoryAccount"/>.</summary>
internal sealed class MeteredCalls(
    MemoryAccount memory,
    IOptions<VigilServerOptions> options,
    EarlyLogin? login = null,
    IOptions<GrpcServiceOptions>? grpc = null)
{
    /// <summary>The state of an idle long-lived call in Kestrel, in gRPC and in its service.</summary>
    public const int IdleCallBytes = 16 << 10;

    private readonly RequestBodies _bodies =
        new(memory, (long)options.Value.Limits.RequestBytesMax + ServerLimits.GrpcOverheadBytes)
        {
            TxnOpsMax = options.Value.Store.TxnOpsMax,
            Login = login,
            Compressions = grpc?.Value.CompressionProviders ?? [],
        };

    /// <summary>Meters the calls of a gRPC endpoint.</summary>
    public RequestDelegate Around(RequestDelegate serve, IMethod method) =>
        http => IsGrpc(http.Request) ? ServeGrpcAsync(http, serve, method) : serve(http);

    /// <summary>Creates the transport of a JSON call.</summary>
    public HttpTransport BeginJson(HttpContext http) => new(http, memory);

    /// <summary>Reserves the memory of a call, and receives its body if it has one request.</summary>
    /// <exception cref="RpcException">The call exceeds a limit, or its caller has no login.</exception>
    public async ValueTask AdmitAsync(HttpContext http, HttpTransport transport, IMethod method, bool isJson)
    {
        var isLongLived = OpenStreams.IsOf(method.FullName);
        if (isLongLived)
        {
            transport.DisposeWhenSent(new StreamMemory(memory).Cover(IdleCallBytes + SizeOf(http.Request.Headers)));
        }

        if (method.Type is not (MethodType.Unary or MethodType.ServerStreaming))
        {
            _bodies.MeterStream(http, transport);
            return;
        }

        var reservation = isJson
            ? await _bodies.ReceiveJsonAsync(http, transport, method)
            : await _bodies.ReceiveGrpcAsync(http, transport, method);
        if (reservation is not null && isLongLived)
        {
            // Callers that wait for a lock must not keep the requests of its owner out.
            reservation.Dispose();
            transport.BeginResponding();
        }
    }

    private static bool IsGrpc(HttpRequest request) =>
        request.ContentType?.StartsWith("application/grpc", StringComparison.OrdinalIgnoreCase) == true;

    private static long SizeOf(IHeaderDictionary headers) =>
        headers.Sum(static header => sizeof(char) * (header.Key.Length + header.Value.ToString().Length));

    private async Task ServeGrpcAsync(HttpContext http, RequestDelegate serve, IMethod method)
    {
        using var transport = new HttpTransport(http, memory);
        if (!await TryAdmitGrpcAsync(http, transport, method))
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

    private async ValueTask<bool> TryAdmitGrpcAsync(HttpContext http, HttpTransport transport, IMethod method)
    {
        try
        {
            await AdmitAsync(http, transport, method, isJson: false);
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
