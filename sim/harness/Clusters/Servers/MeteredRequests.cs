using Google.Protobuf;
using Grpc.Core;
using Grpc.Core.Interceptors;
using Vigil.Server.Memory;
using Vigil.Sim.Harness.Checks.Oracle;

namespace Vigil.Sim.Harness.Clusters.Servers;

/// <summary>Reserves memory for each request of a client, as a host does before it reads the body.</summary>
/// <remarks>Also checks the size of the admitted requests, independently of the account.</remarks>
internal sealed class MeteredRequests(MemoryAccount memory, Action<Law, string> fail) : Interceptor
{
    private long _admittedBytes;

    /// <inheritdoc/>
    public override async Task<TResponse> UnaryServerHandler<TRequest, TResponse>(
        TRequest request, ServerCallContext context, UnaryServerMethod<TRequest, TResponse> continuation)
    {
        var isFromClient = context.Method.StartsWith("/etcdserverpb.", StringComparison.Ordinal);
        var bytes = isFromClient ? ((IMessage)request).CalculateSize() : 0;
        using var reservation =
            await memory.ReserveRequestAsync(bytes, memory.TransportOf(context), context.CancellationToken);
        _admittedBytes += bytes;
        try
        {
            if (_admittedBytes > memory.Plan.RequestBytes)
            {
                fail(Law.MemoryBounded, $"Requests take {_admittedBytes} bytes, of {memory.Plan.RequestBytes}.");
            }

            return await continuation(request, context);
        }
        finally
        {
            _admittedBytes -= bytes;
        }
    }
}
