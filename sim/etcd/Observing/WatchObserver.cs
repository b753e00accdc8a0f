using Vigil.Api;
using Vigil.Sim.Engine;

namespace Vigil.Sim.Etcd;

/// <summary>Follows one watch stream, and records the situations that its watches meet.</summary>
internal sealed class WatchObserver
{
    private readonly CallObserver _calls;
    private readonly StoreHistory _history;
    private readonly ClientView _client;
    private readonly Exchange _call;

    /// <summary>The requests without a response. The server responds in order.</summary>
    private readonly Queue<WatchCreateRequest> _pending = [];
    private readonly Dictionary<long, (Model.KeyRange Range, long Start)> _watches = [];
    private bool _hasEnded;

    /// <summary>Begins to observe a call.</summary>
    public WatchObserver(CallObserver calls, StoreHistory history, ClientView client, Exchange call, TimeSpan now)
    {
        (_calls, _history, _client, _call) = (calls, history, client, call);
        Check = new PeriodicCheck(now, key => HasWatches && _watches.Values.Any(watch => watch.Range.Contains(key)));
        call.Requests.OnSent = OnRequest;
        call.Responses.OnDelivered += OnResponse;
    }

    public string Member => _call.ServerName;

    public PeriodicCheck Check { get; }

    public bool IsClosed => _hasEnded || _call.Responses.IsClosed;

    public bool HasWatches => !IsClosed && _watches.Count > 0;

    private void OnRequest(Frame frame)
    {
        if (EtcdMessages.Decode(_call.Method, isRequest: true, frame) is WatchRequest { CreateRequest: { } create })
        {
            _pending.Enqueue(create);
            _calls.Expectations.Use(EtcdMessages.RangesOf(create));
        }
    }

    private void OnResponse(Frame frame)
    {
        _hasEnded = frame.IsLast;
        if (EtcdMessages.Decode(_call.Method, isRequest: false, frame) is not WatchResponse response)
        {
            return;
        }

        _client.HighestRevision = Math.Max(_client.HighestRevision, response.Header.Revision);
        if (response.Created && _pending.TryDequeue(out var request))
        {
            OnCreated(request, response);
        }

        if (response.Events is [.., var last] && last.Kv.ModRevision < response.Header.Revision
            && _watches.TryGetValue(response.WatchId, out var delivering)
            && _history.Since(last.Kv.ModRevision + 1, delivering.Range).FirstOrDefault()?.Revision
                <= response.Header.Revision)
        {
            _calls.OnBacklog?.Invoke(_client, _call);
        }

        if (response.Canceled && _watches.Remove(response.WatchId, out var watch) && response.CompactRevision > 0)
        {
            _client.HasLostWatch = true;
            _calls.Record(Situation.ResumedAfterCompaction);
            if (_history.Since(watch.Start, watch.Range)
                .Any(change => change.Kv.IsTombstone && change.Revision < response.CompactRevision))
            {
                _calls.Record(Situation.DeleteCompacted);
            }
        }
    }

    private void OnCreated(WatchCreateRequest request, WatchResponse response)
    {
        var createdAt = response.Header.Revision;
        var range = EtcdMessages.RangeOf(request.Key, request.RangeEnd);
        var start = request.StartRevision > 0 ? request.StartRevision : createdAt + 1;
        _watches[response.WatchId] = (range, start);
        if (_client.AddWatch(range, after: start - 1) is { } listedAt && HasChangedSince(listedAt + 1))
        {
            _calls.Record(Situation.WriteBetweenListAndWatch);
        }

        if (_client.HasLostWatch)
        {
            _calls.Record(Situation.Reconnected);
        }

        if (HasChangedSince(start))
        {
            _calls.OnCatchUp?.Invoke(_client, _call);
        }

        bool HasChangedSince(long revision) => _history.Since(revision, range).FirstOrDefault()?.Revision <= createdAt;
    }
}
