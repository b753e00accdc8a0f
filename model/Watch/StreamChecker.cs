using static Vigil.Model.WatchResponse;
using static Vigil.Model.WatchRule;

namespace Vigil.Model;

/// <summary>The rules of a stream of watches: their IDs, and the order of the responses to its requests.</summary>
/// <remarks>
/// Tell the checker of each request when the server has taken it. Each check throws a
/// <see cref="WatchViolationException"/>. The checker keeps only what the stream still owes, so it can be part of a
/// model checker's state. Source: etcd's <c>v3rpc/watch.go</c> and <c>mvcc/watcher.go</c>.
/// </remarks>
/// <param name="store">The store that serves the stream.</param>
internal sealed class StreamChecker(IStoreHistory store)
{
    /// <summary>The watches that the server has. A cancellation frees an ID before its response is read.</summary>
    private readonly SortedList<long, Watch> _served = [];

    /// <summary>The watches whose creation was read, and whose end was not.</summary>
    private readonly SortedList<long, Watch> _known = [];

    private readonly OwedResponses<Owed> _owed = new();
    private long _nextId;

    /// <summary>The watches that the server has, by ID.</summary>
    public IEnumerable<(long Id, WatchChecker Watch)> Watches =>
        _served.Select(static entry => (entry.Key, entry.Value.Checker));

    /// <summary>Records a request for a watch.</summary>
    /// <param name="request">The request.</param>
    /// <param name="revisionBefore">The store's revision when the call began, if writes may have run since.</param>
    /// <returns>The ID that the watch must get; null if the request must be rejected.</returns>
    public long? Create(WatchRequest request, long? revisionBefore = null)
    {
        var (before, id) = (revisionBefore ?? store.Revision, request.WatchId);
        var rejection = request.Rejection
            ?? (id != 0 && _served.ContainsKey(id) ? "mvcc: duplicate watch ID provided on the WatchStream" : null);
        if (rejection is not null)
        {
            _owed.Add(new(new Rejected(store.Revision, rejection) { WatchId = NoWatchId }, before));
            return null;
        }

        while (request.WatchId == 0 && _served.ContainsKey(id = _nextId++))
        {
            // A user has chosen this ID.
        }

        _served.Add(id, new Watch(new WatchChecker(request, before, store.CompactRevision)));
        _owed.Add(new(new Created(store.Revision) { WatchId = id }, before, _served[id]));
        return id;
    }

    /// <summary>Records a request to cancel a watch.</summary>
    /// <returns>Whether the server has the watch. Otherwise, the request gets no response.</returns>
    public bool Cancel(long id)
    {
        if (!_served.Remove(id))
        {
            return false;
        }

        _owed.Add(new(new Canceled(store.Revision, Reason: "") { WatchId = id }, store.Revision));
        return true;
    }

    /// <summary>Records a progress request. It gets no response while a watch waits for a future revision.</summary>
    public void RequestProgress()
    {
        if (!_served.Values.Any(watch => watch.Checker.IsInFuture(store)))
        {
            _owed.AddProgress(store.Revision);
        }
    }

    /// <summary>Records that the interval of progress notifications has passed.</summary>
    /// <param name="isAtRest">Whether the reader had read everything. Only then is a notification certain.</param>
    public void Tick(bool isAtRest)
    {
        foreach (var watch in _served.Values.Where(static watch => watch.Checker.Request.ProgressNotify))
        {
            watch.IsOwedNotification |= watch.IsQuiet && isAtRest && !watch.Checker.IsInFuture(store);
            watch.IsBusy = !watch.IsQuiet && isAtRest && watch.WasAtRest;
            (watch.IsQuiet, watch.WasAtRest) = (true, isAtRest);
        }
    }

    /// <summary>Checks the next response.</summary>
    /// <param name="response">The response.</param>
    /// <param name="revisionBefore">The store's revision when the read began, if writes may have run since.</param>
    public void Check(WatchResponse response, long? revisionBefore = null)
    {
        switch (response)
        {
            case Progress { WatchId: NoWatchId }:
                CheckProgress(response);
                break;
            case Created:
                CheckCreated(response, revisionBefore ?? store.Revision);
                break;
            case Rejected:
                TakeOwed(response);
                break;
            case Canceled when !IsServed(response.WatchId):
                TakeOwed(response);
                _known.Remove(response.WatchId);
                break;
            default:
                CheckUnrequested(response);
                break;
        }
    }

