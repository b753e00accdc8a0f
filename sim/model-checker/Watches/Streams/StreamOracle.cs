using Vigil.Core;
using Vigil.Model;
using Vigil.Sim.Harness.Checks.History;
using Vigil.Sim.Harness.Checks.Oracle;
using static Vigil.Sim.Harness.ModelChecking.StateViolation;

namespace Vigil.Sim.Harness.ModelChecking.Watches.Streams;

/// <summary>Checks every response of a stream against the requests and the reference model.</summary>
/// <remarks>The oracle is part of the state, so it keeps only what the stream still owes.</remarks>
internal sealed class StreamOracle(StreamScope scope, ModeledStore store)
{
    private readonly List<Watch> _watches = [];

    /// <summary>The responses that the stream owes, in the order of their requests.</summary>
    private readonly List<Owed> _owed = [];

    /// <summary>The IDs of the watches that the store still has.</summary>
    public IEnumerable<int> WatchIds => Registered.Select(static watch => (int)watch.Id);

    private IEnumerable<Watch> Registered => _watches.Where(static watch => !watch.IsCanceled);

    private long Revision => store.History.Revision;

    /// <summary>Describes a response for a trace.</summary>
    public static string Describe(in WatchResponse response) => response.Kind switch
    {
        WatchResponseKind.Events =>
            $"events of watch {response.WatchId}: {string.Join<Event>("; ", response.Events.ToArray())}",
        WatchResponseKind.Refused => $"a rejection: {response.CancelReason}",
        WatchResponseKind.Progress when response.WatchId == WatchResponse.NoWatchId =>
            $"progress of the stream at revision {response.Revision}",
        WatchResponseKind.Progress => $"progress of watch {response.WatchId} at revision {response.Revision}",
        WatchResponseKind.Created => $"the creation of watch {response.WatchId} at revision {response.Revision}",
        _ when response.CompactRevision > 0 =>
            $"the compaction error of watch {response.WatchId} for revision {response.CompactRevision}",
        _ => $"the cancellation of watch {response.WatchId} {response.CancelReason}".TrimEnd(),
    };

    /// <summary>Records a request for a watch.</summary>
    /// <param name="id">The ID that the stream returned; null for a rejection.</param>
    /// <param name="shape">The index of the watch's shape in the scope.</param>
    /// <param name="start">The requested start revision.</param>
    /// <param name="revisionBefore">The store's revision when the call began.</param>
    public void OnCreate(long? id, int shape, long start, long revisionBefore)
    {
        var requestedId = scope.Shapes[shape].WatchId;
        var isInvalid = start < 0 || scope.Shapes[shape].Range.IsEmpty || (requestedId != 0 && IsInUse(requestedId));
        if (id is not { } assigned)
        {
            Require(isInvalid, Law.Compatible, "The stream rejects a valid watch.");
            _owed.Add(new Owed(WatchResponseKind.Refused, Watch: null, revisionBefore, Revision));
            return;
        }

        Require(!isInvalid, Law.Compatible, "The stream accepts an invalid watch.");
        Require(requestedId == 0 ? !IsInUse(assigned) : assigned == requestedId, Law.Compatible, "The ID is wrong.");
        var watch = new Watch(assigned, shape) { Next = start, MustFail = start > 0 && start < store.Compacted };
        _watches.Add(watch);
        _owed.Add(new Owed(WatchResponseKind.Created, watch, revisionBefore, Revision));
    }

    /// <summary>Records a request to cancel a watch.</summary>
    public void OnCancel(long id)
    {
        var watch = Registered.First(watch => watch.Id == id);
        watch.IsCanceled = true;
        _owed.Add(new Owed(WatchResponseKind.Canceled, watch, Revision, Revision));
    }

    /// <summary>Records a progress request, which gets no response while a watch waits for a future revision.</summary>
    public void OnProgressRequest()
    {
        if (!Registered.Any(IsInFuture))
        {
            _owed.Add(new Owed(WatchResponseKind.Progress, Watch: null, Revision, long.MaxValue));
        }
    }

    /// <summary>Records that the interval of progress notifications has passed.</summary>
    public void OnTick(bool wasAtRest)
    {
        foreach (var watch in _watches.Where(watch => ShapeOf(watch).ProgressNotify))
        {
            watch.IsOwedNotification |= watch.IsIdle && wasAtRest && !IsInFuture(watch);
            watch.IsIdle = true;
        }
    }

    /// <summary>Records a write. The only watch of a reader at rest gets the event without reading history.</summary>
    public void OnWritten(bool wasAtRest)
    {
        if (wasAtRest && scope.Watches == 1 && _watches is [var watch] && ShapeOf(watch).PrevKv)
        {
            watch.BufferedRevision = Revision;
        }
    }

    /// <summary>Checks a response, and returns the situation that it shows.</summary>
    public Situations Check(in WatchResponse response)
    {
        switch (response.Kind)
        {
            case WatchResponseKind.Events:
                CheckEvents(FindCreated(response), response);
                return Situations.Events;
            case WatchResponseKind.Progress when response.WatchId != WatchResponse.NoWatchId:
                var idle = FindCreated(response);
                Require(ShapeOf(idle).ProgressNotify, Law.ProgressNotified, "The watch requested no notifications.");
                CheckProgress(idle, response.Revision);
                idle.IsOwedNotification = false;
                return Situations.Notification;
            case WatchResponseKind.Canceled when response.CompactRevision > 0:
                var failed = FindCreated(response);
                CheckOf(failed).CheckCompactionError(response.CompactRevision);
                _watches.Remove(failed);
                return Situations.CompactionError;
            default:
                return CheckRequested(response);
        }
    }

