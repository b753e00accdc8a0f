using System.Runtime.CompilerServices;
using Grpc.Core;
using Vigil.Api;

namespace Vigil.Client;

/// <summary>A watch that resumes on a new stream whenever one breaks.</summary>
internal sealed class ClientWatcher(
    ClientWatchOptions options,
    long startRevision,
    WatchStreams streams,
    VigilClientOptions bounds,
    Func<RangeRequest, CancellationToken, Task<RangeResponse>> readAnyway,
    IWatchObserver? observer) : IWatchSource
{
    /// <summary>The watch ID in responses to progress requests.</summary>
    private const long AllWatches = -1;

    private readonly WatchCursor _cursor = new(startRevision);
    private readonly Fragments _fragments = new(bounds.FragmentedBytesMax);
    private readonly ProgressRequests _progress = new();
    private ClientWatchStream? _stream;
    private StoreMark _store = options.Origin;
    private bool _wasCreated;

    /// <summary>The number of consecutive streams that broke before the watch was created.</summary>
    private int _failures;

    public long Next => _cursor.Next;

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
            _stream?.Dispose();
        }
    }

    public Task RequestProgressAsync(long minRevision) => _progress.RequestAsync(minRevision);

    /// <summary>Reads the next response, from a new stream if there is none.</summary>
    /// <returns>Null if the stream broke or the watch was canceled.</returns>
    private async Task<WatchResponse?> ReadAsync(CancellationToken cancellationToken)
    {
        var stream = _stream;
        Exception? failure = null;
        try
        {
            if (stream is null)
            {
                _stream = stream = await streams.OpenAsync(options.RequireLeader, cancellationToken);
                await stream.CreateAsync(options.ToRequest(_cursor.Next));
            }

            if (await stream.WaitAsync())
            {
                var response = stream.Take();
                if (response.Created)
                {
                    _progress.SetTarget(ProgressSenderOf(stream));
                }

                if (response.Canceled && streams.HasExpired(response.CancelReason))
                {
                    throw new OperationCanceledException(response.CancelReason);
                }

                if (response is { Created: true, Canceled: false })
                {
                    await MonitorMemberAsync(stream, cancellationToken);
                    await VerifyStoreAsync(response.Header, cancellationToken);
                    options.Health?.Connected();
                }

                if (response.Created)
                {
                    await _progress.RepeatAsync();
                }

                return _fragments.Add(response);
            }
        }
        catch (Exception e) when (IsTransient(e))
        {
            // Only this stream has ended; the next one may work, unless the watch was canceled.
            failure = stream?.MonitorFailure ?? e;
        }

        if (!cancellationToken.IsCancellationRequested)
        {
            options.Health?.Interrupted(failure);
            await ReplaceAsync(stream, cancellationToken);
        }

        return null;
    }

    private Func<long, Task> ProgressSenderOf(ClientWatchStream stream) => minRevision =>
    {
        if (stream.MemberRevision >= Math.Max(minRevision, _cursor.Next - 1))
        {
            return stream.RequestProgressAsync();
        }

        // A lagging member would ignore the request, or respond with a revision that is too old. It has caught up once
        // it has served a linearizable read. If the read fails, the request is repeated on the next stream.
        stream.Monitor(async closed =>
        {
            await streams.ProbeAsync(stream.Endpoint, options.Range.Key, closed);
            await stream.RequestProgressAsync();
        });
        return Task.CompletedTask;
    };

    /// <summary>If the watch requires a leader, makes its stream break when the member stops following one.</summary>
    private async ValueTask MonitorMemberAsync(ClientWatchStream stream, CancellationToken cancellationToken)
    {
        if (!options.RequireLeader)
        {
            return;
        }

        if (_failures > 0)
        {
            // This may be the member that has just failed a probe, so the interruption lasts until it passes one.
            await streams.ProbeAsync(stream.Endpoint, options.Range.Key, cancellationToken);
        }

        stream.Monitor(closed => streams.KeepProbingAsync(stream.Endpoint, options.Range.Key, closed));
    }

    /// <summary>A server accepts any start revision, even one that refers to the history of another store.</summary>
    /// <exception cref="StoreResetException">The store was reset.</exception>
    private async ValueTask VerifyStoreAsync(ResponseHeader created, CancellationToken cancellationToken)
    {
        _store = await _store.VerifyAsync(
            created, () => readAnyway(StoreMark.Probe(options.Range.Key), cancellationToken));
    }

    private async Task ReplaceAsync(ClientWatchStream? broken, CancellationToken cancellationToken)
    {
        _fragments.Clear();
        _stream = null;
        _progress.SetTarget(null);
        _failures++;

        broken?.Dispose();
        try
        {
            await streams.LeaveAsync(_failures, cancellationToken);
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
        if (response.Canceled)
        {
            throw response.CompactRevision > 0
                ? new WatchCompactedException(response)
                : new WatchCanceledException(response);
        }

        if (!response.Created)
        {
            _store = _store.Reached(response.Header.Revision);
            _progress.OnResponse(isProgress: response.WatchId == AllWatches);
            return _cursor.Deliver(response, observer);
        }

        if (_cursor.Next == 0 && options.Start?.Take() is { } start && !start.Equals(response.Header))
        {
            // A later call has overtaken the creation, so the watch starts again from the revision before that call.
            (response.Header, _store) = (start, StoreMark.Of(start));
            _progress.SetTarget(null);
            _stream?.Dispose();
            _stream = null;
        }

        var isFirst = !_wasCreated;
        _wasCreated = true;
        _failures = 0;
        _cursor.Created(response.Header.Revision);
        return isFirst && options.CreatedNotify;
    }

    /// <summary>
    /// Whether a new stream may succeed, as after one that was not opened in time. A request that this server
    /// rejected would be rejected by the next one too.
    /// </summary>
    /// <remarks>
    /// <see cref="StatusCode.ResourceExhausted"/> and <see cref="StatusCode.Unknown"/> are not transient: a message
    /// is too large, or the server has a bug that the next stream would meet again.
    /// </remarks>
    private bool IsTransient(Exception failure) =>
        streams.IsTransient(failure)
        || failure is OperationCanceledException or RpcException
        {
            StatusCode: StatusCode.Cancelled or StatusCode.Internal or StatusCode.Aborted
                or StatusCode.DeadlineExceeded,
        };
}
