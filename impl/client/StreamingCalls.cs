using System.Runtime.CompilerServices;
using Grpc.Core;
using Vigil.Api;
using Vigil.Seams;

namespace Vigil.Client;

/// <summary>Makes calls whose response is a stream that can't be resumed, such as a snapshot. Thread-safe.</summary>
internal sealed class StreamingCalls(IEndpoints endpoints, CallHeaders headers, WatchStarts watchStarts)
{
    /// <summary>Returns the responses of the server in use. Calls again only if the login has expired.</summary>
    public CallerStream<T> StreamAsync<T>(
        Func<Endpoint, CallOptions, AsyncServerStreamingCall<T>> begin,
        bool followsWatches,
        CancellationToken cancellationToken)
    {
        var endpoint = endpoints.Take();
        return new CallerStream<T>(token => ReadStreamAsync(endpoint, begin, followsWatches, token), cancellationToken);
    }

    private async IAsyncEnumerable<T> ReadStreamAsync<T>(
        Endpoint endpoint,
        Func<Endpoint, CallOptions, AsyncServerStreamingCall<T>> begin,
        bool followsWatches,
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        if (followsWatches)
        {
            await watchStarts.ResolveAsync(retriesForever: false, cancellationToken);
        }

        for (var logins = 1; ; logins++)
        {
            var metadata = await SwitchOnFailureAsync(endpoint, headers.GetAsync(endpoint, cancellationToken));
            using var call = begin(endpoint, new CallOptions(metadata, cancellationToken: cancellationToken));
            bool hasNext;
            try
            {
                hasNext = await SwitchOnFailureAsync(endpoint, HasNextAsync(call, cancellationToken));
            }
            catch (RpcException e) when (headers.HasExpired(e) && logins < CallHeaders.MaxLogins)
            {
                continue;
            }

            for (; hasNext; hasNext = await SwitchOnFailureAsync(endpoint, HasNextAsync(call, cancellationToken)))
            {
                yield return call.ResponseStream.Current;
            }

            yield break;
        }
    }

    private static async ValueTask<bool> HasNextAsync<T>(
        AsyncServerStreamingCall<T> call, CancellationToken cancellationToken) =>
        await call.ResponseStream.MoveNext(cancellationToken);

    /// <summary>
    /// Switches to the next server if the connection breaks, so that the caller's next attempt uses that one.
    /// </summary>
    private async ValueTask<T> SwitchOnFailureAsync<T>(Endpoint endpoint, ValueTask<T> work)
    {
        try
        {
            return await work;
        }
        catch (Exception e) when (BrokenConnection.Ended(e))
        {
            endpoints.Leave(endpoint);
            throw BrokenConnection.ToUnavailable(e);
        }
    }
}
