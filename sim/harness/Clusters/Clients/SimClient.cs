using Grpc.Core;
using Vigil.Client;
using Vigil.Model;
using Vigil.Seams;
using Vigil.Sim.Engine.Scheduling;
using Vigil.Sim.Harness.Checks;
using Vigil.Sim.Harness.Checks.History;
using Vigil.Sim.Harness.Checks.Oracle;
using Vigil.Sim.Harness.Workloads;
using KeyRange = Vigil.Model.KeyRange;

namespace Vigil.Sim.Harness.Clusters.Clients;

/// <summary>
/// A simulated client: runs its script with the production client library and records what it observes.
/// </summary>
internal sealed class SimClient
{
    private readonly int _number;
    private readonly ClientScript _script;
    private readonly ISpawner _spawner;
    private readonly TimeProvider _clock;
    private readonly VigilClient _client;
    private readonly HistoryRecorder _history;
    private readonly LeaseBook _leases;
    private readonly CallInvoker _server;
    private readonly Action<Law, string> _fail;
    private readonly StepRequests _requests;
    private readonly LibraryCalls _calls;

    /// <summary>Runs the operator steps; null for clients that have none.</summary>
    private readonly SimOperator? _operator;

    /// <summary>The pause after a call without a response, in milliseconds.</summary>
    private readonly int _restsMs;
    private readonly int _thinksMs;
    private readonly List<(CancellationTokenSource Stop, Task End)> _watches = [];
    private readonly List<IProgressReader> _readers = [];
    private readonly ClientKnowledge _knowledge;
    private readonly ReaderPauses _pauses;

    /// <summary>The step of the script that was begun last.</summary>
    private ScriptStep? _current;

    public SimClient(
        int number,
        ClientScript script,
        ISpawner spawner,
        TimeProvider clock,
        VigilClient client,
        CallInvoker server,
        HistoryRecorder history,
        LeaseBook leases,
        Action<Law, string> fail,
        int restsMs,
        int thinksMs,
        SimOperator? operators)
    {
        _pauses = new ReaderPauses(clock);
        _restsMs = restsMs;
        _thinksMs = thinksMs;
        _operator = operators;
        _fail = fail;
        _server = server;
        _leases = leases;
        _knowledge = new ClientKnowledge(number, leases);
        _requests = _knowledge.Requests;
        _number = number;
        _script = script;
        _client = client;
        _calls = new LibraryCalls(client);
        _history = history;
        _spawner = spawner;
        _clock = clock;
    }

    /// <summary>Checks the timeouts of calls; null in real time.</summary>
    public CallLimits? Limits { get; init; }

    /// <summary>Checks the backoff between retries; null in real time.</summary>
    public Pacing? Pacing { get; init; }

    /// <summary>Whether its watches require a leader. Otherwise, they also observe members that are cut off.</summary>
    public bool RequiresLeader { get; init; }

    /// <summary>The maximum size in bytes of a fragment of a watch response.</summary>
    public int FragmentBytes { get; init; } = int.MaxValue;

    /// <summary>The simulated process that it runs in.</summary>
    public SimProcess Process => (SimProcess)_spawner;

    public async Task RunScriptAsync()
    {
        foreach (var step in _script.Steps)
        {
            _current = step;
            await TakeAsync(step);
            if (_thinksMs > 0)
            {
                await Task.Delay(TimeSpan.FromMilliseconds(_thinksMs), _clock);
            }
        }
    }

    /// <summary>Takes a step beside those of the script; for null, a copy of the one that it is taking.</summary>
    public Task TakeBeside(ScriptStep? step) =>
        (step ?? _current) is { } taken ? _spawner.Spawn("beside", () => TakeAsync(taken)) : Task.CompletedTask;

    /// <summary>Disables the pauses of slow readers.</summary>
    /// <param name="wakes">Whether to end current pauses immediately.</param>
    public void Hurry(bool wakes)
    {
        _pauses.Hurry(wakes);
        _readers.ForEach(static reader => reader.CalmBegins());
    }

    /// <summary>Checks that watches with progress notifications received one since <see cref="Hurry"/>.</summary>
    public void CheckNotified(long newest, bool answersRequests = true) =>
        _readers.ForEach(reader => reader.CheckNotified(newest, answersRequests));

    /// <summary>Stops every running watch and waits until they have ended.</summary>
    public async Task StopWatchesAsync()
    {
        foreach (var (stop, end) in _watches)
        {
            stop.Cancel();
            await end;
        }

        await _client.DisposeAsync();
        if (_client.SharedWatches > 0)
        {
            _fail(Law.NoLeak, $"A closed client still has {_client.SharedWatches} shared watches.");
        }
    }

