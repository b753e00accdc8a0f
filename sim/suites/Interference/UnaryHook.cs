using Grpc.Core;
using Grpc.Core.Interceptors;

namespace Vigil.Sim.Suites;

/// <summary>Lets a test act before and after each unary call of a client. An exception fails the call.</summary>
internal sealed class UnaryHook : Interceptor
{
    /// <summary>Receives each request before it is sent.</summary>
    public Action<object>? Before { get; set; }

    /// <summary>Receives each request that has succeeded, before the client gets the response.</summary>
    public Action<object>? After { get; set; }

    /// <inheritdoc/>
    public override AsyncUnaryCall<TResponse> AsyncUnaryCall<TRequest, TResponse>(
        TRequest request,
        ClientInterceptorContext<TRequest, TResponse> context,
        AsyncUnaryCallContinuation<TRequest, TResponse> continuation)
    {
        return new(SendAsync(), Task.FromResult(new Metadata()), static () => default, static () => [], () => { });

        async Task<TResponse> SendAsync()
        {
            Before?.Invoke(request);
            using var call = continuation(request, context);
            var response = await call;
            After?.Invoke(request);
            return response;
        }
    }
}
