using Google.Protobuf;
using Grpc.Core;
using Vigil.Api;
using Vigil.Seams;

namespace Vigil.Client;

/// <summary>Places the watches of a client on streams, and checks the members that serve them. Thread-safe.</summary>
internal sealed class WatchStreamPool(
    IEndpoints endpoints,
    VigilClientOptions options,
    CallHeaders headers,
    TimeProvider time,
    Backoff backoff)
{
    /// <summary>The streams that accept further watches.</summary>
    private readonly List<MultiplexedStream> _shared = [];

    /// <summary>Guards all streams of the client, and their watches.</summary>
    public object Gate { get; } = new();

    public VigilClientOptions Options => options;

    public TimeProvider Time => time;

    /// <summary>Gets the server for the next watch.</summary>
    public Endpoint TakeEndpoint() => endpoints.Take();

    /// <summary>Requests a watch on the shared stream of a server, or on a stream of its own.</summary>
    public async ValueTask<WatchOnStream> OpenAsync(
        Endpoint endpoint,
        WatchCreateRequest request,
        bool requireLeader,
        bool isAlone,
        CancellationToken cancellationToken)
    {
        var metadata = await headers.GetAsync(endpoint, cancellationToken);
        if (requireLeader && !options.RequireLeader)
        {
            metadata = [.. metadata ?? [], .. VigilClientOptions.LeaderRequired];
        }

        WatchOnStream watch;
        lock (Gate)
        {
            var stream = isAlone
                ? null
                : _shared.Find(shared => shared.Endpoint == endpoint && shared.RequiresLeader == requireLeader);
            if (stream is null)
            {
                stream = new MultiplexedStream(this, endpoint, requireLeader, metadata);
                stream.Run(stream.Progress.CheckAsync);
                if (!isAlone)
                {
                    _shared.Add(stream);
                }
            }

            watch = stream.Add(request);
        }

        watch.Start(cancellationToken);
        return watch;
    }

    /// <summary>Whether a stream accepts further watches. Requires <see cref="Gate"/>.</summary>
    public bool IsShared(MultiplexedStream stream) => _shared.Contains(stream);

    /// <summary>Adds no further watches to a stream. Requires <see cref="Gate"/>.</summary>
    public void StopSharing(MultiplexedStream stream) => _shared.Remove(stream);

    /// <summary>Reads a member's revision. A linearizable read also checks that the member is up to date.</summary>
    /// <remarks>
    /// Having a leader is not enough: a member whose own messages are lost still receives heartbeats, but no changes.
    /// </remarks>
    /// <returns>Null after a rejection, such as for a missing permission or an overload.</returns>
    /// <exception cref="RpcException">The member is unavailable, or did not respond in time.</exception>
    public async Task<ResponseHeader?> ProbeAsync(
        Endpoint endpoint, ByteString key, bool isLinearizable, CancellationToken cancellationToken)
    {
        var probe = StoreMark.Probe(key);
        probe.Serializable = !isLinearizable;
        try
        {
            var response = await CallAsync(endpoint, call => endpoint.Kv.RangeAsync(probe, call), cancellationToken);
            return response.Header;
        }
        catch (RpcException e) when (headers.HasExpired(e) || !IsInterruption(e))
        {
            // A rejection does not show that the member is behind.
            return null;
        }
    }

    /// <summary>Whether a member sends requested progress only after all earlier events.</summary>
    /// <remarks>etcd does so since 3.4.25 and 3.5.8 (#15220). Only Vigil and etcd 3.6 have a storage version.</remarks>
    /// <returns>Null if the member did not say.</returns>
    public async Task<bool?> OrdersProgressAsync(Endpoint endpoint, CancellationToken cancellationToken)
    {
        try
        {
            var status = await CallAsync(
                endpoint, call => endpoint.Maintenance.StatusAsync(new(), call), cancellationToken);
            return status.StorageVersion.Length > 0
                || (Version.TryParse(status.Version.Split('-', '+')[0], out var version)
                    && version >= (version.Minor == 4 ? new Version(3, 4, 25) : new Version(3, 5, 8)));
        }
        catch (RpcException e) when (EtcdErrors.PermissionDenied.Is(e))
        {
            // The older versions give their status to every caller.
            return true;
        }
        catch (Exception e) when (e is RpcException or IOException or HttpRequestException)
        {
            // The next check asks again. Until then, positions advance only on request.
            return null;
        }
    }

    /// <summary>
    /// Whether a new stream may succeed, as after one that was not opened in time. A request that this server
    /// rejected would be rejected by the next one too.
    /// </summary>
    public bool IsInterruption(Exception failure) =>
        Refusals.IsTransient(failure, endpoints.Count) || failure is OperationCanceledException;

    /// <inheritdoc cref="CallHeaders.HasExpired(string)"/>
    public bool HasExpired(string reason) => headers.HasExpired(reason);

    /// <summary>Switches to the next endpoint, after a stream broke or could not be opened.</summary>
    public void Leave(Endpoint failed) => endpoints.Leave(failed);

    /// <inheritdoc cref="Backoff.Count"/>
    public int CountFailure(int failures) => backoff.Count(failures);

    /// <inheritdoc cref="Backoff.WaitAsync"/>
    public Task PauseAsync(int failures, CancellationToken cancellationToken) =>
        backoff.WaitAsync(failures, cancellationToken);

    /// <summary>Makes one attempt on one member. An expired token doesn't use up the attempt.</summary>
    private async Task<T> CallAsync<T>(
        Endpoint endpoint, Func<CallOptions, AsyncUnaryCall<T>> send, CancellationToken cancellationToken)
    {
        using var timeout = LongTimers.CancelAfter(options.RequestTimeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        for (var logins = 1; ; logins++)
        {
            try
            {
                var metadata = await headers.GetAsync(endpoint, either.Token);
                using var call = send(new CallOptions(metadata, cancellationToken: either.Token));
                return await call.ResponseAsync;
            }
            catch (RpcException e) when (headers.HasExpired(e) && logins < CallHeaders.MaxLogins)
            {
                // A token can expire between any two checks. Skipping the check would leave a stream unchecked forever.
            }
            catch (Exception e) when (either.IsCancellationRequested)
            {
                Requests.ThrowIfCanceled(e, cancellationToken);
                throw Requests.TimedOut(e);
            }
        }
    }
}
