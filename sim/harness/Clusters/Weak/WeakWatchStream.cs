using Google.Protobuf;
using Grpc.Core;
using Vigil.Api;
using Vigil.Server.Mapping;

namespace Vigil.Sim.Harness;

/// <summary>Stands between a client and one watch stream of a server, and makes the stream behave as etcd's.</summary>
/// <remarks>
/// In etcd, a watch from history is unsynced until a periodic loop has sent its backlog. A compacted watch stays
/// unsynced. A stream gets progress only if all its watches are synced, and no request is kept for later.
/// </remarks>
internal sealed class WeakWatchStream(
    WeakEtcd etcd,
    TimeProvider clock,
    IAsyncStreamReader<WatchRequest> requests,
    IServerStreamWriter<WatchResponse> responses,
    CancellationToken ended)
    : IAsyncStreamReader<WatchRequest>, IServerStreamWriter<WatchResponse>, IDisposable
{
    private const int MaxBatchRevisions = 1000;

    private static readonly TimeSpan SyncInterval = TimeSpan.FromMilliseconds(100);

    /// <summary>The watches whose creation has no response yet. The server responds in order.</summary>
    private readonly Queue<Watcher> _creating = [];
    private readonly SortedDictionary<long, Watcher> _watches = [];

    /// <summary>Requested progress that waits for the next response, because that may be a confirmation.</summary>
    private readonly Queue<WatchResponse> _overtaken = [];
    private ResponseHeader _header = new();
    private Task _sending = Task.CompletedTask;
    private ITimer? _sync;
    private bool _isDisposed;

    public WatchRequest Current => requests.Current;

    public WriteOptions? WriteOptions { get; set; }

    public async Task<bool> MoveNext(CancellationToken cancellationToken)
    {
        while (await requests.MoveNext(cancellationToken))
        {
            if (Admit(Current))
            {
                return true;
            }
        }

        return false;
    }

    public Task WriteAsync(WatchResponse message, CancellationToken cancellationToken) =>
        WriteAsync(message).WaitAsync(cancellationToken);

    public Task WriteAsync(WatchResponse message)
    {
        // The server may reuse the memory of its message.
        var response = WatchResponse.Parser.ParseFrom(message.ToByteArray());
        etcd.RemoveHistory(response);
        _header = response.Header?.Revision > _header.Revision ? response.Header : _header;
        var watch = _watches.GetValueOrDefault(response.WatchId);
        if (response.Created)
        {
            OnCreated(response);
            Write(response, watch);
            SendOvertaken();
            return _sending;
        }

        if (response.Events.Count > 0 && watch is { IsUnsynced: true } && etcd.Has(Weakness.LargeBatches))
        {
            AddToBacklog(watch, response);
            return _sending;
        }

        if (response.Canceled)
        {
            OnCanceled(watch, response);
        }
        else if (response.Events.Count == 0 && (watch is not null || !etcd.Has(Weakness.EarlyProgress)))
        {
            SendBacklogs();
            var start = watch?.Start ?? _watches.Values.Max(static one => (long?)one.Start);
            if (etcd.Has(Weakness.DroppedProgress) && response.Header?.Revision < start)
            {
                return _sending;
            }
        }

        if (response is { WatchId: -1, Canceled: false } && _creating.Count > 0 && etcd.Has(Weakness.OvertakenProgress))
        {
            _overtaken.Enqueue(response);
        }
        else
        {
            Send(response, watch);
        }

        return _sending;
    }

    public void Dispose()
    {
        _isDisposed = true;
        _sync?.Dispose();
    }

    /// <returns>Whether the server gets the request.</returns>
    private bool Admit(WatchRequest request)
    {
        if (request.CreateRequest is { } create)
        {
            var isDuplicate = create.WatchId != 0 && IsCompacted(create.WatchId);
            var cuts = create.Fragment && etcd.Has(Weakness.LargeBatches);
            _creating.Enqueue(new Watcher(create.StartRevision, cuts, isDuplicate));

            // The server rejects a negative revision, which keeps the responses in the order of the requests.
            create.StartRevision = isDuplicate ? -1 : create.StartRevision;
            create.Fragment &= !cuts;
        }
        else if (request.CancelRequest is { WatchId: var id } && IsCompacted(id))
        {
            _watches.Remove(id);
            Send(new WatchResponse { Header = _header, WatchId = id, Canceled = true }, watch: null);
            return false;
        }

        return request.ProgressRequest is null || etcd.Has(Weakness.EarlyProgress) || !DropsProgress();
    }

    private bool IsCompacted(long id) => _watches.GetValueOrDefault(id) is { IsCompacted: true };

    private bool DropsProgress() => _watches.Values.Any(static watch => watch.IsCompacted)
        || (etcd.Has(Weakness.DroppedProgress)
            && (_watches.Count + _creating.Count == 0
                || _creating.Any(static watch => watch.Start > 0)
                || _watches.Values.Any(static watch => watch.IsUnsynced)));

    private void OnCreated(WatchResponse response)
    {
        var watch = _creating.Dequeue();
        if (response.Canceled)
        {
            response.CancelReason =
                watch.IsDuplicate ? "mvcc: duplicate watch ID provided on the WatchStream" : response.CancelReason;
            return;
        }

        _watches[response.WatchId] = watch;
        if (watch.Start > 0 && watch.Start <= response.Header.Revision)
        {
            watch.IsUnsynced = true;
            _sync ??= clock.CreateTimer(_ => Sync(), null, SyncInterval, Timeout.InfiniteTimeSpan);
        }
    }

    private void OnCanceled(Watcher? watch, WatchResponse response)
    {
        SendBacklogs();
        if (watch is not null && response.CompactRevision > 0 && etcd.Has(Weakness.CompactedWatchesStay))
        {
            watch.IsCompacted = true;
        }
        else
        {
            _watches.Remove(response.WatchId);
        }
    }

    private void AddToBacklog(Watcher watch, WatchResponse response)
    {
        foreach (var change in response.Events)
        {
            if (change.Kv.ModRevision != watch.Backlog?.Events[^1].Kv.ModRevision
                && ++watch.BacklogRevisions > MaxBatchRevisions)
            {
                SendBacklog(watch);
                watch.BacklogRevisions = 1;
            }

            watch.Backlog ??= new WatchResponse { WatchId = response.WatchId };
            watch.Backlog.Header = response.Header;
            watch.Backlog.Events.Add(change);
        }
    }

    private void Sync()
    {
        _sync?.Dispose();
        _sync = null;
        SendBacklogs();
        foreach (var watch in _watches.Values)
        {
            watch.IsUnsynced = false;
        }
    }

    private void SendBacklogs()
    {
        foreach (var watch in _watches.Values)
        {
            SendBacklog(watch);
        }
    }

    private void SendBacklog(Watcher watch)
    {
        if (watch.Backlog is { } backlog)
        {
            (watch.Backlog, watch.BacklogRevisions) = (null, 0);
            Send(backlog, watch);
        }
    }

    /// <summary>Sends a response after all earlier ones.</summary>
    private void Send(WatchResponse response, Watcher? watch)
    {
        SendOvertaken();
        Write(response, watch);
    }

    private void SendOvertaken()
    {
        while (_overtaken.TryDequeue(out var progress))
        {
            Write(progress, watch: null);
        }
    }

    private void Write(WatchResponse response, Watcher? watch)
    {
        var cuts = watch is { HasFragments: true } && response.Events.Count > 0;
        _sending = SendAfterAsync(_sending, cuts ? Fragmenter.Cut(response, etcd.FragmentBytes) : [response]);
    }

    private async Task SendAfterAsync(Task previous, IEnumerable<WatchResponse> parts)
    {
        await previous;
        try
        {
            foreach (var part in parts.TakeWhile(_ => !_isDisposed && !ended.IsCancellationRequested))
            {
                await responses.WriteAsync(part);
            }
        }
        catch (OperationCanceledException)
        {
            // The call has ended during the write. The server learns that from the token.
        }
    }

    /// <param name="Start">The start revision that the client has requested.</param>
    /// <param name="HasFragments">Whether this layer cuts the responses, instead of the server.</param>
    /// <param name="IsDuplicate">Whether the request has the ID of a compacted watch.</param>
    private sealed record Watcher(long Start, bool HasFragments, bool IsDuplicate)
    {
        public bool IsUnsynced { get; set; }

        public bool IsCompacted { get; set; }

        public WatchResponse? Backlog { get; set; }

        public int BacklogRevisions { get; set; }
    }
}
