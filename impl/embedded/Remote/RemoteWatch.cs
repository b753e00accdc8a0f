using System.Runtime.CompilerServices;
using Grpc.Core;
using Vigil.Client;
using Vigil.Core;

namespace Vigil.Embedded.Remote;

/// <summary>A watch on a server. Each enumeration is a watch of the client, which resumes after a failure.</summary>
internal sealed class RemoteWatch : IStoreWatch
{
    private readonly RemoteConnection _connection;
    private readonly StoreWatchOptions _options;

    /// <summary>Null unless the watch starts after the current revision.</summary>
    private readonly WatchStarts.Start? _start;

    public RemoteWatch(RemoteConnection connection, StoreWatchOptions options)
    {
        (_connection, _options) = (connection, options);
        _start = options is { StartRevision: 0, SnapshotFirst: false } && !SavedPosition.IsStart(options.StartPosition)
            ? connection.Client.WatchStarts.Add()
            : null;
    }

    public async IAsyncEnumerable<Event> ReadEventsAsync([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await foreach (var response in ReadResponsesAsync(cancellationToken))
        {
            foreach (var change in response.Events)
            {
                _connection.ThrowIfEnded(cancellationToken);
                yield return change;
            }
        }
    }

    public IAsyncEnumerable<StoreWatchResponse> ReadResponsesAsync(CancellationToken cancellationToken) =>
        _connection.StreamAsync(FollowAsync, cancellationToken);

    private async IAsyncEnumerable<StoreWatchResponse> FollowAsync(
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var start = _start is null ? null : await _start.ReadAsync(cancellationToken);
        var options = start is null
            ? _options.ForClient()
            : _options.ForClient() with { StartRevision = start.Revision + 1, Origin = StoreMark.Of(start) };
        await using var responses =
            _connection.Client.WatchAsync(options, cancellationToken).GetAsyncEnumerator(cancellationToken);
        while (await MoveNextAsync(responses, options.Range, cancellationToken))
        {
            var response = responses.Current;
            _connection.Revisions.Observe(response.Header);
            if (response.Snapshot is not null || response.Events.Count > 0)
            {
                yield return response.ToResult();
            }
        }
    }

    private async ValueTask<bool> MoveNextAsync(
        IAsyncEnumerator<Api.WatchResponse> responses, KeySelector range, CancellationToken cancellationToken)
    {
        try
        {
            return await responses.MoveNextAsync();
        }
        catch (StoreResetException e)
        {
            _connection.Revisions.Reset(e.Response.Header);
            throw;
        }
        catch (WatchCompactedException e)
        {
            var isCompacted = await IsCompactedAsync(e.CompactRevision, range, cancellationToken);
            _connection.Revisions.Observe(e.Response.Header, isCompacted ? e.CompactRevision : 0);
            throw _options.CompactedAt(e.CompactRevision, e);
        }
    }

    /// <summary>A watch at a skipped revision gets the same error, although the earlier history is readable.</summary>
    private async Task<bool> IsCompactedAsync(long revision, KeySelector range, CancellationToken cancellationToken)
    {
        try
        {
            var oldest = await _connection.AskOldestRevisionAsync(range.Key, cancellationToken);
            return oldest == 0 || oldest >= revision;
        }
        catch (RpcException)
        {
            // The caller needs the error of the watch, not that of this read.
            return false;
        }
    }
}
