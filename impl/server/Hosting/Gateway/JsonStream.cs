using Google.Protobuf;
using Grpc.Core;
using Microsoft.AspNetCore.Http;

namespace Vigil.Server.Hosting.Gateway;

/// <summary>Both directions of a stream in JSON: consecutive values as requests, and lines as responses.</summary>
/// <param name="http">The HTTP request.</param>
/// <param name="requests">Reads the client's messages.</param>
internal sealed class JsonStream<TRequest, TResponse>(HttpContext http, JsonRequests requests)
    : IAsyncStreamReader<TRequest>, IServerStreamWriter<TResponse>
    where TRequest : class
    where TResponse : class
{
    private readonly JsonResponse _response = new(http);
    private Task _lastWrite = Task.CompletedTask;
    private TRequest? _current;
    private bool _isFirstRead;

    public TRequest Current => _current ?? throw new InvalidOperationException("There is no message.");

    public WriteOptions? WriteOptions { get; set; }

    /// <summary>
    /// Reads the first message in advance, so that a malformed one is refused before the stream starts.
    /// </summary>
    public async Task BeginAsync()
    {
        await MoveNext(http.RequestAborted);
        _isFirstRead = true;
    }

    public async Task<bool> MoveNext(CancellationToken cancellationToken)
    {
        if (_isFirstRead)
        {
            _isFirstRead = false;
            return _current is not null;
        }

        // An idle stream must not keep its last request.
        _current = null;
        _current = (TRequest?)await requests.NextAsync(isAlone: false, cancellationToken);
        return _current is not null;
    }

    public Task WriteAsync(TResponse message) => WriteAsync(message, http.RequestAborted);

    public Task WriteAsync(TResponse message, CancellationToken cancellationToken) =>
        _lastWrite = _response.SendLineAsync((IMessage)message, cancellationToken);

    /// <summary>Runs the service, and ends the stream with its error, if any.</summary>
    public async Task<StatusCode> ServeAsync(Func<Task> serve)
    {
        Status? refusal = null;
        try
        {
            await serve();
        }
        catch (RpcException e)
        {
            refusal = e.Status;
        }
        finally
        {
            // A service that has to end doesn't wait for its last write. A failed write has ended the call.
            await _lastWrite.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        await _response.EndAsync(refusal is { } error ? HttpAnswers.PrepareEnd(http, error) : default);
        return refusal?.StatusCode ?? StatusCode.OK;
    }
}
