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

    /// <summary>The revisions that the server watch reads again, to prove that they still have no event.</summary>
    private (long From, long Until) _quiet;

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
                if (await ReadAsync(cancellationToken) is { } response && ShouldDeliver(response))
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
                endpoint, PrepareRequest(), options.RequireLeader, _isAlone, cancellationToken);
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

    private WatchCreateRequest PrepareRequest()
    {
        _quiet = Store.QuietFrom > 0 ? (Store.QuietFrom, _cursor.Next) : default;
        return options.ToRequest(Store.QuietFrom > 0 ? Store.QuietFrom : _cursor.Next).CreateRequest;
    }

    /// <summary>This member may have just failed a probe, so the interruption lasts until it passes one.</summary>
    private async ValueTask VerifyMemberAsync(WatchOnStream watch, CancellationToken cancellationToken)
    {
        if (options.RequireLeader && _failures > 0)
        {
            await watch.Stream.Progress.ReadRevisionAsync(
                watch, isLinearizable: true, isCheck: false, cancellationToken);
        }
    }

    /// <summary>A server accepts any start revision, even one that refers to the history of another store.</summary>
    /// <exception cref="StoreResetException">The store was reset.</exception>
    private async ValueTask VerifyStoreAsync(ResponseHeader created, CancellationToken cancellationToken)
    {
        var present = await Store.VerifyAsync(
            created,
            options.Range.Key,
            probe => readAnyway(probe, cancellationToken),
            mayLackLeader: !options.RequireLeader);
        Store = _cursor.Next == 0 ? StoreMark.Of(created) : Store.ContinuedIn(present, _cursor.Next);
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

    private bool ShouldDeliver(WatchResponse response)
    {
        if (response.Canceled && response.CompactRevision > _quiet.From && response.CompactRevision <= _quiet.Until)
        {
            // The watch needs none of the compacted revisions, so it checks only the remaining ones.
            observer?.Leaving("revisions that it only checks again are compacted");
            Store = Store with { QuietFrom = response.CompactRevision };
            Close();
            _cursor.Resume();
            return false;
        }

        if (response.Canceled)
        {
            throw response.CompactRevision > 0
                ? new WatchCompactedException(response)
                : new WatchCanceledException(response);
        }

        if (!response.Created)
        {
            if (response.Events is [{ Kv.ModRevision: var first }, ..] && first >= _quiet.From && first < _quiet.Until)
            {
                throw new StoreResetException(response.Header, $"it has replaced revision {first}");
            }

            _progress.Answer(response);
            var next = _cursor.Next;
            var isNews = _cursor.Deliver(response, observer);
            Store = isNews ? Store.After(response, next) : Store;
            return isNews;
        }

        if (_cursor.Next == 0 && options.Start?.Take() is { } start && !start.Equals(response.Header))
        {
            // A later call has overtaken the creation, so the watch starts again from the revision before that call.
            observer?.Leaving("a later call has overtaken its creation");
            (response.Header, Store) = (start, StoreMark.Of(start));
            Close();
        }

        var isOwed = _owesCreation;
        _owesCreation = false;
        _failures = 0;
        _cursor.Created(response.Header.Revision);
        return isOwed;
    }
}