    /// <summary>Removes a watch that the server has ended for a reason that the caller has checked.</summary>
    public void Forget(long id)
    {
        _served.Remove(id);
        _known.Remove(id);
    }

    /// <summary>Checks a stream that has no further response. It must owe nothing.</summary>
    public void Idle()
    {
        _owed.Idle();
        foreach (var watch in _known.Values)
        {
            watch.Checker = watch.Checker.Idle(store);
            if (watch.IsOwedNotification)
            {
                throw watch.Checker.Violation(ProgressNotified, "is idle, but never got its progress notification");
            }
        }
    }

    private static WatchViolationException Violation(string problem) => OwedResponses<Owed>.Violation(problem);

    /// <summary>Whether the watch that the reader knows by an ID is not canceled.</summary>
    private bool IsServed(long id) => _known.TryGetValue(id, out var watch) && _served.GetValueOrDefault(id) == watch;

    private void CheckCreated(WatchResponse response, long revisionBefore)
    {
        var (owed, overtaken) = TakeOwed(response);
        if (owed.Watch is not { } watch || !_known.TryAdd(response.WatchId, watch))
        {
            throw Violation($"created watch {response.WatchId} while another watch had that ID");
        }

        watch.Checker = watch.Checker.Check(response, store);
        if (watch.Checker.Next > revisionBefore + 1)
        {
            _owed.CreatedInFuture(overtaken, mayBeReached: !watch.Checker.IsInFuture(store));
        }
    }

    private void CheckProgress(WatchResponse response)
    {
        _owed.TakeProgress(response.Revision);

        // Progress just before a watch's start claims nothing about its history, even if that is compacted.
        foreach (var watch in _known.Values.Where(
            watch => !watch.Checker.StartsCompacted || response.Revision != watch.Checker.Start - 1))
        {
            watch.Checker = watch.Checker.Check(response, store);
        }

        if (response.Revision > store.Revision)
        {
            throw Violation($"reported progress at {response.Revision}, though the store is only at {store.Revision}");
        }
    }

    /// <summary>Checks the events, a progress notification or the end of a watch.</summary>
    private void CheckUnrequested(WatchResponse response)
    {
        // A notification may have been queued before the cancellation.
        var id = response.WatchId;
        if (!_known.TryGetValue(id, out var watch) || !(response is Progress || IsServed(id)))
        {
            throw Violation($"delivered {response}, but that watch is not created yet, or is canceled");
        }

        if (response is Progress && !watch.Checker.Request.ProgressNotify)
        {
            throw watch.Checker.Violation(Filtered, "got a progress notification, which it did not request");
        }

        if (response is Progress && watch.IsBusy)
        {
            throw watch.Checker.Violation(ProgressNotified, "got a progress notification, though it was not idle");
        }

        watch.Checker = watch.Checker.Check(response, store);
        watch.IsQuiet &= response is not Events;
        watch.IsOwedNotification &= response is not Progress;
        if (response is Compacted)
        {
            Forget(id);
        }
    }

    private (Owed Owed, int Overtaken) TakeOwed(WatchResponse response) =>
        _owed.Take(response, owed => owed.Matches(response));

    /// <summary>A response that a request needs.</summary>
    /// <param name="Response">The response, with the highest revision that it can have.</param>
    /// <param name="MinRevision">The lowest revision that it can have.</param>
    /// <param name="Watch">The watch that it creates.</param>
    private sealed record Owed(WatchResponse Response, long MinRevision, Watch? Watch = null)
    {
        public bool Matches(WatchResponse actual) => actual.Revision >= MinRevision
            && actual.Revision <= Response.Revision
            && actual with { Revision = Response.Revision } == Response;

        public override string ToString() => $"{Response}";
    }

    private sealed class Watch(WatchChecker checker)
    {
        public WatchChecker Checker { get; set; } = checker;

        /// <summary>Whether the watch has had no events since the last tick.</summary>
        public bool IsQuiet { get; set; }

        /// <summary>Whether the reader had read everything at the last tick.</summary>
        public bool WasAtRest { get; set; }

        /// <summary>Whether the watch certainly had events between the last two ticks.</summary>
        public bool IsBusy { get; set; }

        public bool IsOwedNotification { get; set; }
    }
}
