using System.Runtime.CompilerServices;
using Grpc.Core;
using Vigil.Api;

namespace Vigil.Client;

/// <summary>
/// The responses that a watch's consumer receives: from one source after another, with snapshots in between, while
/// its position is saved.
/// </summary>
/// <param name="options">What the watch delivers.</param>
/// <param name="open">Opens a watch from a revision.</param>
/// <param name="read">Reads keys; fails if no server answers in time.</param>
/// <param name="readSnapshot">See <see cref="RangePages.ReadSnapshotAsync"/>.</param>
internal sealed class ConsumerFeed(
    ClientWatchOptions options,
    Func<ClientWatchOptions, long, IWatchSource> open,
    Func<RangeRequest, CancellationToken, Task<RangeResponse>> read,
    Func<RangeRequest, bool, CancellationToken, Task<RangeResponse>> readSnapshot)
{
    private readonly ProgressRequests _progress = new();
    private readonly SavedPosition? _saved =
        SavedPosition.For(options.CursorStore, options.CursorName, options.StartPosition);
    private readonly ulong _scope = options.Scope;
    private bool _wasCreated;

    /// <summary>The store to which the start revision of the next source refers.</summary>
    private StoreMark _origin = options.Origin;

    /// <summary>Ends by an exception, with its reader, or when it is canceled, possibly without an exception.</summary>
    public async IAsyncEnumerable<WatchResponse> ReadAllAsync(
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        using var pending = options.Start;
        pending?.IsEnumerated = true;
        if (options.CreatedNotify)
        {
            // From here on, the consumer orders its calls itself, by waiting for the confirmation.
            pending?.Dispose();
        }

        var (start, needsSnapshot) = await LoadAsync(cancellationToken);
        if (start > 0 || needsSnapshot)
        {
            pending?.Dispose();
        }

        if (needsSnapshot || (start is null && options.FromLastRevision))
        {
            var first = needsSnapshot
                ? await ReadSnapshotAsync(waitsForServer: false, cancellationToken)
                : await ReadNewestAsync(cancellationToken);
            (start, _origin) = (first.Header.Revision + 1, StoreMark.OfFirst(first));
            yield return WithPosition(first, start.Value, _origin);
            await SaveAsync(start.Value, _origin, cancellationToken);
        }

        start ??= options.StartRevision;
        while (true)
        {
            var source = Open(start.Value);
            var responses = source.ReadAllAsync(cancellationToken).GetAsyncEnumerator(cancellationToken);
            try
            {
                while (await (options.Resync ? MoveNextAsync(source, responses) : responses.MoveNextAsync()))
                {
                    if (responses.Current.Created)
                    {
                        // Before the first event: otherwise a crash while it is processed would resume from a later
                        // revision.
                        await SaveAsync(source.Next, source.Store, cancellationToken);
                        if (!options.CreatedNotify)
                        {
                            continue;
                        }
                    }

                    for (var left = CountDeliveries(responses.Current); left > 0; left--)
                    {
                        yield return WithPosition(responses.Current, source.Next, source.Store);
                        await SaveAsync(source.Next, source.Store, cancellationToken);
                    }

                    // Unwanted progress only moves the position.
                    await SaveAsync(source.Next, source.Store, cancellationToken);
                }
            }
            finally
            {
                _progress.SetTarget(null);
                await responses.DisposeAsync();
            }

            if (cancellationToken.IsCancellationRequested)
            {
                yield break;
            }

            var snapshot = await ReadAgainAsync(source.Store, cancellationToken);
            start = snapshot.Header.Revision + 1;
            _origin = StoreMark.OfFirst(snapshot);
            yield return WithPosition(snapshot, start.Value, _origin);
            await SaveAsync(start.Value, _origin, cancellationToken);
        }
    }

    public void RequestProgress() => _progress.Add(new ProgressRequest());

    /// <summary>Each progress request gets a notification.</summary>
    private int CountDeliveries(WatchResponse response) =>
        Math.Max(_progress.Answer(response), options.ProgressNotify || !response.IsProgressNotify ? 1 : 0);

    private IWatchSource Open(long start)
    {
        // A watch from the current revision starts where it was created, so that revision must be saved.
        var isWanted = options.CreatedNotify || (options.CursorStore is not null && start == 0);
        var source = open(options with { CreatedNotify = isWanted && !_wasCreated, Origin = _origin }, start);
        _wasCreated = true;
        _progress.SetTarget(source.RequestProgress);
        return source;
    }

    /// <returns>False if a snapshot must replace history that is compacted, reset or possibly overtaken.</returns>
    private async ValueTask<bool> MoveNextAsync(IWatchSource source, IAsyncEnumerator<WatchResponse> responses)
    {
        try
        {
            if (!await responses.MoveNextAsync())
            {
                return false;
            }

            if (options.NeedsExactProgress
                && responses.Current is { MayOvertakeEvents: true } early && early.Header.Revision >= source.Next)
            {
                // The snapshot is at least as new, so it answers the same requests.
                _progress.Answer(early);
                options.Health?.Interrupted(cause: null);
                return false;
            }

            return true;
        }
        catch (WatchCompactedException gone) when (options.Resync)
        {
            options.Health?.Interrupted(gone);
            return false;
        }
    }

    /// <summary>Reads the snapshot that replaces a source. Like a watch, it survives unreachable servers.</summary>
    private async Task<WatchResponse> ReadAgainAsync(StoreMark replaced, CancellationToken cancellationToken)
    {
        var response = await ReadSnapshotAsync(waitsForServer: true, cancellationToken);
        if (options.NeedsExactProgress && response.Snapshot is { } range && replaced.FindReset(range) is { } reset)
        {
            // The source may have ended before this reset. The consumer expects a read that follows the report.
            options.Health?.Interrupted(reset);
            return await ReadSnapshotAsync(waitsForServer: true, cancellationToken);
        }

        return response;
    }

    private async Task<WatchResponse> ReadSnapshotAsync(bool waitsForServer, CancellationToken cancellationToken)
    {
        var range = await readSnapshot(options.ToRangeRequest(), waitsForServer, cancellationToken);
        return new WatchResponse { Header = range.Header, Snapshot = range };
    }

    private async Task<WatchResponse> ReadNewestAsync(CancellationToken cancellationToken)
    {
        var request = options.ToRangeRequest();
        request.SortTarget = RangeRequest.Types.SortTarget.Mod;
        request.SortOrder = RangeRequest.Types.SortOrder.Descend;
        request.Limit = 1;
        var range = await read(request, cancellationToken);
        if (options.Start?.Take() is { } start)
        {
            try
            {
                // A later call has overtaken the read.
                range = await read(new RangeRequest(request) { Revision = start.Revision }, cancellationToken);
                range.Header = start;
            }
            catch (RpcException e) when (EtcdErrors.Compacted.Is(e) || EtcdErrors.FutureRev.Is(e))
            {
                // That revision is gone, so the watch begins with the pair that is the newest now.
            }
        }

        var response = new WatchResponse { Header = range.Header };
        if (!options.NoPut)
        {
            response.Events.AddRange(range.Kvs.Select(kv => new Event { Kv = kv }));
        }

        return response;
    }

    /// <summary>Returns the saved start, if there is one, and makes its history the origin.</summary>
    private async ValueTask<(long? Start, bool NeedsSnapshot)> LoadAsync(CancellationToken cancellationToken)
    {
        if (_saved is not null && await _saved.LoadAsync(options.StartRevision, cancellationToken) is { } position)
        {
            _origin = position.Store.Within(options.Range);
            return _saved.Fits(position, _scope, allowsSnapshot: options.SnapshotFirst || options.Resync)
                ? (position.NextRevision, false)
                : (null, true);
        }

        if (_origin.Revision > 0)
        {
            // The caller has read the current revision, which would be another one after a crash.
            await SaveAsync(options.StartRevision, _origin, cancellationToken);
        }

        return (null, options.SnapshotFirst);
    }

    private WatchResponse WithPosition(WatchResponse response, long next, StoreMark store)
    {
        response.ClientPosition = PositionAt(next, store);
        return response;
    }

    /// <remarks>A watch with a negative start is rejected by the server, possibly after its confirmation.</remarks>
    private WatchPosition PositionAt(long next, StoreMark store) =>
        new(Math.Max(0, next)) { Store = store, Scope = _scope };

    /// <summary>Called when the consumer requests the next response, and so has processed the previous one.</summary>
    private ValueTask SaveAsync(long next, StoreMark store, CancellationToken cancellationToken) =>
        _saved?.SaveAsync(PositionAt(next, store), cancellationToken) ?? ValueTask.CompletedTask;
}