    /// <summary>
    /// How often a watch joined a shared server watch, and how often one had to leave because it was too slow.
    /// </summary>
    public (long Joined, long Full) Shared => _client.Shared;

    /// <summary>
    /// Reads all keys, to get the revision that every watch must reach and the remaining pairs; null when no server
    /// responds.
    /// </summary>
    public async Task<RangeResponse?> ReadNewestAsync() =>
        (await CallAsync(new RangeRequest(KeyRange.All))).Response as RangeResponse;

    /// <summary>Puts a unique value to a key that all clients share.</summary>
    public Task<Outcome> PutAsync() => CallAsync(new PutRequest(EdgeCaseKeys.KeyOf(0), _knowledge.NewValue(0)));

    /// <summary>Grants a lease.</summary>
    /// <returns>The lease ID, regardless of the outcome.</returns>
    /// <param name="seconds">The requested TTL in seconds.</param>
    /// <param name="again">The lease whose ID to reuse; see <see cref="GrantStep.Again"/>.</param>
    public async Task<long> GrantAsync(long seconds, int again = 0)
    {
        var lease = _leases.IdFor(again);
        _leases.Granting(lease, seconds);
        await CallAsync(new LeaseGrantRequest(lease, seconds));
        return lease;
    }

    /// <summary>Renews a lease, once.</summary>
    public Task<Outcome> RenewAsync(long lease) => CallAsync(new LeaseKeepAliveRequest(lease));

    /// <summary>Watches the shared key from the current revision on.</summary>
    public WatchConsumer WatchFirst() => StartWatch(new WatchStep(0, 1, 0));

    /// <summary>Executes one step, independent of the script.</summary>
    public async Task TakeAsync(ScriptStep step)
    {
        switch (step)
        {
            case PutStep put:
                await CallAsync(_requests.Of(put));
                break;
            case DeleteStep delete:
                await CallAsync(StepRequests.Of(delete));
                break;
            case GetStep { IsStreamed: true } get:
                await StreamAsync(_requests.Of(get));
                break;
            case GetStep get:
                await CallAsync(_requests.Of(get));
                break;
            case TxnStep txn:
                await CallAsync(_requests.Of(txn));
                break;
            case CompactStep compact:
                await CallAsync(_knowledge.RequestOf(compact));
                break;
            case GrantStep grant:
                await GrantAsync(grant.Seconds, grant.Again);
                break;
            case RevokeStep revoke when _leases.Find(revoke.Lease) is not 0 and var lease:
                await CallAsync(new LeaseRevokeRequest(lease));
                break;
            case KeepAliveStep keep:
                await KeepAliveAsync(_leases.Find(keep.Lease), _leases.Find(keep.Beside));
                break;
            case KeepStep keep when _leases.Find(keep.Lease) is not 0 and var kept:
                await KeepAsync(kept, TimeSpan.FromMilliseconds(keep.Ms));
                break;
            case SleepStep sleep:
                await Task.Delay(TimeSpan.FromMilliseconds(sleep.Ms), _clock);
                break;
            case WatchStep watch:
                StartWatch(watch);
                break;
            case StreamStep stream:
                StartStream(stream);
                break;
            case StopWatchStep stop when stop.Watch < _watches.Count:
                _watches[stop.Watch].Stop.Cancel();
                break;
            case RevokeStep or StopWatchStep or KeepStep:
                break;
            case MoveLeaderStep or AlarmStep or HashStep or StatusStep:
                await (_operator ?? throw Invariant.Unreachable("The client is not an operator."))
                    .TakeAsync(step, _knowledge.Newest);
                break;
            case PauseStep pause:
                await ReaderPauses.YieldAsync(pause.Steps);
                break;
            default:
                throw Invariant.Unreachable("Unknown step.");
        }
    }

    /// <summary>Renews the leases concurrently; 0 stands for none.</summary>
    private async Task KeepAliveAsync(params long[] leases)
    {
        var renewals = leases.Where(lease => lease != 0).Distinct()
            .Select(lease => CallAsync(new LeaseKeepAliveRequest(lease))).ToList();
        foreach (var renewal in renewals)
        {
            await renewal;
        }
    }

