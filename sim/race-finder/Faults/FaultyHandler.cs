namespace Vigil.Sim.RaceFinder;

/// <summary>A fault of an HTTP request.</summary>
/// <param name="IsSent">False when the request does not arrive.</param>
/// <param name="Late">The delay of the response; null when there is no response.</param>
internal sealed record HttpFault(bool IsSent, TimeSpan? Late);

/// <summary>
/// Injects faults into HTTP requests. It wraps the innermost handler, which may be that of a test server or a fake,
/// so that the client's own handlers see the faults and may retry.
/// </summary>
/// <remarks>A client may outlive an execution, so each request looks up the current one.</remarks>
internal sealed class FaultyHandler(HttpMessageHandler answering) : DelegatingHandler(answering)
{
    private readonly ProcessHandlers _handlers = new(answering);

    protected override Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request, CancellationToken cancellationToken) =>
        FaultOf(request) is { } fault
            ? SendAsync(request, fault, cancellationToken)
            : ForwardAsync(request, cancellationToken);

    protected override HttpResponseMessage Send(HttpRequestMessage request, CancellationToken cancellationToken) =>
        FaultOf(request) is { } fault
            ? SendAsync(request, fault, cancellationToken).GetAwaiter().GetResult()
            : _handlers.Find()?.Send(request, cancellationToken) ?? base.Send(request, cancellationToken);

    private static HttpFault? FaultOf(HttpRequestMessage request) =>
        (Controller.Current as Hooks)?.Sending($"{request.Method} {request.RequestUri?.PathAndQuery}");

    private Task<HttpResponseMessage> ForwardAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
        _handlers.Find()?.SendAsync(request, cancellationToken) ?? base.SendAsync(request, cancellationToken);

    private async Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request, HttpFault fault, CancellationToken cancellationToken)
    {
        if (!fault.IsSent)
        {
            throw new HttpRequestException(HttpRequestError.ConnectionError, "Connection refused");
        }

        var response = await ForwardAsync(request, cancellationToken).ConfigureAwait(false);
        if (fault.Late is { } late)
        {
            await Task.Delay(late, cancellationToken).ConfigureAwait(false);
            return response;
        }

        response.Dispose();
        throw new HttpRequestException(
            HttpRequestError.ResponseEnded, "The connection was closed before a response arrived.");
    }
}
