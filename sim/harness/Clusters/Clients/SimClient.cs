using Grpc.Core;
using Vigil.Client;
using Vigil.Model;
using Vigil.Seams;
using Vigil.Sim.Engine;
using KeyRange = Vigil.Model.KeyRange;

namespace Vigil.Sim.Harness;

/// <summary>Runs a script with the production client library, and records what it observes.</summary>
/// <param name="number">The client's index, from 0.</param>
/// <param name="script">The script.</param>
/// <param name="spawner">Starts its tasks.</param>
/// <param name="clock">Its clock.</param>
/// <param name="client">The library's client.</param>
/// <param name="servers">The connections of the streams that bypass the library, which are tried in turn.</param>
/// <param name="history">Records the calls and watches.</param>
/// <param name="leases">The leases of all clients.</param>
/// <param name="fail">Reports a violation.</param>
/// <param name="restsMs">The pause after a call without a response, in milliseconds.</param>
/// <param name="thinksMs">The pause after each step, in milliseconds.</param>
/// <param name="operators">Runs the operator steps; null for clients that have none.</param>
internal sealed class SimClient(
    int number,
    ClientScript script,
    ISpawner spawner,
    TimeProvider clock,
    VigilClient client,
    IReadOnlyList<CallInvoker> servers,
    HistoryRecorder history,
    LeaseBook leases,
    Action<Law, string> fail,
    int restsMs,
    int thinksMs,
    SimOperator? operators) : ScriptRunner(number, script, history, leases)
{
    private readonly LibraryCalls _calls = new(client);
    private readonly ReaderPauses _pauses = new(clock);
    private readonly List<(CancellationTokenSource Stop, Task End)> _watches = [];
    private readonly List<IProgressReader> _readers = [];

    /// <summary>Checks the timeouts of calls; null in real time.</summary>
    public CallLimits? Limits { get; init; }

    /// <summary>Checks the backoff between retries; null in real time.</summary>
    public Pacing? Pacing { get; init; }

    /// <summary>Whether its watches require a leader. Otherwise, they also observe members that are cut off.</summary>
    public bool RequiresLeader { get; init; }

    /// <summary>The name with which it logs in; null without authentication.</summary>
    public string? User { get; init; }

    /// <inheritdoc cref="WatchConsumer.Etcd"/>
    public EtcdVersion Etcd { get; init; }

    /// <summary>The maximum size in bytes of a fragment of a watch response; null if it is unknown.</summary>
    public int? FragmentBytes { get; init; }

    /// <summary>Receives each call that the server doesn't implement; null for Vigil's own servers.</summary>
    public Action<string>? OnUnimplemented { get; init; }

    /// <inheritdoc cref="StreamConsumer.OnResponse"/>
    public Action<WatchRecord, Api.WatchResponse>? OnWatchResponse { get; init; }

    /// <inheritdoc cref="StepRequests.MinWatchStart"/>
    public long MinWatchStart
    {
        get => Requests.MinWatchStart;
        init => Requests.MinWatchStart = value;
    }

    /// <summary>The simulated process that it runs in.</summary>
    public SimProcess Process => (SimProcess)spawner;

    /// <summary>Whether a reader pauses or, after <see cref="Hurry"/>, waits for a response.</summary>
    public bool IsWaiting =>
        _pauses.Resting > 0 || (_pauses.IsHurried && _readers.Exists(static reader => reader.IsWaiting));

    /// <summary>Takes a step beside those of the script; for null, a copy of the one that it is taking.</summary>
    public Task TakeBeside(ScriptStep? step) =>
        (step ?? Current) is { } taken ? spawner.Spawn("beside", () => TakeAsync(taken)) : Task.CompletedTask;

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

    /// <inheritdoc cref="StreamConsumer.CheckProgressAsync"/>
    public Task CheckProgressAsync(long newest, TimeSpan time) =>
        Task.WhenAll(_readers.OfType<StreamConsumer>().Select(stream => stream.CheckProgressAsync(newest, time)));

    /// <summary>Stops every running watch and waits until they have ended.</summary>
    public async Task StopWatchesAsync()
    {
        foreach (var (stop, end) in _watches)
        {
            stop.Cancel();
            await end;
        }

        await client.DisposeAsync();
        if (client.SharedWatches > 0)
        {
            fail(Law.NoLeak, $"A closed client still has {client.SharedWatches} shared watches.");
        }
    }

    /// <summary>
    /// How often a watch joined a shared server watch, and how often one had to leave because it was too slow.
    /// </summary>
    public (long Joined, long Full) Shared => client.Shared;

    /// <summary>
    /// Reads all keys, to get the revision that every watch must reach and the remaining pairs; null when no server
    /// responds.
    /// </summary>
    public async Task<RangeResponse?> ReadNewestAsync() =>
        (await CallAsync(new RangeRequest(KeyRange.All))).Response as RangeResponse;

    /// <summary>Puts a unique value to a key that all clients share.</summary>
    public Task<Outcome> PutAsync() => CallAsync(Requests.OfKeys(new PutStep(0, PrevKv: false)));

    /// <summary>Grants a lease.</summary>
    /// <returns>The lease ID, regardless of the outcome.</returns>
    /// <param name="seconds">The requested TTL in seconds.</param>
    /// <param name="again">The lease whose ID to reuse; see <see cref="GrantStep.Again"/>.</param>
    public async Task<long> GrantAsync(long seconds, int again = 0)
    {
        var lease = Leases.IdFor(again);
        Leases.Granting(lease, seconds);
        await CallAsync(new LeaseGrantRequest(lease, seconds));
        return lease;
    }

    /// <summary>Renews a lease, once.</summary>
    public Task<Outcome> RenewAsync(long lease) => CallAsync(new LeaseKeepAliveRequest(lease));

    /// <summary>Watches the shared key from the current revision on.</summary>
    public WatchConsumer WatchFirst() => StartWatch(new WatchStep(0, 1, 0));

    /// <inheritdoc/>
    public override async Task TakeAsync(ScriptStep step)
    {
        switch (step)
        {
            case GetStep { IsStreamed: true } get:
                await StreamAsync(Requests.Of(get));
                break;
            case GrantStep grant:
                await GrantAsync(grant.Seconds, grant.Again);
                break;
            case RevokeStep revoke when Leases.Find(revoke.Lease) is not 0 and var lease:
                await CallAsync(new LeaseRevokeRequest(lease));
                break;
            case KeepAliveStep keep:
                await KeepAliveAsync(Leases.Find(keep.Lease), Leases.Find(keep.Beside));
                break;
            case KeepStep keep when Leases.Find(keep.Lease) is not 0 and var kept:
                await KeepAsync(kept, TimeSpan.FromMilliseconds(keep.Ms));
                break;
            case SleepStep sleep:
                await Task.Delay(TimeSpan.FromMilliseconds(sleep.Ms), clock);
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
            case MoveLeaderStep or AlarmStep or HashStep or StatusStep:
                await (operators ?? throw Invariant.Unreachable("The client is not an operator."))
                    .TakeAsync(step, Requests.Newest);
                break;
            default:
                await base.TakeAsync(step);
                break;
        }
    }

    /// <inheritdoc/>
    public override async Task<Outcome> CallAsync(Request request)
    {
        // Wait as a user would when nothing works; otherwise the script would finish before a new leader is elected.
        var outcome = await base.CallAsync(request);
        await Task.Delay(TimeSpan.FromMilliseconds(outcome.IsUnknown ? restsMs : 0), clock);
        return outcome;
    }

    /// <inheritdoc/>
    protected override async Task<Outcome> SendAsync(Operation operation)
    {
        var limited = Limits?.Begin(operation.Request);
        try
        {
            var (response, failure) = await _calls.SendAsync(operation.Request, limited?.Token ?? default);
            limited?.End(failure);
            return failure is null
                ? Outcome.Ok(response ?? throw Invariant.Unreachable("A call has no result."))
                : OutcomeOf(operation, failure);
        }
        catch (OperationCanceledException canceled)
        {
            limited?.End(canceled);
            return Outcome.Unknown;
        }
    }

    /// <inheritdoc/>
    protected override Task ThinkAsync() => Task.Delay(TimeSpan.FromMilliseconds(thinksMs), clock);

    private Outcome OutcomeOf(Operation operation, RpcException failure)
    {
        operation.Failure = failure;
        if (failure.StatusCode == StatusCode.Unimplemented && OnUnimplemented is { } leaveOut)
        {
            leaveOut($"{operation.Request.GetType().Name} ({failure.Status.Detail})");
            return Outcome.Refused(ModelError.Unimplemented);
        }

        var outcome = ModelMapping.OutcomeOf(failure);
        StatusCheck.Check(failure, outcome, operation.Request, fail);
        return outcome;
    }

    /// <summary>Renews the leases concurrently; 0 stands for none.</summary>
    private async Task KeepAliveAsync(params long[] ids)
    {
        var renewals = ids.Where(lease => lease != 0).Distinct()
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
        using var over = new CancellationTokenSource(time, clock);
        var operation = History.Invoke(Number, new LeaseKeepAliveRequest(lease));
        var isLast = false;
        var pace = Limits?.Keep();
        try
        {
            await foreach (var renewal in client.KeepLeaseAliveAsync(lease, over.Token))
            {
                History.Return(operation, Outcome.Ok(ModelMapping.FromApi(renewal)));
                pace?.Renewed(renewal.TTL);
                if (isLast)
                {
                    fail(Law.LeaseEnds, $"Lease {lease} is still renewed after it ended: {renewal.ToText()}.");
                }

                isLast = renewal.TTL <= 0;
                operation = History.Invoke(Number, new LeaseKeepAliveRequest(lease));
            }

            if (!isLast)
            {
                fail(Law.LeaseKept, $"Lease {lease} is no longer renewed, though it has not ended.");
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

        History.Return(operation, Outcome.Unknown);
    }

    /// <summary>A stream may break, or be compacted between its parts, so only its answer is judged.</summary>
    private async Task StreamAsync(RangeRequest request)
    {
        var (operation, outcome) = (History.Invoke(Number, request), Outcome.Unknown);
        using var timeout = new CancellationTokenSource(TimeSpan.FromSeconds(15), clock);
        try
        {
            outcome = Outcome.Ok(await _calls.StreamAsync(request, timeout.Token));
        }
        catch (RpcException failure)
        {
            StatusCheck.Check(failure, ModelMapping.OutcomeOf(failure), request, fail);
        }
        catch (OperationCanceledException)
        {
            // The outcome is unknown and recorded as such.
        }

        History.Return(operation, outcome);
    }

    private WatchConsumer StartWatch(WatchStep step)
    {
        // A shared watch has several consumers, and reports its reconnects to none of them.
        client.WatchObserver ??= new ReconnectObserver(revision =>
            History.Note($"client {Number}", () => $"a shared watch {HistoryTrace.DescribeResume(revision)}"));
        var stop = new CancellationTokenSource();
        var consumer = new WatchConsumer(
            client, Number, step, ToRequest(step), History, () => _pauses.RestAsync(step), fail)
        {
            Clock = clock,
            Pacing = Pacing,
            RequiresLeader = RequiresLeader,
            Etcd = Etcd,
        };
        var id = consumer.Id;
        History.Note($"client {Number}", () => OptionsOf(id, step));
        _readers.Add(consumer);
        _watches.Add((stop, spawner.Spawn($"watch {consumer.Id}", () => consumer.RunAsync(stop.Token))));
        return consumer;
    }

    private void StartStream(StreamStep step)
    {
        var stop = new CancellationTokenSource();
        var consumer = new StreamConsumer(servers, Number, step, Start, History, _pauses, fail)
        {
            Clock = clock,
            User = User,
            FragmentBytes = FragmentBytes,
            OnUnimplemented = OnUnimplemented,
            OnResponse = OnWatchResponse,
        };
        _readers.Add(consumer);
        _watches.Add((stop, spawner.Spawn("stream", () => consumer.RunAsync(stop.Token))));

        (WatchRecord, ClientWatchOptions) Start(WatchStep watch)
        {
            var record = History.StartWatch(Number, ToRequest(watch));
            History.Note($"client {Number}", () => OptionsOf(record.Id, watch));
            return (record, WatchConsumer.ToOptions(record.Request, watch.ProgressNotify));
        }
    }

    /// <summary>The options of a watch that its request does not show; empty if none is set.</summary>
    private static string OptionsOf(int watch, WatchStep step) => CSharpLiteral.Changes(
        step with { Exact = 0, FromCompacted = false, PrevKv = false, NoPut = false, NoDelete = false },
        new WatchStep(step.Key, step.Count, step.Back)) is [_, ..] set
            ? $"watch {watch} has {string.Join(", ", set)}"
            : "";

    private Model.WatchRequest ToRequest(WatchStep step) => Requests.Of(step) with { MayShare = client.IsMerging };
}
