using Vigil.Model;
using Vigil.Sim.Engine;

namespace Vigil.Sim.Harness;

/// <summary>
/// Records what the clients of one execution do and observe. Not thread-safe: each execution runs on one thread.
/// </summary>
/// <param name="time">
/// The virtual clock, whose time is only used in reports; order is given by sequence numbers.
/// </param>
/// <param name="serverDrift">
/// How fast the server's clock, which measures leases, runs, in parts per thousand above real time.
/// </param>
internal sealed class HistoryRecorder(TimeProvider time, int serverDrift = 0)
{
    private readonly List<Operation> _operations = [];
    private readonly List<WatchRecord> _watches = [];
    private readonly List<FaultRecord> _faults = [];
    private readonly List<SnapshotRecord> _snapshots = [];
    private readonly List<HashRecord> _hashes = [];
    private readonly List<HistoryNote> _notes = [];
    private readonly List<(TimeSpan Begin, TimeSpan End)> _transfers = [];
    private readonly HashSet<CrossedFeature> _features = [];
    private int _revivals;
    private int _recreations;
    private readonly long _start = time.GetTimestamp();
    private readonly LeaseClocks _leases = new(serverDrift);
    private long _seq;
    private bool _isOver;

    /// <summary>The sequence number of the latest record.</summary>
    public long Seq => _seq;

    /// <summary>Called with the sequence number of each record; null for none.</summary>
    public Action<long>? OnRecorded { get; init; }

    /// <summary>Gives each note its place among the messages; null if they are not recorded.</summary>
    public MessageLog? Log { get; set; }

    /// <summary>Called with the description of each fault and of its end; null for no callback.</summary>
    public Action<string>? OnFault { get; init; }

    private TimeSpan Now => time.GetElapsedTime(_start);

    /// <summary>Records the start of a call. Its outcome is unknown until <see cref="Return"/>.</summary>
    public Operation Invoke(int client, Request request)
    {
        ArgumentNullException.ThrowIfNull(request);
        var operation = Add(client, request, Next());
        _leases.Note(operation);
        return operation;
    }

    /// <summary>Records the end of a call.</summary>
    /// <exception cref="InvalidOperationException">The call has already returned.</exception>
    public void Return(Operation operation, Outcome outcome)
    {
        operation.Return(outcome, Next(), Now);
        _leases.Note(operation, outcome);
    }

    /// <summary>Records the start of a watch.</summary>
    public WatchRecord StartWatch(int client, WatchRequest request)
    {
        ArgumentNullException.ThrowIfNull(request);
        var watch = new WatchRecord(_watches.Count, client, request, Next(), Now);
        _watches.Add(watch);
        return watch;
    }

    /// <summary>
    /// Records that the user was notified of the watch's creation. This happens only once, even if the watch
    /// reconnects.
    /// </summary>
    public void Created(WatchRecord watch, long headerRevision) =>
        watch.Add(new WatchCreated(Next(), Now, headerRevision));

    /// <summary>Records one response with events.</summary>
    public void Events(WatchRecord watch, long headerRevision, IReadOnlyList<WatchEvent> events) =>
        watch.Add(new WatchEvents(Next(), Now, headerRevision, events));

    /// <summary>Records a progress notification: everything up to a revision was delivered.</summary>
    public void Progress(WatchRecord watch, long headerRevision, bool isAnswer = false) =>
        watch.Add(new WatchProgress(Next(), Now, headerRevision) { IsAnswer = isAnswer });

    /// <summary>Records that a watch was canceled because the history it needs was compacted.</summary>
    public void Compacted(WatchRecord watch, long compactRevision) =>
        watch.Add(new WatchCompacted(Next(), Now, compactRevision));

    /// <summary>Records that the server canceled a watch for another reason.</summary>
    public void Canceled(WatchRecord watch, string reason) => watch.Add(new WatchCanceled(Next(), Now, reason));

    /// <summary>Records any response of a watch. A snapshot ends the record.</summary>
    public void Add(WatchRecord watch, WatchResponse response) => watch.Add(response switch
    {
        WatchResponse.Created => new WatchCreated(Next(), Now, response.Revision),
        WatchResponse.Events events => new WatchEvents(Next(), Now, response.Revision, events.Items),
        WatchResponse.Progress => new WatchProgress(Next(), Now, response.Revision),
        WatchResponse.Compacted => new WatchCompacted(Next(), Now, response.Revision),
        WatchResponse.Canceled canceled => new WatchCanceled(Next(), Now, canceled.Reason),
        WatchResponse.Rejected rejected => new WatchCanceled(Next(), Now, rejected.Reason),
        _ => new WatchClosed(Next(), Now),
    });

