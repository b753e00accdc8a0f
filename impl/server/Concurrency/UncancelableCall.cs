using Grpc.Core;

namespace Vigil.Server.Concurrency;

/// <summary>
/// A caller's context without its cancellation and deadline: for a write whose outcome must be known even if the
/// caller cancels, so that it can be undone. It copies the caller's data, since it may outlive the call.
/// </summary>
internal sealed class UncancelableCall(ServerCallContext caller) : ServerCallContext
{
    /// <summary>The common name in the caller's certificate; null without one.</summary>
    public string? CommonName { get; } = ClientCertificate.CommonNameOf(caller);

    protected override string MethodCore { get; } = caller.Method;

    protected override string HostCore { get; } = caller.Host;

    protected override string PeerCore { get; } = caller.Peer;

    protected override DateTime DeadlineCore { get; } = caller.Deadline;

    protected override Metadata RequestHeadersCore { get; } = caller.RequestHeaders;

    protected override CancellationToken CancellationTokenCore => CancellationToken.None;

    protected override Metadata ResponseTrailersCore { get; } = [];

    protected override Status StatusCore { get; set; }

    protected override WriteOptions? WriteOptionsCore { get; set; }

    protected override AuthContext AuthContextCore { get; } = caller.AuthContext;

    protected override IDictionary<object, object> UserStateCore { get; } = caller.UserState;

    protected override ContextPropagationToken CreatePropagationTokenCore(ContextPropagationOptions? options) =>
        throw new NotSupportedException("Call propagation is not supported.");

    protected override Task WriteResponseHeadersAsyncCore(Metadata responseHeaders) => Task.CompletedTask;
}
