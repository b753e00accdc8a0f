namespace Vigil.Client;

/// <summary>Opens the consecutive streams of a watch, each on the current endpoint.</summary>
internal sealed class WatchStreams(
    IEndpoints endpoints,
    VigilClientOptions options,
    CallHeaders headers,
    TimeProvider time,
    Backoff backoff)
{
    /// <summary>The endpoint of the last stream, even if it could not be opened.</summary>
    private Endpoint? _last;

    /// <summary>Starts a stream without sending anything.</summary>
    public async ValueTask<ClientWatchStream> OpenAsync(CancellationToken cancellationToken)
    {
        var endpoint = _last = endpoints.Take();
        var metadata = await headers.GetAsync(endpoint, cancellationToken);
        return new ClientWatchStream(endpoint, options.RequestTimeout, metadata, time, cancellationToken);
    }

    /// <inheritdoc cref="Refusals.IsTransient"/>
    public bool IsTransient(Exception failure) => Refusals.IsTransient(failure, endpoints.Count);

    /// <inheritdoc cref="CallHeaders.HasExpired(string)"/>
    public bool HasExpired(string reason) => headers.HasExpired(reason);

    /// <summary>Switches to the next endpoint and pauses, after a stream broke or could not be opened.</summary>
    /// <param name="failures">The number of consecutive streams that failed; at least 1.</param>
    /// <param name="cancellationToken">Ends the pause.</param>
    public Task LeaveAsync(int failures, CancellationToken cancellationToken)
    {
        if (_last is { } failed)
        {
            endpoints.Leave(failed);
        }

        return backoff.WaitAsync(failures, cancellationToken);
    }
}
