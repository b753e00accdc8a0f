using Grpc.Core;
using Grpc.Core.Interceptors;
using Vigil.Client;
using Vigil.Model;
using Vigil.Sim.Engine;
using Vigil.Sim.Harness;

namespace Vigil.Sim.Etcd;

/// <summary>The <see cref="ConformanceCheck"/> of a user's store, which it sees only through etcd's API.</summary>
internal sealed class BlackBoxCheck : ConformanceCheck
{
    /// <summary>The pauses of a client, in milliseconds, that let its script span the subject's own faults.</summary>
    private static readonly int[] SlowThinksMs = [0, 100, 750, 2_000];

    /// <summary>The scheduler steps that each call and each step of a script add to the limit of the search.</summary>
    private const int StepsPerCall = 500;

    /// <summary>The share of the cases that are <see cref="EdgeCaseWorkloads"/>, in percent.</summary>
    private const int EdgeCasePercent = 8;

    /// <summary>The most revision numbers that a store can skip, because the oracle has an entry for each.</summary>
    private const int MaxSkippedRevisions = 100_000;

    private readonly Subject _subject;
    private readonly ConformanceOptions _options;
    private readonly bool _hasOtherFaults;
    private readonly Dictionary<WatchRecord, List<Api.WatchResponse>> _responses = [];

    private BlackBoxCheck(Subject subject, Workload workload, ConformanceOptions options, List<LogPlace> places)
        : base(subject.World, workload, subject.World.Trace?.Messages is { } log ? _ => places.Add(log.Here()) : null)
    {
        (_subject, _options, _hasOtherFaults) = (subject, options, subject.HasOtherFaults);
        if (World.Trace is { Rewrite: var rewrite } trace)
        {
            trace.Rewrite = lines => [.. rewrite(lines).Concat(Tell(places)).OrderBy(static line => line.Place.Order)];
        }
    }

    /// <inheritdoc/>
    protected override IServers Servers => _subject;

    /// <inheritdoc/>
    protected override bool IsUndisturbed => base.IsUndisturbed && !_hasOtherFaults;

    /// <summary>Draws a case of one of the guarantees, and checks a subject with it.</summary>
    public static async Task RunAsync(Subject subject, ConformanceOptions? options)
    {
        var (world, random) = (subject.World, new WorkloadRandom(subject.World.Scheduler.Choices));
        options ??= new ConformanceOptions();
        world.HasStableSites = true;
        var guarantee = random.OneOf("guarantee", Guarantee.All);
        var isEdgeCase = random.Chance("edge case", EdgeCasePercent);
        var drawn = isEdgeCase
            ? EdgeCaseWorkloads.Draw(random, mayBeLarge: subject.MaxBurst == Bursts.MaxWrites)
            : guarantee.Draw(random.Choices, subject.MaxBurst);
        AllowSteps(world.Scheduler, drawn, isEdgeCase);
        subject.Configure(LinkOf(drawn.World));

        // The last client has no script. It makes the first and the last read.
        var connecting = Enumerable.Range(0, drawn.Clients.Count + 1).Select(subject.ConnectAsync).ToList();
        var connections = new List<(SimProcess Process, CallInvoker Server)>();
        foreach (var connection in connecting)
        {
            connections.Add(await connection);
        }

        var support = new Support(AdapterFeatures.All)
            .Without(subject.Impossible.Features, subject.Impossible.Reason)
            .Without(options.Excluded | ~subject.Features, "of an exclusion");
        var (prober, server) = connections[^1];
        var probe = new StoreProbe(world, prober, server, options.SkipsRevisions);
        await prober.Spawn("probe", async () => support = await probe.RunAsync(support));
        support.LeftOut.ToList().ForEach(what => world.Tally.LeftOut.Add(what, 1));

        var narrowing = new Narrowing(support, drawn.Clients.Any(static one => one.Steps.OfType<GrantStep>().Any()));
        var workload = narrowing.Apply(drawn);
        var isSlow = subject.HasOtherFaults;
        var thinksMs = Math.Max(drawn.World.ThinksMs, isSlow ? random.OneOf("slow thinks", SlowThinksMs) : 0);
        workload = workload with { World = drawn.World with { ThinksMs = thinksMs, RestsMs = isSlow ? 100 : 0 } };
        var check = new BlackBoxCheck(subject, workload, options, places: []);
        var history = await check.RunAsync(connections, support, narrowing.Used);

        // The shares are stated for cases of two or three executions without other faults.
        foreach (var share in guarantee.Shares.Where(_ => !isEdgeCase))
        {
            var isPossible = !isSlow && (support.HasCompaction || guarantee is not CompactionGuarantee);
            world.Tally.Situations.Expect(share.Name, share.IsReached(history), isPossible ? share.Percent / 2 : 0);
        }
    }

    /// <inheritdoc/>
    protected override Task HealAsync() => _subject.SettleAsync();

    /// <inheritdoc/>
    protected override Task<SimClient> PrepareFinalReadAsync() => Task.FromResult(Clients[^1]);

    /// <inheritdoc/>
    protected override async Task<RangeResponse?> ReadAllAsync(SimClient reader)
    {
        // The first call can still use a connection to a process that has failed silently.
        var read = new RangeRequest(EdgeCaseKeys.RangeOf(0, Narrowing.AllKeys));
        return ((await reader.CallAsync(read)).Response ?? (await reader.CallAsync(read)).Response) as RangeResponse;
    }

    /// <inheritdoc/>
    protected override void AfterFinalRead() => Clients.ForEach(client => _ = client.Process.Spawn(
        "progress", () => client.CheckProgressAsync(FinalRevision ?? 0, Times.Healing / 2)));

