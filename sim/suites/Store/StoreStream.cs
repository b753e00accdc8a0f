using Vigil.Core;
using Vigil.Model;
using Vigil.Server.Mapping;
using Vigil.Sim.Harness.Checks;
using Vigil.Sim.Harness.Checks.Oracle;
using Vigil.Sim.Harness.Clusters.Clients;
using Vigil.Sim.Harness.Suites.Requests;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Harness.Suites.Store;

/// <summary>A stream of the store whose reader may lag by any amount, beside the changes of the model.</summary>
internal sealed class StoreStream(
    SimWorld world, string name, WatchableStore store, List<Change> changes, Func<State> model) : IDisposable
{
    /// <summary>What an event takes besides its keys and values.</summary>
    private const int EventBytes = 160;

    private readonly WatchStream _stream = store.OpenStream();
    private readonly SortedDictionary<long, Watch> _watches = [];

    /// <summary>The revisions at which progress was requested and must be answered.</summary>
    private readonly Queue<long> _asked = [];

    /// <summary>The number of progress requests that were ever in <see cref="_asked"/>.</summary>
    private int _askedTotal;

    /// <summary>The wait of the reader for the next response.</summary>
    private Task _waiting = Task.CompletedTask;

    /// <summary>The last response with events, which the reader keeps, and the events that it had when read.</summary>
    private (WatchResponse Response, Event[] Events) _kept = (default, []);

    /// <summary>The number of history reads when the reader last had everything.</summary>
    private long _historyTurnsWhenIdle;

    /// <summary>The store's side of the stream.</summary>
    public WatchStream Stream => _stream;

    /// <summary>Creates a watch.</summary>
    public void Create(Api.WatchCreateRequest request)
    {
        if (_stream.Create(request.ToStore()) is { } id)
        {
            world.Log(name, () => $"creates watch {id}: {request.ToText()}");
            var start = request.StartRevision == 0 ? model().Revision + 1 : request.StartRevision;
            _watches.Add(id, new Watch(request) { Next = start, EarlierRequests = _askedTotal });
        }
    }

    /// <summary>Cancels one of its watches, if it has any.</summary>
    public void Cancel(Func<string, int, int> below)
    {
        if (_watches.Count > 0 && _watches.ElementAt(below("watch", _watches.Count)) is var (id, watch))
        {
            world.Log(name, () => $"cancels watch {id}");
            watch.IsCanceled |= _stream.Cancel(id);
        }
    }

    /// <summary>Asks for the progress of the stream, or for that of its idle watches.</summary>
    public void RequestProgress(Func<string, int, int> below)
    {
        if (below("of each", 2) == 1)
        {
            _stream.NotifyProgress();
            return;
        }

        world.Log(name, "requests progress");
        _stream.RequestProgress();
        if (_watches.Values.All(watch => watch.IsCanceled || watch.Next <= model().Revision + 1))
        {
            _asked.Enqueue(model().Revision);
            _askedTotal++;
        }
    }

    /// <summary>Reads some responses. A reader that is not woken must have everything.</summary>
    public void Read(int responses)
    {
        for (; responses > 0 && _waiting.IsCompleted; responses--)
        {
            // Streams alternate between the public read and the server's read, which takes one step.
            var isPublic = _stream.Number % 2 == 0;
            var isRead = isPublic ? _stream.TryRead(out var response) : _stream.TryBorrow(out response);
            if (isRead)
            {
                Take(response);
            }

            _waiting = _stream.WaitToReadAsync(CancellationToken.None).AsTask();
            _historyTurnsWhenIdle = _waiting.IsCompleted ? _historyTurnsWhenIdle : _stream.HistoryTurns;
            if (isPublic)
            {
                Require(isRead || !_waiting.IsCompleted, Law.Reliable, -1, "has work left after TryRead is false");
                Keep(response);
            }
        }

        Require(
            _waiting.IsCompleted || _asked.Count == 0,
            Law.ProgressNotified,
            -1,
            "never receives its progress notification");
        foreach (var (id, watch) in _watches.Where(_ => !_waiting.IsCompleted))
        {
            Require(!watch.IsCanceled, Law.Convergence, id, "never receives its cancellation");
            var missing = Owed(watch, long.MaxValue).FirstOrDefault()?.Revision;
            Require(missing is null, Law.Convergence, id, $"has a gap: it never receives revision {missing}");
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _stream.Dispose();

    private static int BytesOf(Model.KeyValue? kv) => kv is null ? 0 : kv.Key.Length + kv.Value.Length;

    private void Keep(WatchResponse response)
    {
        var isUnchanged = _kept.Response.Events.Span.SequenceEqual(_kept.Events);
        Require(isUnchanged, Law.Faithful, _kept.Response.WatchId, "kept a response whose events have changed");
        _kept = response.Events.IsEmpty ? _kept : (response, response.Events.ToArray());
    }

    private void Take(WatchResponse response)
    {
        var (id, events) = (response.WatchId, response.Events.ToArray());
        world.Log(name, () => $"reads {response.Kind} of {id} at {response.Revision}: {string.Join("; ", events)}");
        if (response.Kind == WatchResponseKind.Progress)
        {
            var isDue = id != WatchResponse.NoWatchId || (_asked.TryDequeue(out var at) && at <= response.Revision);
            Require(isDue, Law.ProgressNotified, id, $"gets progress at {response.Revision}, which matches no request");
            Require(id == WatchResponse.NoWatchId || _watches.ContainsKey(id), Law.Faithful, id, "is unknown");
            foreach (var (other, one) in _watches.Where(one => id == WatchResponse.NoWatchId || one.Key == id))
            {
                var isTrue = one is not { IsCreated: true, IsCanceled: false } || !Owed(one, response.Revision).Any();
                Require(isTrue, Law.Bookmarkable, other, $"gets progress at {response.Revision}");
                var isBelow = one.IsCreated && response.Revision + 1 < one.Next;
                Require(!isBelow, Law.NothingBelowStart, other, $"gets progress at {response.Revision}");
            }

            return;
        }

        Require(_watches.ContainsKey(id) || response.Kind == WatchResponseKind.Refused, Law.Faithful, id, "is unknown");
        switch (response.Kind)
        {
            case WatchResponseKind.Created:
                TakeCreation(_watches[id]);
                break;
            case WatchResponseKind.Events:
                TakeEvents(id, events);
                break;
            case WatchResponseKind.Canceled when response.CancelReason is not null:
                var bytes = Owed(_watches[id], long.MaxValue).GroupBy(static one => one.Revision).FirstOrDefault()
                    ?.Sum(static one => EventBytes + BytesOf(one.Kv) + BytesOf(one.PrevKv));
                Require(bytes > store.Options.RevisionBytesMax, Law.Reliable, id, $"is canceled for {bytes} bytes");
                _watches.Remove(id);
                break;
            case WatchResponseKind.Canceled:
                var (watch, at) = (_watches[id], response.CompactRevision);
                var isRight = at == 0 ? watch.IsCanceled : watch.Next < at && at <= model().CompactRevision;
                Require(isRight, Law.CompactionError, id, $"is canceled, with the compacted revision {at}");
                _watches.Remove(id);
                break;
            default:
                break;
        }
    }

    /// <summary>A progress request gets no response once a watch of a future revision has overtaken it.</summary>
    private void TakeCreation(Watch watch)
    {
        watch.IsCreated = true;
        while (watch.Next > model().Revision + 1 && _askedTotal - _asked.Count < watch.EarlierRequests)
        {
            _asked.Dequeue();
        }
    }

    private void TakeEvents(long id, Event[] events)
    {
        var (watch, last) = (_watches[id], events[^1].Kv.ModRevision);
        var owed = Owed(watch, last).ToList();
        Require(
            watch.IsCreated && owed.Count == events.Length && !owed.Zip(events, IsEqual).Contains(false),
            Law.Reliable,
            id,
            $"{(events.Length < owed.Count ? "has a gap" : "gets wrong events")} up to revision {last}");
        var isUpToDate = _stream.HistoryTurns == _historyTurnsWhenIdle;
        var lacksPrevious = watch.Request.PrevKv
            && owed.Zip(events).Any(static pair => pair.First.PrevKv is not null && pair.Second.PrevKv is null);
        Require(!(isUpToDate && lacksPrevious), Law.PrevKvRight, id, "is up to date, but lacks a previous pair");
        watch.Next = last + 1;

        // History has no previous pair once the revision of its change is compacted.
        bool IsEqual(Change change, Event got) => change.Kv == ModelMapping.FromApi(got.Kv.ToWire())
            && (!watch.Request.PrevKv || change.PrevKv == ModelMapping.FromApi(got.PrevKv?.ToWire())
                || (got.PrevKv is null && change.Revision <= model().CompactRevision));
    }

    private IEnumerable<Change> Owed(Watch watch, long last) =>
        ModeledStream.Matching(watch.Request, changes.Where(one => one.Revision >= watch.Next && one.Revision <= last));

    private void Require(bool holds, Law law, long id, string what)
    {
        if (!holds)
        {
            var from = _watches.TryGetValue(id, out var watch) ? $", which has all revisions below {watch.Next}," : "";
            world.Fail(law.Name, $"watch {id} of {name}{from} {what}");
        }
    }

    private sealed class Watch(Api.WatchCreateRequest request)
    {
        public Api.WatchCreateRequest Request => request;

        /// <summary>The first revision of which no events were read.</summary>
        public long Next { get; set; }

        /// <summary>The number of progress requests before the watch was requested.</summary>
        public int EarlierRequests { get; init; }

        public bool IsCreated { get; set; }

        public bool IsCanceled { get; set; }
    }
}
