using Grpc.Core;

namespace Vigil.Sim.Etcd;

/// <summary>Sends the calls of each method to the members in turn, so that a retry reaches another member.</summary>
internal sealed class RoundRobinInvoker(CallInvoker[] members) : CallInvoker
{
    private readonly Dictionary<string, int> _next = new(StringComparer.Ordinal);

    public override TResponse BlockingUnaryCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method, string? host, CallOptions options, TRequest request) =>
        Next(method).BlockingUnaryCall(method, host, options, request);

    public override AsyncUnaryCall<TResponse> AsyncUnaryCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method, string? host, CallOptions options, TRequest request) =>
        Next(method).AsyncUnaryCall(method, host, options, request);

    public override AsyncServerStreamingCall<TResponse> AsyncServerStreamingCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method, string? host, CallOptions options, TRequest request) =>
        Next(method).AsyncServerStreamingCall(method, host, options, request);

    public override AsyncClientStreamingCall<TRequest, TResponse> AsyncClientStreamingCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method, string? host, CallOptions options) =>
        Next(method).AsyncClientStreamingCall(method, host, options);

    public override AsyncDuplexStreamingCall<TRequest, TResponse> AsyncDuplexStreamingCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method, string? host, CallOptions options) =>
        Next(method).AsyncDuplexStreamingCall(method, host, options);

    private CallInvoker Next(IMethod method)
    {
        var index = _next.GetValueOrDefault(method.FullName);
        _next[method.FullName] = (index + 1) % members.Length;
        return members[index];
    }
}
