using Grpc.Core;
using Grpc.Core.Interceptors;
using Vigil.Api.Peers;

namespace Vigil.Sim.Harness.Suites.LastingFaults;

/// <summary>Imitates a leader of an earlier release, which reads only the first lease of a forwarded batch.</summary>
internal sealed class SingleRenewals : Interceptor
{
    /// <inheritdoc/>
    public override AsyncUnaryCall<TResponse> AsyncUnaryCall<TRequest, TResponse>(
        TRequest request,
        ClientInterceptorContext<TRequest, TResponse> context,
        AsyncUnaryCallContinuation<TRequest, TResponse> continuation)
    {
        (request as LeaseCall)?.MoreIds.Clear();
        return continuation(request, context);
    }
}
