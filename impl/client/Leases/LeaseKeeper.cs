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
    /// <summary>Guards the fields below.</summary>
    private readonly object _gate = new();
    private LeaseStream? _stream;
    private int _users;

    /// <summary>The time in which each server can use up the time-out of one attempt.</summary>
    private TimeSpan RoundTimeout => options.RequestTimeout == Timeout.InfiniteTimeSpan
        ? Timeout.InfiniteTimeSpan
        : TimeSpan.FromSeconds(Math.Min(options.RequestTimeout.TotalSeconds * endpoints.Count, LeaseTerm.SecondsMax));

    /// <summary>Renews a lease once; if the stream breaks, on another one.</summary>
    public async Task<LeaseKeepAliveResponse> RenewAsync(long leaseId, CancellationToken cancellationToken)
    {
        var (begin, logins) = (time.GetTimestamp(), 1);
        using var timeout = LongTimers.CancelAfter(options.RequestTimeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        Enter();
        try
        {
            var attempt = 1;
            while (true)
            {
                var stream = Current();
                var answers = stream.Answers;
                try
                {
                    return await stream.RenewAsync(leaseId, either.Token);
                }
                catch (RpcException e) when (headers.HasExpired(e) && logins++ < CallHeaders.MaxLogins)
                {
                    // The server is available, so this doesn't count as an attempt.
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
                    if (backoff.IsLastAttempt(attempt, begin))
                    {
                        throw Refusals.ToCallerException(e);
                    }
                }

                await PauseAsync(attempt++, either.Token, cancellationToken);
            }
        }
        finally
        {
            Leave();
        }
    }

    /// <inheritdoc cref="ILeaseIssuer.RenewAsync"/>
    /// <remarks>The time-out limits each attempt, and the pauses grow over all of them.</remarks>
    public async Task<(LeaseKeepAliveResponse Answer, long Since)> RepeatAsync(
        long leaseId, TimeSpan failover, Action<Exception> onRetry, CancellationToken cancellationToken)
    {
        var isShorter = failover < options.RequestTimeout || options.RequestTimeout == Timeout.InfiniteTimeSpan;
        var limit = endpoints.Count > 1 && failover > TimeSpan.Zero && isShorter ? failover : options.RequestTimeout;
        Enter();
        try
        {
            for (var attempt = 1; ; attempt++)
            {
                var (stream, since) = (Current(), time.GetTimestamp());
                var answers = stream.Answers;
                using var timeout = LongTimers.CancelAfter(limit, time);
                using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
                try
                {
                    return (await stream.RenewAsync(leaseId, either.Token), since);
                }
                catch (RpcException e) when (headers.HasExpired(e))
                {
                    // The next attempt logs in again.
                    onRetry(e);
                }
                catch (Exception e) when (MayPass(e) || either.IsCancellationRequested)
                {
                    Requests.ThrowIfCanceled(e, cancellationToken);
                    onRetry(timeout.IsCancellationRequested ? Requests.TimedOut() : e);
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

    /// <summary>Renews a lease for as long as the caller enumerates, and keeps the stream open meanwhile.</summary>
    /// <exception cref="RpcException">No server renewed the lease in time, or a server rejected a renewal.</exception>
    public async IAsyncEnumerable<LeaseKeepAliveResponse> KeepAsync(
        ILeaseIssuer issuer, long leaseId, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        Enter();
        try
        {
            var renewals = LeaseTerm.KeepAsync(issuer, leaseId, RoundTimeout, ToUnavailable, cancellationToken);
            await foreach (var renewal in renewals)
            {
                yield return renewal;
            }
        }
        finally
        {
            Leave();
        }

        static RpcException ToUnavailable(Exception loss) =>
            new(new Status(StatusCode.Unavailable, loss.Message, loss));
    }

    /// <summary>Whether another attempt or another server may succeed.</summary>
    /// <remarks>
    /// A renewal is idempotent, and giving up loses the lease. So only a verdict on the user or the request is final.
    /// </remarks>
    private bool MayPass(Exception failure) => Refusals.IsTransient(failure, endpoints.Count)
        || (!Refusals.IsFromLearner(failure) && failure is RpcException
        {
            StatusCode: not (StatusCode.PermissionDenied or StatusCode.Unauthenticated or StatusCode.InvalidArgument
                or StatusCode.NotFound or StatusCode.OutOfRange or StatusCode.Unimplemented),
        });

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
            await backoff.WaitWithinTimeoutAsync(attempt, either);
        }
        catch (OperationCanceledException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            throw Requests.TimedOut();
        }
    }
}
