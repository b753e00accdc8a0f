using System.Runtime.CompilerServices;
using System.Runtime.ExceptionServices;
using Grpc.Core;
using Vigil.Api;

namespace Vigil.Client;

/// <summary>A watch that resumes on a new stream whenever one breaks.</summary>
internal sealed class ResumingWatch(
    ClientWatchOptions options,
    long startRevision,
    WatchStreamPool streams,
    Func<RangeRequest, CancellationToken, Task<RangeResponse>> readAnyway,
    IWatchObserver? observer) : IWatchSource
{
    private readonly WatchCursor _cursor = new(startRevision);
    private readonly ProgressRequests _progress = new();
    private WatchOnStream? _watch;
    private bool _owesCreation = options.CreatedNotify;

    /// <summary>Whether the watch needs a stream of its own.</summary>
    private bool _isAlone;

    /// <summary>The number of consecutive streams that broke before the watch was created.</summary>
    private int _failures;

    public long Next => _cursor.Next;

    public StoreMark Store { get; private set; } = options.Origin;

    /// <summary>Ends by an exception, with its reader, or when it is canceled.</summary>
    public async IAsyncEnumerable<WatchResponse> ReadAllAsync(
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        try
        {
            while (!cancellationToken.IsCancellationRequested)
            {
                if (await ReadAsync(cancellationToken) is not { } response)
                {
                    continue;
                }

                ThrowIfEnded(response);
                var isNews = response.Created ? RecordCreation(response) : Advance(response);
                if (isNews)
                {
                    yield return response;
                }
            }
        }
        finally
        {
            Close();
        }
    }

    public void RequestProgress(ProgressRequest request) => _progress.Add(request);

    /// <summary>Reads the next response, from a new server watch if there is none.</summary>
    /// <returns>Null if the watch has left its stream or was canceled.</returns>
    private async Task<WatchResponse?> ReadAsync(CancellationToken cancellationToken)
    {
        var endpoint = _watch?.Stream.Endpoint ?? streams.TakeEndpoint();
        Exception? failure;
        try
        {
            var watch = _watch ??= await streams.OpenAsync(
                endpoint, options.ToRequest(Next).CreateRequest, options.RequireLeader, _isAlone, cancellationToken);
            if (await watch.ReadAsync() is { } response)
            {
                if (response is { Created: true, Canceled: false })
                {
                    await VerifyMemberAsync(watch, cancellationToken);
                    await VerifyStoreAsync(response.Header, cancellationToken);
                    options.Health?.Connected();
                    _progress.SetTarget(request => watch.Stream.Progress.Request(watch, request));
                }

                return response;
            }

            if (watch.End != WatchOnStreamEnd.Broken)
            {
                _isAlone = watch.End == WatchOnStreamEnd.Separated;
                observer?.Leaving(_isAlone ? "it needs a stream of its own" : "it moves to another stream");
                Close();
                _cursor.Resume();
                return null;
            }

            failure = watch.Failure;
        }
        catch (Exception e) when (streams.IsInterruption(e))
        {
            failure = e;
        }

        if (failure is not null && !streams.IsInterruption(failure))
        {
            ExceptionDispatchInfo.Throw(failure);
        }

        // Only this stream has ended; the next one may work, unless the watch was canceled.
        if (!cancellationToken.IsCancellationRequested)
        {
            (_failures == 0 ? observer : null)?.Leaving(
                (failure as RpcException)?.Status.Detail ?? failure?.Message ?? "the server has ended the stream");
            options.Health?.Interrupted(failure);
            _watch?.Stream.Break(failure);
            await ReplaceAsync(endpoint, cancellationToken);
        }

        return null;
    }

    /// <summary>This member may have just failed a probe, so the interruption lasts until it passes one.</summary>
    private async ValueTask VerifyMemberAsync(WatchOnStream watch, CancellationToken cancellationToken)
    {
        if (options.RequireLeader && _failures > 0)
        {
            await watch.Stream.Progress.ReadRevisionAsync(watch, isLinearizable: true, cancellationToken);
        }
    }

    /// <summary>A server accepts any start revision, even one that refers to the history of another store.</summary>
    /// <exception cref="StoreResetException">The store was reset.</exception>
    private async ValueTask VerifyStoreAsync(ResponseHeader created, CancellationToken cancellationToken)
    {
        var mayLackLeader = !options.RequireLeader;
        var present = await Store.VerifyAsync(created, options.Range.Key, ReadKeysAsync, mayLackLeader);
        await Store.VerifyQuietAsync(present, options, Next, ReadKeysAsync, mayLackLeader);
        Store = _cursor.Next == 0 ? StoreMark.Of(created) : Store.ContinuedIn(present, _cursor.Next);

        Task<RangeResponse> ReadKeysAsync(RangeRequest request) => readAnyway(request, cancellationToken);
    }

    private void Close()
    {
        _progress.SetTarget(null);
        _watch?.Dispose();
        _watch = null;
    }

    private async Task ReplaceAsync(Endpoint failed, CancellationToken cancellationToken)
    {
        _failures = streams.CountFailure(_failures);
        Close();
        streams.Leave(failed);
        try
        {
            await streams.PauseAsync(_failures, cancellationToken);
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            return;
        }

        var fromRevision = _cursor.Resume();
        observer?.Reconnected(_failures, fromRevision);
    }

    private static void ThrowIfEnded(WatchResponse response)
    {
        if (response.Canceled)
        {
            throw response.CompactRevision > 0
                ? new WatchCompactedException(response)
                : new WatchCanceledException(response);
        }
    }

    /// <summary>Moves the position past events or progress.</summary>
    /// <returns>False if the consumer has had all of it.</returns>
    private bool Advance(WatchResponse response)
    {
        _progress.Answer(response);
        var next = _cursor.Next;
        var isNews = _cursor.Deliver(response, observer);
        Store = isNews ? Store.After(response, next) : Store;
        return isNews;
    }

    /// <returns>Whether the consumer waits for this confirmation.</returns>
    private bool RecordCreation(WatchResponse created)
    {
        RestartIfOvertaken(created);
        var isOwed = _owesCreation;
        _owesCreation = false;
        _failures = 0;
        _cursor.Created(created.Header.Revision);
        return isOwed;
    }

    /// <summary>If a later call has overtaken the creation, starts again from the revision before that call.</summary>
    private void RestartIfOvertaken(WatchResponse created)
    {
        if (_cursor.Next == 0 && options.Start?.Take() is { } start && !start.Equals(created.Header))
        {
            observer?.Leaving("a later call has overtaken its creation");
            (created.Header, Store) = (start, StoreMark.Of(start));
            Close();
        }
    }
}
