using Google.Protobuf;
using Grpc.Core;
using Vigil.Api;
using static Vigil.Api.Event.Types;
using static Vigil.Api.WatchCreateRequest.Types;

namespace Vigil.Samples.Store;

/// <summary>A store that serves a part of etcd's API. It keeps every change in one list.</summary>
public sealed class MyStore : KV.KVBase
{
    private static readonly Comparer<ByteString> KeyOrder =
        Comparer<ByteString>.Create((one, other) => one.Span.SequenceCompareTo(other.Span));

    private readonly object _gate = new();
    private readonly List<Event> _log = [];
    private TaskCompletionSource _changed = new();
    private long _revision = 1;
    private long _compacted;

    private ResponseHeader Header => new() { Revision = _revision };

    public void Bind(ServiceBinderBase binder)
    {
        KV.BindService(binder, this);
        Watch.BindService(binder, new WatchService(this));
    }

    public override Task<RangeResponse> Range(RangeRequest request, ServerCallContext context)
    {
        lock (_gate)
        {
            var revision = request.Revision > 0 ? request.Revision : _revision;
            RequireHistory(revision, oldest: _compacted);
            var kvs = Read(request.Key, request.RangeEnd, revision);
            return Task.FromResult(new RangeResponse { Header = Header, Kvs = { kvs }, Count = kvs.Count });
        }
    }

    public override Task<PutResponse> Put(PutRequest request, ServerCallContext context)
    {
        lock (_gate)
        {
            var previous = Read(request.Key, ByteString.Empty, _revision).FirstOrDefault();
            var kv = new KeyValue
            {
                Key = request.Key,
                Value = request.Value,
                CreateRevision = previous?.CreateRevision ?? _revision + 1,
                Version = (previous?.Version ?? 0) + 1,
            };
            Commit([new Event { Type = EventType.Put, Kv = kv, PrevKv = previous }]);
            return Task.FromResult(new PutResponse { Header = Header, PrevKv = request.PrevKv ? previous : null });
        }
    }

    public override Task<DeleteRangeResponse> DeleteRange(DeleteRangeRequest request, ServerCallContext context)
    {
        lock (_gate)
        {
            var kvs = Read(request.Key, request.RangeEnd, _revision);
            Commit(kvs.ConvertAll(
                kv => new Event { Type = EventType.Delete, Kv = new() { Key = kv.Key }, PrevKv = kv }));
            var response = new DeleteRangeResponse { Header = Header, Deleted = kvs.Count };
            response.PrevKvs.Add(request.PrevKv ? kvs : []);
            return Task.FromResult(response);
        }
    }

    /// <summary>Rejects later requests for the earlier history. A real store would also free that history.</summary>
    public override Task<CompactionResponse> Compact(CompactionRequest request, ServerCallContext context)
    {
        lock (_gate)
        {
            RequireHistory(request.Revision, oldest: _compacted + 1);
            _compacted = request.Revision;
            return Task.FromResult(new CompactionResponse { Header = Header });
        }
    }

    private static bool Contains(ByteString key, ByteString end, ByteString candidate) => end.IsEmpty
        ? candidate == key
        : KeyOrder.Compare(candidate, key) >= 0 && (end.Span is [0] || KeyOrder.Compare(candidate, end) < 0);

    private void RequireHistory(long revision, long oldest)
    {
        if (revision > _revision || revision < oldest)
        {
            throw (revision > _revision ? EtcdErrors.FutureRev : EtcdErrors.Compacted).ToException();
        }
    }

    private List<KeyValue> Read(ByteString key, ByteString end, long revision) =>
    [
        .. _log.Where(change => change.Kv.ModRevision <= revision && Contains(key, end, change.Kv.Key))
            .Reverse()
            .DistinctBy(change => change.Kv.Key)
            .Where(change => change.Type == EventType.Put)
            .Select(change => change.Kv)
            .OrderBy(kv => kv.Key, KeyOrder),
    ];

    private void Commit(List<Event> changes)
    {
        if (changes.Count > 0)
        {
            _revision++;
            changes.ForEach(change => change.Kv.ModRevision = _revision);
            _log.AddRange(changes);
            (var changed, _changed) = (_changed, new TaskCompletionSource());
            changed.SetResult();
        }
    }

    /// <summary>Returns the events from a revision on, and a task that completes at the next write.</summary>
    private (WatchResponse Response, Task Changed) ReadEvents(WatchCreateRequest watch, long start)
    {
        lock (_gate)
        {
            if (start < _compacted)
            {
                return (new() { Header = Header, Canceled = true, CompactRevision = _compacted }, _changed.Task);
            }

            var events =
                from change in _log
                where change.Kv.ModRevision >= start && Contains(watch.Key, watch.RangeEnd, change.Kv.Key)
                where !watch.Filters.Contains(change.Type == EventType.Put ? FilterType.Noput : FilterType.Nodelete)
                select new Event(change) { PrevKv = watch.PrevKv ? change.PrevKv : null };
            return (new() { Header = Header, Events = { events } }, _changed.Task);
        }
    }

    /// <summary>Serves one watch on each stream.</summary>
    private sealed class WatchService(MyStore store) : Watch.WatchBase
    {
        public override async Task Watch(
            IAsyncStreamReader<WatchRequest> requestStream,
            IServerStreamWriter<WatchResponse> responseStream,
            ServerCallContext context)
        {
            var stop = context.CancellationToken;
            await requestStream.MoveNext(stop);
            var watch = requestStream.Current.CreateRequest;
            var created = new WatchResponse { Header = store.Header, Created = true };
            var next = watch.StartRevision > 0 ? watch.StartRevision : created.Header.Revision + 1;
            await responseStream.WriteAsync(created, stop);
            while (true)
            {
                var (response, changed) = store.ReadEvents(watch, next);
                if (response.Events.Count > 0 || response.Canceled)
                {
                    await responseStream.WriteAsync(response, stop);
                }

                if (response.Canceled)
                {
                    return;
                }

                next = Math.Max(next, store.Header.Revision + 1);
                await changed.WaitAsync(stop);
            }
        }
    }
}
