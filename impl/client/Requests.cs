using System.Net.Sockets;
using System.Runtime.ExceptionServices;
using Grpc.Core;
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
    WatchStarts? watchStarts = null)
{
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
    public async Task<TResponse> RepeatAsync<TRequest, TResponse>(
        TRequest request,
        Func<Endpoint, TRequest, CallOptions, AsyncUnaryCall<TResponse>> send,
        CancellationToken cancellationToken)
    {
        await FollowWatchesAsync(request, retriesForever: true, cancellationToken);
        for (var attempt = 1; ; attempt++)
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
                Refusals.IsTransient(e, endpoints.Count) || Refusals.IsOverload(e)
                || either.IsCancellationRequested)
            {
                ThrowIfCanceled(e, cancellationToken);
                endpoints.Leave(endpoint);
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
        var metadata = await headers.GetAsync(endpoint, cancellationToken);
        using var call = send(endpoint, request, new CallOptions(metadata, cancellationToken: cancellationToken));
        return await call.ResponseAsync;
    }

    private async Task<TResponse> TryAsync<TRequest, TResponse>(
        TRequest request,
        bool isRead,
        Func<Endpoint, TRequest, CallOptions, AsyncUnaryCall<TResponse>> send,
        CancellationToken cancellationToken)
    {
        using var timeout = LongTimers.CancelAfter(options.RequestTimeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        await FollowWatchesAsync(request, retriesForever: false, cancellationToken);
        for (var attempt = 1; ; attempt++)
        {
            var endpoint = endpoints.Take();
            try
            {
                return await SendOnceAsync(endpoint, request, send, either.Token);
            }
            catch (RpcException e) when (headers.HasExpired(e) && attempt < Math.Max(2, options.AttemptsMax))
            {
                // The server has done nothing, so even a client without retries logs in again.
                continue;
            }
            catch (Exception e) when (Refusals.IsTransient(e, endpoints.Count) || either.IsCancellationRequested)
            {
                ThrowIfCanceled(e, cancellationToken);

                endpoints.Leave(endpoint);
                if (either.IsCancellationRequested)
                {
                    throw TimedOut(e);
                }

                var failure = Refusals.ToCallerException(e);
                if (attempt >= options.AttemptsMax || !CanRetry(isRead, failure))
                {
                    ExceptionDispatchInfo.Throw(failure);
                }
            }

            await PauseAsync(attempt, either.Token, cancellationToken);
        }
    }

    private bool CanRetry(bool isRead, RpcException failure) =>
        isRead || WasNeverSent(failure.Status) || Refusals.IsFromLearner(failure);

    /// <summary>
    /// Whether there was no connection to send the request on, so that certainly no server applied it.
    /// </summary>
    private static bool WasNeverSent(Status status) => status.DebugException
        is SocketException
        or HttpRequestException
        {
            HttpRequestError: HttpRequestError.ConnectionError
                or HttpRequestError.NameResolutionError
                or HttpRequestError.SecureConnectionError,
        };

    /// <summary>
    /// The number of times that every endpoint has failed, if this attempt completes a round; otherwise null: no
    /// pause.
    /// </summary>
    private int? PauseAfter(int attempt) => attempt % endpoints.Count != 0 ? null : attempt / endpoints.Count;

    private async Task PauseAsync(int attempt, CancellationToken either, CancellationToken cancellationToken)
    {
        if (PauseAfter(attempt) is not { } failures)
        {
            return;
        }

        try
        {
            await backoff.WaitAsync(failures, either);
        }
        catch (OperationCanceledException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            throw TimedOut();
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