    /// <summary>Checks that the stream owes nothing, because its reader will not wake up.</summary>
    public void CheckAtRest()
    {
        if (_owed is [var owed, ..])
        {
            throw new StateViolationException(Law.AnsweredInOrder, $"The reader never gets a {owed.Kind} response.");
        }

        foreach (var watch in _watches)
        {
            Require(!watch.MustFail, Law.CompactionError, "A watch of compacted history never gets the error.");
            Require(!watch.IsOwedNotification, Law.ProgressNotified, "An idle watch never gets its notification.");
            CheckOf(watch).CheckAtRest();
            watch.Next = Math.Max(watch.Next, Revision + 1);
            watch.BufferedRevision = 0;
        }
    }

    private Situations CheckRequested(in WatchResponse response)
    {
        // Other responses may overtake a progress response, but a progress response overtakes nothing.
        var isProgress = response.Kind == WatchResponseKind.Progress;
        var index = _owed.FindIndex(owed => isProgress || owed.Kind != WatchResponseKind.Progress);
        if (index < 0 || !_owed[index].Matches(response))
        {
            throw Unexpected(response, "which is not the response to the next request");
        }

        var watch = _owed[index].Watch;
        _owed.RemoveAt(index);
        switch (response.Kind)
        {
            case WatchResponseKind.Created when watch is not null:
                watch.IsCreated = true;
                watch.Start = watch.Next = watch.Next == 0 ? response.Revision + 1 : watch.Next;
                if (IsInFuture(watch) && index < _owed.Count)
                {
                    // Later responses were waiting, so the overtaken progress requests get no response.
                    _owed.RemoveRange(0, index);
                }

                return Situations.None;
            case WatchResponseKind.Canceled when watch is not null:
                _watches.Remove(watch);
                return Situations.Cancellation;
            case WatchResponseKind.Progress:
                foreach (var created in _watches.Where(static watch => watch.IsCreated))
                {
                    CheckProgress(created, response.Revision);
                }

                return Situations.Progress;
            default:
                return Situations.Rejection;
        }
    }

    private void CheckEvents(Watch watch, in WatchResponse response)
    {
        Require(!watch.MustFail, Law.CompactionError, "A watch of compacted history delivers events.");
        var events = Array.ConvertAll(response.Events.ToArray(), static change => new WatchEvent(
            change.Type == EventType.Put ? ChangeType.Put : ChangeType.Delete,
            ModeledStore.ToModel(change.Kv),
            change.PrevKv is { } previous ? ModeledStore.ToModel(previous) : null));

        // A compaction must not remove the previous pair of an event that is already buffered.
        var check = events[^1].Revision == watch.BufferedRevision
            ? CheckOf(watch) with { Compacted = 0 }
            : CheckOf(watch);
        watch.Next = check.CheckEvents(events, response.Revision);
        watch.IsIdle = false;
        watch.BufferedRevision = 0;
    }

    private void CheckProgress(Watch watch, long revision)
    {
        if (revision + 1 < watch.Start)
        {
            throw new StateViolationException(
                Law.NothingBelowStart, $"Watch {watch.Id} starts at {watch.Start}, but gets progress at {revision}.");
        }

        watch.Next = CheckOf(watch).CheckProgress(revision);
    }

    private Watch FindCreated(WatchResponse response) =>
        _watches.Find(watch => watch.Id == response.WatchId && watch.IsCreated)
        ?? throw Unexpected(response, "but that watch does not exist");

    private static StateViolationException Unexpected(in WatchResponse response, string reason) =>
        new(Law.AnsweredInOrder, $"The reader gets {Describe(response)}, {reason}.");

    private bool IsInUse(long id) => _watches.Exists(watch => watch.Id == id && !watch.IsCanceled);

    private bool IsInFuture(Watch watch) => watch.Next > Revision + 1;

    private WatchShape ShapeOf(Watch watch) => scope.Shapes[watch.Shape];

    private DeliveryCheck CheckOf(Watch watch) => new(ShapeOf(watch), watch.Next, store.History, store.Compacted);

    /// <summary>A response to a request, with the range in which its revision must lie.</summary>
    private readonly record struct Owed(WatchResponseKind Kind, Watch? Watch, long MinRevision, long MaxRevision)
    {
        public bool Matches(in WatchResponse response) =>
            response.Kind == Kind
            && response.WatchId == (Watch?.Id ?? WatchResponse.NoWatchId)
            && response.Revision >= MinRevision
            && response.Revision <= MaxRevision;
    }

    private sealed class Watch(long id, int shape)
    {
        public long Id => id;

        public int Shape => shape;

        public long Start { get; set; }

        /// <summary>The first revision that was not delivered; 0 until a watch from now is created.</summary>
        public long Next { get; set; }

        /// <summary>A revision whose events went straight into the buffer; 0 if no such revision is known.</summary>
        public long BufferedRevision { get; set; }

        /// <summary>Whether the start revision was already compacted when the watch was requested.</summary>
        public bool MustFail { get; init; }

        /// <summary>Whether the reader has read the creation.</summary>
        public bool IsCreated { get; set; }

        /// <summary>Whether the user has requested the cancellation.</summary>
        public bool IsCanceled { get; set; }

        /// <summary>Whether the watch has had no events since the last tick.</summary>
        public bool IsIdle { get; set; }

        public bool IsOwedNotification { get; set; }
    }
}