    /// <summary>A store that compacts by itself may have done so at each revision that it reported.</summary>
    protected override ExecutionHistory Complete(ExecutionHistory history)
    {
        var last = FinalRevision ?? long.MaxValue;
        var reported = history.Watches.SelectMany(static watch => watch.Items).OfType<WatchCompacted>()
            .Select(static error => error.CompactRevision).Where(revision => revision < last).Append(last);
        var compactions = reported.Distinct().Select((revision, index) => new Operation(
            history.Operations.Count + index, Operation.Upkeep, new CompactRequest(revision), 0, TimeSpan.Zero));
        return history with
        {
            Operations = _options.CompactsItself ? [.. history.Operations, .. compactions] : history.Operations,
            MaxSkippedRevisions = _options.SkipsRevisions ? MaxSkippedRevisions : 0,
        };
    }

    /// <summary>Raises the limits of the search. A watch can read a large history while time stands still.</summary>
    private static void AllowSteps(Scheduler scheduler, Workload workload, bool isEdgeCase)
    {
        var transactions = workload.Clients.SelectMany(static client => client.Steps).OfType<TxnStep>();
        var steps = StepsPerCall * (workload.Size + transactions.Sum(static txn => txn.Puts.Count));
        scheduler.ExtraSteps += steps;
        scheduler.StepsAtOneTimeMax = Math.Max(scheduler.StepsAtOneTimeMax, isEdgeCase ? steps : 0);
    }

    /// <summary>Whether a violation says that something waits. No missing feature explains that.</summary>
    private static bool IsOfWaiting(Violation violation) =>
        violation.Law == Law.NoLeak || (violation.Law == Law.Convergence && violation.Watch is null);

    private async Task<ExecutionHistory> RunAsync(
        List<(SimProcess Process, CallInvoker Server)> connections, Support support, AdapterFeatures used)
    {
        var leases = new LeaseBook();
        Clients.AddRange(connections.Select((one, number) => CreateClient(number, one.Process, one.Server, leases)));
        _subject.Begin();
        await DriveAsync(CreateInjector(_subject.Network));
        await CheckHandlersAsync();
        var (history, verdict) = Judge(hasOneMember: support.Features.HasFlag(AdapterFeatures.FreshWatches));

        // A wait comes first, because it can also cause a gap.
        if (ViolationsOf(verdict).OrderByDescending(IsOfWaiting).FirstOrDefault() is { } first)
        {
            var advice = $" If the store lacks a feature that this execution used, exclude it: {used}.";
            var mayLackFeature = used != AdapterFeatures.None && !IsOfWaiting(first);
            World.Fail(first.Law.Name, first.Message + (mayLackFeature ? advice : ""));
        }

        return history;
    }

    /// <summary>Requires each handler to end after its call has ended.</summary>
    private async Task CheckHandlersAsync()
    {
        // The first wait lets the last cancellations arrive.
        await World.Delay(PhaseTimes.CalmAlone);
        await World.Delay(_subject.Abandoned.Any() ? Times.Healing : TimeSpan.Zero);
        if (_subject.Abandoned.Distinct().ToList() is [_, ..] methods)
        {
            Fail(
                Law.NoLeak,
                $"A handler of {string.Join(" and ", methods)} still waits {Times.Healing.TotalSeconds:0} s after its "
                + "call has ended. It ignores the call's cancellation token, or it waits for another call.");
        }
    }

    private SimClient CreateClient(int number, SimProcess process, CallInvoker connection, LeaseBook leases)
    {
        // During an outage, the clients can try thousands of times. Only the time limits of the phases bound that.
        var server = connection.Intercept(headers =>
        {
            World.Scheduler.ExtraSteps += StepsPerCall;
            return headers;
        });
        var script = Workload.Clients.ElementAtOrDefault(number) ?? new ClientScript([]);
        var options = ClientFactory.OptionsOf(Workload.World, number);
        var library = new VigilClient([server], options, process.Clock, process, process, owned: []);
        return new SimClient(
            number, script, process, process.Clock, library, [server], History, leases, Fail,
            Workload.World.RestsMs, Workload.World.ThinksMs, operators: null)
        {
            OnUnimplemented = call => World.Tally.LeftOut.Add($"{call}, because it is unimplemented", 1),
            OnWatchResponse = _options.Properties.Count == 0 ? null : CheckProperties,
        };
    }

    private void CheckProperties(WatchRecord watch, Api.WatchResponse response)
    {
        _responses.TryAdd(watch, []);
        _responses[watch].Add(response);
        var request = watch.Request.ToClient().ToRequest(watch.Request.StartRevision).CreateRequest;
        if (_options.Properties.FirstOrDefault(one => !one.Holds(request, _responses[watch])) is { } violated)
        {
            World.Fail(violated.Name, $"The property doesn't hold after the last response of {watch}.");
        }
    }

    /// <summary>Returns the history as lines of the trace.</summary>
    /// <param name="places">The place in the trace of each record.</param>
    private IEnumerable<TraceLine> Tell(List<LogPlace> places) =>
        from line in HistoryTrace.Lines(History.Finish(null, converged: false), violations: [])
        where line.Seq > 0
        let place = places[(int)line.Seq - 1]
        let what = line.Who == "fault" ? TraceLine.Fault + line.What : line.What
        select new TraceLine(place.At, line.Who == "fault" ? "check" : line.Who.Replace(' ', '-'), what)
        {
            Place = place,
        };
}
