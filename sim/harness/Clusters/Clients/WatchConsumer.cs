using Vigil.Api;
using Vigil.Client;

namespace Vigil.Sim.Harness;

/// <summary>
/// Reads one watch at its own pace until it ends, and records what it receives. It may crash and resume on the way.
/// </summary>
/// <remarks>
/// Invalid responses that the client library hides from its user are recorded too, because they are server faults. A
/// watch that restarts from a snapshot or a saved position is recorded as a new watch.
/// </remarks>
internal sealed class WatchConsumer(
    VigilClient client,
    int clientNumber,
    WatchStep step,
    Model.WatchRequest request,
    HistoryRecorder history,
    Func<Task> rest,
    Action<Law, string> fail) : IWatchObserver, IProgressReader
{
    /// <summary>The longest time to a response when there are no faults.</summary>
    private static readonly TimeSpan AnswersIn = TimeSpan.FromSeconds(1);

    private readonly MemoryCursorStore? _store = step.CrashAfter > 0 ? new MemoryCursorStore() : null;
    private WatchRecord _record = history.StartWatch(clientNumber, request);
    private int _responses;
    private bool _isFirst = true;
    private int _responsesBeforeCalm;
    private int _responsesBeforeBreak;

    /// <summary>Whether all faults were healed long ago, so that nothing breaks a stream any more.</summary>
    private bool _isHealthy;

    /// <summary>Whether it requested a notification when the watch is created.</summary>
    private bool _wantsCreated;

    /// <summary>Whether the current watch has reported its creation.</summary>
    private bool _hasReportedCreation;

    /// <summary>The next revision after the last completed response, and after the one being processed.</summary>
    private (long Done, long Next) _position;

    /// <summary>The newest revision that it has received.</summary>
    private long _shown;

    /// <summary>Whether a progress request has no response yet, and when it was sent.</summary>
    private bool _isProgressOwed;
    private long _owedSince;

    /// <summary>The first revision of the response being processed; 0 between responses.</summary>
    private long _working;

    public int Id => _record.Id;

    /// <summary>Whether the server has confirmed the watch.</summary>
    public bool IsCreated { get; private set; }

    /// <summary>The client's clock.</summary>
    public required TimeProvider Clock { get; init; }

    /// <summary>Checks the client's backoff; null in real time.</summary>
    public Pacing? Pacing { get; init; }

    /// <summary>See <see cref="ClientWatchOptions.RequireLeader"/>.</summary>
    public bool RequiresLeader { get; init; }

    /// <summary>The version of etcd that the servers imitate.</summary>
    public EtcdVersion Etcd { get; init; }

    /// <summary>The highest revision of a delivered event; 0 for none.</summary>
    public long Seen { get; private set; }

    /// <summary>Whether the watch has ended, for any reason.</summary>
    public bool IsOver { get; private set; }

    public bool IsWaiting => !IsOver
        && (_isProgressOwed
            || (_wantsCreated && !IsCreated)
            || (step.ProgressNotify && _responses == _responsesBeforeCalm));

    public async Task RunAsync(CancellationToken stop)
    {
        try
        {
            while (await LiveAsync(stop))
            {
                await ReviveAsync();
            }

            history.Closed(_record);
        }
        catch (WatchCompactedException compacted) when (compacted is not StoreResetException)
        {
            history.Compacted(_record, compacted.CompactRevision);
            if (step.Resync)
            {
                fail(Law.StateRebuilt, $"{_record} should have started with a snapshot: {compacted.Message}");
            }
        }
        catch (StoreResetException) when (MayMistakeForReset())
        {
            history.Closed(_record);
        }
        catch (WatchCanceledException canceled)
        {
            history.Canceled(_record, canceled.Reason);
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            history.Closed(_record);
        }
        catch (Grpc.Core.RpcException failure) when (IsRead && ModelMapping.OutcomeOf(failure).IsUnknown)
        {
            // The range could not be read; the user receives the error and gives up.
            StatusCheck.Check(failure, Outcome.Unknown, _record, fail);
            history.Closed(_record);
        }
        finally
        {
            IsOver = true;
        }
    }

    public void CalmBegins() => _responsesBeforeCalm = _responses;

    public void CheckNotified(long newest, bool answersRequests)
    {
        // A reader in a long pause only reconnects after it.
        var isAwake = step.RestMs <= IProgressReader.MaxRestMs;
        _isHealthy = isAwake && Pacing is not null;
        if (step.ProgressNotify && isAwake && !IsOver
            && request.StartRevision <= newest && _responses == _responsesBeforeCalm)
        {
            fail(Law.ProgressNotified, $"{_record} wants progress notifications, but got none in time.");
        }

        if (_wantsCreated && !IsCreated && isAwake && !IsOver)
        {
            fail(Law.Convergence, $"{_record} was never told that it was created.");
        }

        // A recent request may still be under way.
        if (answersRequests && _isProgressOwed && isAwake && !IsOver && Clock.GetElapsedTime(_owedSince) > AnswersIn)
        {
            fail(Law.ProgressNotified, $"{_record} requested progress, but got none.");
        }
    }

    public void Reconnected(int attempt, long fromRevision)
    {
        if (_isHealthy)
        {
            fail(Law.Convergence, $"{_record} resumed on a new stream, though the old one had not failed.");
        }

        Pacing?.Reconnects(attempt, hasHeld: _responses > _responsesBeforeBreak);
        _responsesBeforeBreak = _responses;
        history.Reconnected(_record, fromRevision);
    }

    public void Disbelieved(long headerRevision, IReadOnlyList<Event> events) =>
        history.Events(_record, headerRevision, [.. events.Select(ModelMapping.FromApi)]);

    public void DisbelievedProgress(long revision) => history.Progress(_record, revision);

    public static ClientWatchOptions ToOptions(Model.WatchRequest request, bool progressNotify) =>
        request.ToClient() with { ProgressNotify = progressNotify, CreatedNotify = true };

    private bool IsRead => step.Resync || step.SnapshotFirst || step.FromLast || client.IsMerging;

    /// <summary>Runs the consumer until it ends or crashes.</summary>
    /// <returns>True when it ended by a crash.</returns>
    private async Task<bool> LiveAsync(CancellationToken stop)
    {
        var options = ToOptions(request, step.ProgressNotify) with
        {
            Resync = step.Resync,
            RequireLeader = RequiresLeader,
            Fragment = step.Fragments,
            SnapshotFirst = step.SnapshotFirst,
            FromLastRevision = step.FromLast && !step.SnapshotFirst,
            CursorStore = _store,
            CursorName = "consumer",

            // A watch from the current revision must learn which one that is.
            CreatedNotify = request.StartRevision == 0 || _record.Id % 4 != 3,
        };

        _wantsCreated = options.CreatedNotify;

        // The library accepts the token either as an argument or through WithCancellation.
        var isGiven = _record.Id % 2 == 0;
        var watch = client.Watch(options, this, isGiven ? stop : default);
        _isProgressOwed = false;
        try
        {
            if (step.AsksEvery == 1)
            {
                await AskAsync(watch);
            }

            await foreach (var response in watch.WithCancellation(isGiven ? default : stop))
            {
                _responses++;
                _position = (_position.Next, Math.Max(_position.Next, NextAfter(response)));
                Record(response, options);
                if (_responses == step.CrashAfter)
                {
                    return true;
                }

                if (step.AsksEvery > 0 && _responses % step.AsksEvery == 0 && _responses < 20 * step.AsksEvery)
                {
                    await AskAsync(watch);
                }

                await rest();
                _working = 0;
            }

            fail(Law.InTime, $"{_record} ended without an error, though nobody had stopped it.");
        }
        catch (OperationCanceledException canceled) when (stop.IsCancellationRequested)
        {
            if (canceled.CancellationToken != stop)
            {
                fail(Law.InTime, $"{_record} was canceled by its user, but ended with a different token.");
            }
        }

        return false;
    }

    /// <summary>Requests progress, unless the watch waits for a future revision and would get no response.</summary>
    private Task AskAsync(WatchHandle watch)
    {
        var wasOwed = _isProgressOwed;
        _isProgressOwed = _record.Request.StartRevision <= _shown + 1;
        _owedSince = wasOwed ? _owedSince : Clock.GetTimestamp();
        var id = _record.Id;
        history.Note($"client {clientNumber}", () => $"watch {id} requests progress");
        return watch.RequestProgressAsync();
    }

    /// <summary>
    /// Resumes after a crash: the response being processed must be delivered again, and nothing may be skipped.
    /// </summary>
    private async Task ReviveAsync()
    {
        var saved = _store is null ? null : (await _store.LoadAsync("consumer", default))?.NextRevision;
        history.Closed(_record);
        try
        {
            new Model.PositionChecker(_position.Done).CheckSaved(saved ?? 0, _working > 0 ? _working : long.MaxValue);
        }
        catch (Model.WatchViolationException violation)
        {
            fail(Law.Of(violation), $"The consumer of {_record} crashed. It {violation.Problem}.");
        }

        _record = history.StartWatch(clientNumber, request with { StartRevision = saved ?? request.StartRevision });
        _isFirst = saved is null;
        _hasReportedCreation = false;
        history.Revived();
        history.Exercise(CrossedFeature.SavedPosition, when: saved is not null);
    }

    private void Record(WatchResponse response, ClientWatchOptions options)
    {
        var isFirst = _isFirst && !response.Created;
        _isFirst &= response.Created;
        _record.Sources.Add((response.Header.MemberId, response.Header.RaftTerm));
        _shown = Math.Max(_shown, response.Header.Revision);
        _isProgressOwed &= !response.IsProgressNotify;
        if (response.Created && !options.CreatedNotify)
        {
            fail(Law.Filtered, $"{_record} was told that it was created, but did not request that.");
        }

        if (response.Created && _hasReportedCreation)
        {
            fail(Law.Unique, $"{_record} was told twice that it was created.");
        }

        _hasReportedCreation |= response.Created;
        if (isFirst && options.SnapshotFirst && response.Snapshot is null)
        {
            fail(
                Law.StateRebuilt,
                $"{_record} should have started with a snapshot, but started with {response.ToText()}.");
        }

        if (response.Snapshot is not null && !options.Resync && !options.SnapshotFirst)
        {
            fail(Law.Filtered, $"{_record} got a snapshot, which it did not request.");
        }

        if (response.Snapshot is { } snapshot)
        {
            Begin(response, snapshot.Kvs, isNewest: false);
        }
        else if (isFirst && options.FromLastRevision)
        {
            Begin(response, response.Events.Select(change => change.Kv), isNewest: true);
        }
        else if (response.Created)
        {
            IsCreated = true;
            history.Created(_record, response.Header.Revision);
        }
        else if (response.Events.Count > 0)
        {
            _working = response.Events[0].Kv.ModRevision;
            Seen = Math.Max(Seen, response.Events[^1].Kv.ModRevision);
            history.Events(_record, response.Header.Revision, response.Events.Select(ModelMapping.FromApi).ToArray());
        }
        else
        {
            if (!step.ProgressNotify && step.AsksEvery == 0)
            {
                fail(Law.Filtered, $"{_record} got a progress notification, which it did not request.");
            }

            if (MayBeEarly(response))
            {
                var (id, revision) = (_record.Id, response.Header.Revision);
                history.Note($"client {clientNumber}", () => $"watch {id} gets progress at {revision}, maybe early");
            }
            else
            {
                history.Progress(_record, response.Header.Revision, isAnswer: response.WatchId == -1);
            }
        }
    }

    /// <summary>
    /// If nested transactions put and delete a key at one revision, a filter hides one of the events. Without epochs,
    /// the client can't tell the other event from one that a reset has lost.
    /// </summary>
    private bool MayMistakeForReset() => Etcd != EtcdVersion.None && (step.NoPut || step.NoDelete)
        && history.Finish(null, converged: false).Operations.Any(static call =>
            call.Request is Model.TxnRequest txn && txn.Success.Concat(txn.Failure).Any(op => op is Model.TxnRequest));

    /// <summary>Such progress promises nothing, and the watch must still deliver every event.</summary>
    private bool MayBeEarly(WatchResponse response) => Etcd == EtcdVersion.Etcd34 && response.WatchId == -1;

    private long NextAfter(WatchResponse response) => response.Created || MayBeEarly(response) ? 0
        : response.Events.Count > 0 ? response.Events[^1].Kv.ModRevision + 1
        : response.Header.Revision + 1;

    /// <summary>Resets the state, because a new watch begins.</summary>
    private void Begin(WatchResponse response, IEnumerable<KeyValue> kvs, bool isNewest)
    {
        var revision = response.Header.Revision;
        _working = revision;
        history.Closed(_record);
        history.Snapshot(new SnapshotRecord(
            _record.Id,
            history.Seq,
            revision,
            request.Range,
            isNewest,
            [.. kvs.Select(kv => ModelMapping.FromApi(new Event { Kv = kv }).Kv)],
            isNewest && request.NoPut));
        _record = history.StartWatch(clientNumber, request with { StartRevision = revision + 1 });
    }
}