    /// <summary>
    /// The library sends renewals by itself, so each one is recorded as called when the previous response arrived: it
    /// can't have been sent earlier.
    /// </summary>
    private async Task KeepAsync(long lease, TimeSpan time)
    {
        using var over = new CancellationTokenSource(time, _clock);
        var operation = _history.Invoke(_number, new LeaseKeepAliveRequest(lease));
        var isLast = false;
        var pace = Limits?.Keep();
        try
        {
            await foreach (var renewal in _client.KeepLeaseAliveAsync(lease, over.Token))
            {
                _history.Return(operation, Outcome.Ok(ModelMapping.FromApi(renewal)));
                pace?.Renewed(renewal.TTL);
                if (isLast)
                {
                    _fail(Law.LeaseEnds, $"Lease {lease} is still renewed after it ended: {renewal.ToText()}.");
                }

                isLast = renewal.TTL <= 0;
                operation = _history.Invoke(_number, new LeaseKeepAliveRequest(lease));
            }

            if (!isLast)
            {
                _fail(Law.LeaseKept, $"Lease {lease} is no longer renewed, though it has not ended.");
            }
        }
        catch (OperationCanceledException) when (over.IsCancellationRequested)
        {
            // The user stopped keeping the lease alive.
            pace?.CheckStillKept();
        }
        catch (RpcException failure) when (failure.StatusCode == StatusCode.Unavailable)
        {
            pace?.GaveUp(failure);
        }

        _history.Return(operation, Outcome.Unknown);
    }

    /// <summary>A stream may break, or be compacted between its parts, so only its answer is judged.</summary>
    private async Task StreamAsync(RangeRequest request)
    {
        var (operation, outcome) = (_history.Invoke(_number, request), Outcome.Unknown);
        using var timeout = new CancellationTokenSource(TimeSpan.FromSeconds(15), _clock);
        try
        {
            outcome = Outcome.Ok(await _calls.StreamAsync(request, timeout.Token));
        }
        catch (RpcException failure)
        {
            StatusCheck.Check(failure, ModelMapping.OutcomeOf(failure), request, _fail);
        }
        catch (OperationCanceledException)
        {
            // The outcome is unknown and recorded as such.
        }

        _history.Return(operation, outcome);
    }

    private async Task<Outcome> CallAsync(Request request)
    {
        var operation = _history.Invoke(_number, request);
        var outcome = Outcome.Unknown;
        var limited = Limits?.Begin(request);
        try
        {
            outcome = Outcome.Ok(await _calls.SendAsync(request, limited?.Token ?? default));
            limited?.End(null);
        }
        catch (RpcException failure)
        {
            limited?.End(failure);
            operation.Failure = failure;
            outcome = ModelMapping.OutcomeOf(failure);
            StatusCheck.Check(failure, outcome, request, _fail);
        }
        catch (OperationCanceledException canceled)
        {
            // The outcome is unknown and recorded as such.
            limited?.End(canceled);
        }

        _history.Return(operation, outcome);
        if (outcome.IsUnknown && _restsMs > 0)
        {
            // Wait as a user would when nothing works; otherwise the script would finish before a new leader is
            // elected.
            await Task.Delay(TimeSpan.FromMilliseconds(_restsMs), _clock);
        }

        _knowledge.Learn(request, outcome);
        return outcome;
    }

    private WatchConsumer StartWatch(WatchStep step)
    {
        var stop = new CancellationTokenSource();
        var consumer = new WatchConsumer(
            _client, _number, step, ToRequest(step), _history, () => _pauses.RestAsync(step), _fail)
        {
            Clock = _clock,
            Pacing = Pacing,
            RequiresLeader = RequiresLeader,
        };
        var id = consumer.Id;
        _history.Note($"client {_number}", () => OptionsOf(id, step));
        _readers.Add(consumer);
        _watches.Add((stop, _spawner.Spawn($"watch {consumer.Id}", () => consumer.RunAsync(stop.Token))));
        return consumer;
    }

    private void StartStream(StreamStep step)
    {
        var stop = new CancellationTokenSource();
        var consumer = new StreamConsumer(
            _server,
            _number,
            step,
            FragmentBytes,
            Start,
            _history,
            () => _pauses.RestAsync(step.Watches[0]),
            () => _pauses.IsHurried,
            _fail);
        _readers.Add(consumer);
        _watches.Add((stop, _spawner.Spawn("stream", () => consumer.RunAsync(stop.Token))));

        (WatchRecord, ClientWatchOptions) Start(WatchStep watch)
        {
            var record = _history.StartWatch(_number, ToRequest(watch));
            _history.Note($"client {_number}", () => OptionsOf(record.Id, watch));
            return (record, WatchConsumer.ToOptions(record.Request, watch.ProgressNotify));
        }
    }

    /// <summary>The options of a watch that its request does not show; empty if none is set.</summary>
    private static string OptionsOf(int watch, WatchStep step) => CSharpLiteral.Changes(
        step with { Exact = 0, FromCompacted = false, PrevKv = false, NoPut = false, NoDelete = false },
        new WatchStep(step.Key, step.Count, step.Back)) is [_, ..] set
            ? $"watch {watch} has {string.Join(", ", set)}"
            : "";

    private Model.WatchRequest ToRequest(WatchStep step) =>
        _knowledge.RequestOf(step) with { MayShare = _client.IsMerging };
}