    /// <summary>Records that the user stopped a watch. Ignored after <see cref="End"/>.</summary>
    public void Closed(WatchRecord watch)
    {
        if (!_isOver)
        {
            watch.Add(new WatchClosed(Next(), Now));
        }
    }

    /// <summary>
    /// Ends the history: watches stopped from here on were not stopped by their users and must have delivered
    /// everything.
    /// </summary>
    public void End() => _isOver = true;

    /// <summary>Records that the client opened a new stream. For the user it remains the same logical watch.</summary>
    public void Reconnected(WatchRecord watch, long? fromRevision = null) =>
        watch.Add(new WatchReconnected(Next(), Now, fromRevision));

    /// <summary>Records that a watch's user received a snapshot of its range in place of compacted history.</summary>
    public void Snapshot(SnapshotRecord snapshot) => _snapshots.Add(snapshot);

    /// <summary>Records a hash that a member reported.</summary>
    public void Hash(HashRecord hash) => _hashes.Add(hash);

    /// <summary>Records that a user resumed from a saved position after a crash.</summary>
    public void Revived() => _revivals++;

    /// <summary>Records that a watch was created with the ID of an ended watch of the same stream.</summary>
    public void Recreated() => _recreations++;

    /// <summary>Records that a feature has had an effect, if a condition holds.</summary>
    public void Exercise(CrossedFeature feature, bool when = true)
    {
        if (when)
        {
            _features.Add(feature);
        }
    }

    /// <summary>Records a fault.</summary>
    /// <param name="text">A short description.</param>
    /// <param name="effect">The effect on the processes involved.</param>
    /// <param name="processes">The names of the processes involved.</param>
    /// <returns>The record, to pass to <see cref="EndFault"/>.</returns>
    public FaultRecord Fault(string text, FaultEffect effect, params IReadOnlyList<string> processes)
    {
        var fault = new FaultRecord(Next(), Now, text, effect, processes);
        _faults.Add(fault);
        OnFault?.Invoke(text);
        return fault;
    }

    /// <summary>Records the end of a fault.</summary>
    public void EndFault(FaultRecord fault, string text)
    {
        _faults.Add(new FaultRecord(Next(), Now, text, FaultEffect.Heals, fault.Processes) { Begin = fault });
        OnFault?.Invoke(text);
    }

    /// <summary>Returns the history so far. It is a live view if the recorder continues.</summary>
    /// <param name="finalRevision">The store's revision after everything ended; null when it could not be read.</param>
    /// <param name="converged">See <see cref="ExecutionHistory.Converged"/>.</param>
    public ExecutionHistory Finish(long? finalRevision, bool converged) =>
        new(_operations, _watches, _faults, finalRevision, converged)
        {
            Snapshots = _snapshots,
            Hashes = _hashes,
            Notes = _notes,
            Transfers = _transfers,
            Features = _features,
            Revivals = _revivals,
            Recreations = _recreations,
        };

    /// <summary>Adds a <see cref="HistoryNote"/>, unless the history has ended.</summary>
    internal void Note(string who, Func<string> what) => Note(new HistoryNote(_seq, who, what, IsViolation: false));

    /// <summary>Notes that a check has just seen a law break, unless the history has ended.</summary>
    internal void NoteViolation(string law) =>
        Note(new HistoryNote(_seq, "check", () => $"{law} is violated", IsViolation: true));

    /// <summary>Whether a lease would end earlier than a response promised, if a member gave it so much time.</summary>
    internal bool IsTooShort(long id, long seconds, TimeSpan left) => _leases.IsTooShort(id, seconds, left, Now);

    /// <summary>Runs a transfer of leadership, and records its period.</summary>
    internal async Task RecordTransferAsync(Func<Task> transfer)
    {
        var begin = Now;
        await transfer();
        _transfers.Add((begin, Now));
    }

    /// <summary>
    /// Returns the next sequence number. Leases whose guaranteed TTL is over by now are recorded first, as
    /// revocations that the store may perform on its own at any later time.
    /// </summary>
    private long Next()
    {
        foreach (var lease in _leases.TakeExpired(Now))
        {
            Add(Operation.TheStore, new LeaseRevokeRequest(lease), Advance());
        }

        return Advance();
    }

    private long Advance()
    {
        _seq++;
        OnRecorded?.Invoke(_seq);
        return _seq;
    }

    private Operation Add(int client, Request request, long seq)
    {
        var operation = new Operation(_operations.Count, client, request, seq, Now);
        _operations.Add(operation);
        return operation;
    }

    private void Note(HistoryNote note)
    {
        if (!_isOver)
        {
            _notes.Add(Log is null ? note : note with { Place = Log.Noted() });
        }
    }
}
