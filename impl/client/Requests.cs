using Grpc.Core;
using Vigil.Client.Leases;
using Vigil.Seams;

namespace Vigil.Client;

/// <summary>
/// Sends requests until they are answered, rejected, timed out, or no longer safe to retry. Thread-safe.
/// </summary>
internal sealed class Requests(
    IEndpoints endpoints,
    VigilClientOptions options,
    CallHeaders headers,
    TimeProvider time,
    Backoff backoff,
    WatchStarts? watchStarts = null,
    LeaseHistories? leases = null)
{
    /// <summary>A call that is canceled sooner says nothing about its server.</summary>
    private static readonly TimeSpan MinSilence = TimeSpan.FromMilliseconds(250);

    /// <summary>Whether the requests ask for the <see cref="Api.SpaceReserve"/>.</summary>
    public bool UsesReserve { get; init; }

    /// <summary>Sends a request.</summary>
    /// <param name="request">Passed to <paramref name="send"/>.</param>
    /// <param name="isRead">Whether the request is idempotent, and so always safe to retry.</param>
    /// <param name="send">Starts one attempt.</param>
    /// <param name="cancellationToken">Cancels the call; a write may still be applied.</param>
    public Task<TResponse> SendAsync<TRequest, TResponse>(
        TRequest request,
        bool isRead,
        Func<Endpoint, TRequest, CallOptions, AsyncUnaryCall<TResponse>> send,
        CancellationToken cancellationToken)
    {
        using (CallerContext.Leave())
        {
            return TryAsync(request, isRead, send, cancellationToken);
        }
    }

    /// <summary>
    /// Sends a request until it is answered or rejected, for as long as that takes:
    /// <see cref="VigilClientOptions.RequestTimeout"/> limits each attempt, and the pauses grow over all of them.
    /// </summary>
    /// <param name="request">Must be idempotent.</param>
    /// <param name="send">Starts one attempt.</param>
    /// <param name="cancellationToken">Cancels the call; a write may still be applied.</param>
    /// <param name="repeatsAfter">Selects the rejections after which it is sent again too; null for none.</param>
    public async Task<TResponse> RepeatAsync<TRequest, TResponse>(
        TRequest request,
        Func<Endpoint, TRequest, CallOptions, AsyncUnaryCall<TResponse>> send,
        CancellationToken cancellationToken,
        Func<RpcException, bool>? repeatsAfter = null)
    {
        await FollowWatchesAsync(request, retriesForever: true, cancellationToken);
        var mayTakeEffect = false;
        for (var attempt = 1; ; attempt = NextAttempt(attempt))
        {
            var endpoint = endpoints.Take();
            using var timeout = LongTimers.CancelAfter(options.RequestTimeout, time);
            using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
            try
            {
                return await SendOnceAsync(endpoint, request, send, either.Token);
            }
            catch (RpcException e) when (headers.HasExpired(e))
            {
                // The next attempt logs in again.
            }
            catch (Exception e) when (
                Refusals.IsTransient(e, endpoints.Count) || Refusals.IsOverload(e) || either.IsCancellationRequested
                || (e is RpcException rejection && repeatsAfter?.Invoke(rejection) == true))
            {
                ThrowIfCanceled(e, cancellationToken);
                endpoints.Leave(endpoint);
                mayTakeEffect |= !Refusals.HadNoEffect(e);
            }
            catch (RpcException e)
            {
                mayTakeEffect |= HasUnknownOutcome(e);
                FailedCalls.Throw(e, [endpoint], mayTakeEffect && request is not Api.RangeRequest);
            }

            if (PauseAfter(attempt) is { } failures)
            {
                await backoff.WaitAsync(failures, cancellationToken);
            }
        }
    }

    private Task FollowWatchesAsync<TRequest>(
        TRequest request, bool retriesForever, CancellationToken cancellationToken) =>
        watchStarts is not null && WatchStarts.MustPrecede(request)
            ? watchStarts.ResolveAsync(retriesForever, cancellationToken)
            : Task.CompletedTask;

    private async Task<TResponse> SendOnceAsync<TRequest, TResponse>(
        Endpoint endpoint,
        TRequest request,
        Func<Endpoint, TRequest, CallOptions, AsyncUnaryCall<TResponse>> send,
        CancellationToken cancellationToken)
    {
        var begin = time.GetTimestamp();
        try
        {
            var metadata = await headers.GetAsync(endpoint, cancellationToken);
            metadata = UsesReserve ? Api.SpaceReserve.AddTo(metadata) : metadata;
            using var call = send(endpoint, request, new CallOptions(metadata, cancellationToken: cancellationToken));
            var response = await call.ResponseAsync;
            leases?.Record(request, response);
            return response;
        }
        catch (RpcException e) when (UsesReserve && Api.EtcdErrors.NoSpace.Is(e))
        {
            throw new RpcException(
                e.Status,
                e.Trailers,
                "The store is too full for a session or a queue's consumer. Compact its history. On etcd, also"
                + " defragment each member, raise --quota-backend-bytes if the store is still full, and run 'etcdctl"
                + $" alarm disarm'. {e.Message}");
        }
        catch (Exception) when (cancellationToken.IsCancellationRequested && time.GetElapsedTime(begin) >= MinSilence)
        {
            // A caller whose own timeout is shorter than the client's would otherwise never leave a silent server.
            endpoints.Leave(endpoint);
            throw;
        }
    }

    private async Task<TResponse> TryAsync<TRequest, TResponse>(
        TRequest request,
        bool isRead,
        Func<Endpoint, TRequest, CallOptions, AsyncUnaryCall<TResponse>> send,
        CancellationToken cancellationToken)
    {
        var begin = time.GetTimestamp();
        using var timeout = LongTimers.CancelAfter(options.RequestTimeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        await FollowWatchesAsync(request, retriesForever: false, cancellationToken);
        Endpoint[] tried = [];
        var (attempt, logins) = (1, 1);
        while (true)
        {
            var endpoint = endpoints.Take();
            try
            {
                return await SendOnceAsync(endpoint, request, send, either.Token);
            }
            catch (RpcException e) when (headers.HasExpired(e) && logins < CallHeaders.MaxLogins)
            {
                // The server has done nothing and is available, so this doesn't count as an attempt.
                logins++;
                continue;
            }
            catch (Exception e) when (Refusals.IsTransient(e, endpoints.Count) || either.IsCancellationRequested)
            {
                ThrowIfCanceled(e, cancellationToken);

                endpoints.Leave(endpoint);
                tried = [.. tried.Union([endpoint])];
                var mayTakeEffect = !isRead && !Refusals.HadNoEffect(e);
                if (either.IsCancellationRequested)
                {
                    FailedCalls.Throw(TimedOut(e), tried, mayTakeEffect);
                }

                if (mayTakeEffect || backoff.IsLastAttempt(attempt, begin))
                {
                    FailedCalls.Throw(e, tried, mayTakeEffect);
                }
            }
            catch (RpcException e)
            {
                FailedCalls.Throw(e, [endpoint], mayTakeEffect: !isRead && HasUnknownOutcome(e));
            }

            await PauseAsync(attempt, tried, either.Token, cancellationToken);
            attempt = NextAttempt(attempt);
        }
    }

    private static bool HasUnknownOutcome(RpcException rejection) =>
        rejection.StatusCode == StatusCode.Unknown && !Refusals.HadNoEffect(rejection);

    /// <summary>
    /// The number of times that every endpoint has failed, if this attempt completes a round; otherwise null: no
    /// pause.
    /// </summary>
    private int? PauseAfter(int attempt) => attempt % endpoints.Count != 0 ? null : attempt / endpoints.Count;

    /// <summary>Numbers the next attempt. Without a limit of attempts, the number only selects the pause.</summary>
    /// <remarks>
    /// Each round tries every endpoint once. When the pause has stopped growing, all further rounds are alike, so the
    /// number returns to the start of the round. It then can't overflow, and a request that is retried forever has
    /// finitely many states, which an exhaustive check of the client needs.
    /// </remarks>
    private int NextAttempt(int attempt) => options.AttemptsMax == int.MaxValue && PauseAfter(attempt) is { } failures
        ? ((backoff.Count(failures) - 1) * endpoints.Count) + 1
        : attempt + 1;

    private async Task PauseAsync(
        int attempt, Endpoint[] tried, CancellationToken either, CancellationToken cancellationToken)
    {
        if (PauseAfter(attempt) is not { } failures)
        {
            return;
        }

        try
        {
            await backoff.WaitWithinTimeoutAsync(failures, either);
        }
        catch (OperationCanceledException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            FailedCalls.Throw(TimedOut(), tried, mayTakeEffect: false);
        }
    }

    /// <summary>
    /// Throws an <see cref="OperationCanceledException"/> if the caller canceled the call; the failure that coincided
    /// with it becomes the inner exception.
    /// </summary>
    public static void ThrowIfCanceled(Exception failure, CancellationToken cancellationToken)
    {
        if (cancellationToken.IsCancellationRequested)
        {
            throw new OperationCanceledException(failure.Message, failure, cancellationToken);
        }
    }

    /// <summary>Creates the exception for a call that timed out.</summary>
    /// <param name="cause">The failure that coincided with the time-out; null if it occurred during a pause.</param>
    public static RpcException TimedOut(Exception? cause = null) =>
        new(new Status(StatusCode.DeadlineExceeded, "context deadline exceeded", cause));
}
