using System.Runtime.CompilerServices;
using Grpc.Core;
using Vigil.Api;
using Vigil.Seams;

namespace Vigil.Client.Leases;

/// <summary>Renews all leases of a client over a single stream. Thread-safe.</summary>
/// <remarks>The first renewal opens the stream; it is closed when no lease is kept alive any more.</remarks>
internal sealed class LeaseKeeper(
    IEndpoints endpoints,
    VigilClientOptions options,
    CallHeaders headers,
    TimeProvider time,
    Backoff backoff)
{
    /// <summary>A longer time to live is as good as infinite; etcd has the same limit.</summary>
    private const double SecondsMax = 9_000_000_000;

    /// <summary>Guards the fields below.</summary>
    private readonly object _gate = new();
    private LeaseStream? _stream;
    private int _users;

    /// <summary>Renews a lease once; if the stream breaks, on another one.</summary>
    public async Task<LeaseKeepAliveResponse> RenewAsync(long leaseId, CancellationToken cancellationToken)
    {
        using var timeout = LongTimers.CancelAfter(options.RequestTimeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        Enter();
        try
        {
            for (var attempt = 1; ; attempt++)
            {
                var stream = Current();
                var answers = stream.Answers;
                try
                {
                    return await stream.RenewAsync(leaseId, either.Token);
                }
                catch (RpcException e) when (headers.HasExpired(e) && attempt < options.AttemptsMax)
                {
                    continue;
                }
                catch (Exception e) when (Refusals.IsTransient(e, endpoints.Count) || either.IsCancellationRequested)
                {
                    Requests.ThrowIfCanceled(e, cancellationToken);
                    if (timeout.IsCancellationRequested)
                    {
                        CloseUnresponsive(stream, answers);
                        throw Requests.TimedOut(e);
                    }

                    // Renewals are idempotent, so it is safe to try the next server.
                    endpoints.Leave(stream.Endpoint);
                    if (attempt >= options.AttemptsMax)
                    {
                        throw Refusals.ToCallerException(e);
                    }
                }

                await PauseAsync(attempt, either.Token, cancellationToken);
            }
        }
        finally
        {
            Leave();
        }
    }

    /// <summary>
    /// Renews a lease once, retrying for as long as no server can be reached: the time-out limits each attempt, and
    /// the pauses grow over all of them.
    /// </summary>
    /// <returns>The response, and the time at which the successful attempt began.</returns>
    public async Task<(LeaseKeepAliveResponse Answer, long Since)> RepeatAsync(
        long leaseId, CancellationToken cancellationToken)
    {
        Enter();
        try
        {
            for (var attempt = 1; ; attempt++)
            {
                var (stream, since) = (Current(), time.GetTimestamp());
                var answers = stream.Answers;
                using var timeout = LongTimers.CancelAfter(options.RequestTimeout, time);
                using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
                try
                {
                    return (await stream.RenewAsync(leaseId, either.Token), since);
                }
                catch (RpcException e) when (headers.HasExpired(e))
                {
                    // The next attempt logs in again.
                }
                catch (Exception e) when (
                    Refusals.IsTransient(e, endpoints.Count) || Refusals.IsOverload(e)
                    || either.IsCancellationRequested)
                {
                    Requests.ThrowIfCanceled(e, cancellationToken);
                    if (timeout.IsCancellationRequested)
                    {
                        CloseUnresponsive(stream, answers);
                    }
                    else
                    {
                        endpoints.Leave(stream.Endpoint);
                    }
                }

                await backoff.WaitAsync(attempt, cancellationToken);
            }
        }
        finally
        {
            Leave();
        }
    }

    /// <summary>Renews a lease whenever a third of its time to live has passed, until it has ended.</summary>
    /// <exception cref="RpcException">No server renewed the lease in time, or a server rejected a renewal.</exception>
    public async IAsyncEnumerable<LeaseKeepAliveResponse> KeepAsync(
        long leaseId,
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        Enter();
        try
        {
            var (since, term) = (0L, TimeSpan.Zero);
            while (true)
            {
                (var renewal, since) = await RenewInTimeAsync(leaseId, since, term, cancellationToken);
                var received = time.GetTimestamp();
                term = TimeSpan.FromSeconds(Math.Clamp(renewal.TTL, 0, SecondsMax));
                yield return renewal;
                if (term == TimeSpan.Zero)
                {
                    yield break;
                }

                // The time that the consumer took is part of the pause.
                var pause = (term / 3) - time.GetElapsedTime(received);
                await LongTimers.DelayAsync(pause > TimeSpan.Zero ? pause : TimeSpan.Zero, time, cancellationToken);
            }
        }
        finally
        {
            Leave();
        }
    }

    /// <summary>Renews a lease once, and gives up when the lease may have expired.</summary>
    /// <param name="leaseId">The lease.</param>
    /// <param name="since">When the last successful renewal was sent.</param>
    /// <param name="term">The time to live that this renewal granted; zero if there was none.</param>
    /// <param name="cancellationToken">Cancels the renewal.</param>
    private async Task<(LeaseKeepAliveResponse Answer, long Since)> RenewInTimeAsync(
        long leaseId, long since, TimeSpan term, CancellationToken cancellationToken)
    {
        // After a late response or a slow consumer, no time is left, and only a server can tell if the lease exists.
        var patience = term == TimeSpan.Zero ? RoundTimeout : term;
        var left = term == TimeSpan.Zero ? TimeSpan.Zero : term - time.GetElapsedTime(since);
        using var expiry = LongTimers.CancelAfter(left > TimeSpan.Zero ? left : patience, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(expiry.Token, cancellationToken);
        try
        {
            return await RepeatAsync(leaseId, either.Token);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw LeaseStream.Unavailable(
                $"No server has renewed lease {leaseId:x} for {patience.TotalSeconds} s, so it may have expired. Stop"
                + " the work that depends on the lease.");
        }
    }

    /// <summary>The time in which each server can use up the time-out of one attempt.</summary>
    private TimeSpan RoundTimeout => options.RequestTimeout == Timeout.InfiniteTimeSpan
        ? Timeout.InfiniteTimeSpan
        : TimeSpan.FromSeconds(Math.Min(options.RequestTimeout.TotalSeconds * endpoints.Count, SecondsMax));

    private void Enter()
    {
        lock (_gate)
        {
            _users++;
        }
    }

    private void Leave()
    {
        LeaseStream? last = null;
        lock (_gate)
        {
            _users--;
            if (_users == 0)
            {
                (last, _stream) = (_stream, null);
            }
        }

        last?.Break(LeaseStream.Unavailable("The last lease is no longer kept alive."));
    }

    private LeaseStream Current()
    {
        lock (_gate)
        {
            if (_stream is null || _stream.IsOver)
            {
                _stream = new LeaseStream(endpoints.Take(), headers);
            }

            return _stream;
        }
    }

    /// <summary>
    /// Closes a stream that answered no renewal for a whole time-out, so that other callers switch to the next server
    /// too.
    /// </summary>
    private void CloseUnresponsive(LeaseStream stream, long answers)
    {
        if (stream.Answers == answers)
        {
            endpoints.Leave(stream.Endpoint);
            stream.Break(LeaseStream.Unavailable("The server does not respond to lease renewals."));
        }
    }

    private async Task PauseAsync(int attempt, CancellationToken either, CancellationToken cancellationToken)
    {
        try
        {
            await backoff.WaitAsync(attempt, either);
        }
        catch (OperationCanceledException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            throw Requests.TimedOut();
        }
    }
}
