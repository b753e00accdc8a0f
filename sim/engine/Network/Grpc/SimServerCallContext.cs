using Grpc.Core;
using Vigil.Seams;

namespace Vigil.Sim.Engine;

/// <summary>A call's context, as a service sees it.</summary>
internal sealed class SimServerCallContext(string method, Exchange exchange) : ServerCallContext, ICallTransport
{
    public bool IsPaced => true;

    public TimeSpan StalledFor => exchange.StalledFor;

    /// <summary>Null with an interceptor, which must see each response.</summary>
    public IMessageOutput? Output => exchange.Interceptor is null ? new MessageOutput(exchange.Responses) : null;

    public void Abort() => exchange.AbortAtServer();

    public void DisposeWhenSent(IDisposable resource) => exchange.DisposeWhenSent(resource);

    protected override string MethodCore => method;

    protected override string HostCore => "vigil.sim";

    protected override string PeerCore => exchange.ClientName;

    protected override DateTime DeadlineCore => exchange.Deadline?.UtcDateTime ?? DateTime.MaxValue;

    protected override Metadata RequestHeadersCore => exchange.Headers;

    protected override CancellationToken CancellationTokenCore => exchange.ServerToken;

    protected override Metadata ResponseTrailersCore => exchange.Trailers ??= [];

    protected override Status StatusCore { get; set; }

    protected override WriteOptions? WriteOptionsCore { get; set; } = WriteOptions.Default;

    protected override AuthContext AuthContextCore { get; } = new(null, []);

    protected override ContextPropagationToken CreatePropagationTokenCore(ContextPropagationOptions? options) =>
        throw new NotSupportedException(
            "A call in the simulation can't be propagated. Pass its cancellation token and headers explicitly.");

    protected override Task WriteResponseHeadersAsyncCore(Metadata responseHeaders)
    {
        ArgumentNullException.ThrowIfNull(responseHeaders);
        if (exchange.Responses.HasBegun)
        {
            throw new InvalidOperationException("Response headers can only be sent once per call.");
        }

        exchange.ResponseHeaders = [.. responseHeaders];
        exchange.Responses.Begin();
        return exchange.Responses.SuspendAsync();
    }
}
