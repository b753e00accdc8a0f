using Google.Protobuf;
using Grpc.Core;
using Vigil.Seams;

namespace Vigil.Client;

/// <summary>Opens the consecutive streams of a watch, each on the current endpoint.</summary>
internal sealed class WatchStreams(
    IEndpoints endpoints,
    VigilClientOptions options,
    CallHeaders headers,
    TimeProvider time,
    Backoff backoff)
{
    private static readonly TimeSpan ProbeInterval = TimeSpan.FromSeconds(10);

    /// <summary>The endpoint of the last stream, even if it could not be opened.</summary>
    private Endpoint? _last;

    /// <summary>Starts a stream without sending anything.</summary>
    public async ValueTask<ClientWatchStream> OpenAsync(bool requireLeader, CancellationToken cancellationToken)
    {
        var endpoint = _last = endpoints.Take();
        var metadata = await headers.GetAsync(endpoint, cancellationToken);
        if (requireLeader && !options.RequireLeader)
        {
            metadata = [.. metadata ?? [], .. VigilClientOptions.LeaderRequired];
        }

        return new ClientWatchStream(endpoint, options.RequestTimeout, metadata, time, cancellationToken);
    }

    /// <summary>Checks that a member is up to date, with a linearizable read of a key.</summary>
    /// <remarks>
    /// Having a leader is not enough: a member whose own messages are lost still receives heartbeats, but no changes.
    /// </remarks>
    /// <exception cref="RpcException">The member is unavailable, or did not respond in time.</exception>
    public async Task ProbeAsync(Endpoint endpoint, ByteString key, CancellationToken cancellationToken)
    {
        using var timeout = LongTimers.CancelAfter(options.RequestTimeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            var metadata = await headers.GetAsync(endpoint, either.Token);
            using var call = endpoint.Kv.RangeAsync(StoreMark.Probe(key), metadata, cancellationToken: either.Token);
            await call.ResponseAsync;
        }
        catch (Exception e) when (either.IsCancellationRequested)
        {
            Requests.ThrowIfCanceled(e, cancellationToken);
            throw Requests.TimedOut(e);
        }
        catch (RpcException e) when (headers.HasExpired(e) || !IsTransient(e))
        {
            // A rejection, such as for an expired token or an overload, does not show that the member is behind.
        }
    }

    /// <summary>Repeats <see cref="ProbeAsync"/> until it fails or is canceled.</summary>
    public async Task KeepProbingAsync(Endpoint endpoint, ByteString key, CancellationToken cancellationToken)
    {
        while (true)
        {
            await LongTimers.DelayAsync(ProbeInterval, time, cancellationToken);
            await ProbeAsync(endpoint, key, cancellationToken);
        }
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
