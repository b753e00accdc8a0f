using Vigil.Sim.Engine;
using Vigil.Sim.Harness;
using Vigil.Sim.Suites;

namespace Vigil.Sim.Sweeps;

/// <summary>
/// Prepares an execution for a page: what happened, what should have happened, and what caused the difference.
/// </summary>
internal static class Explanation
{
    /// <summary>
    /// The number of moments that a person can read. Beyond it, heartbeats without new information are omitted.
    /// </summary>
    private const int MaxReadable = 300;

    private const int MaxViolations = 5;

    /// <summary>Replays a schedule, and creates the data of its page.</summary>
    /// <param name="schedule">The schedule, which must fit this build.</param>
    /// <param name="command">The command that replays it.</param>
    /// <param name="ranksCauses">Whether to search for the choice that decides the failure.</param>
    /// <param name="onProgress">Called during that search, as in <see cref="CauseRanking"/>; null for none.</param>
    public static PageData Of(Schedule schedule, string command, bool ranksCauses, Action<int, int>? onProgress = null)
    {
        var run = schedule.Run(keepsTrace: true);
        var page = Of(schedule, run, command);

        // A counterexample is a shortest path, so each of its actions is needed, and none is the cause.
        return !ranksCauses || run.Holds || run.Setup.Suite is StateSuite ? page : page with
        {
            Cause = RankCauses(schedule, onProgress)
                .ToPage($"{schedule.Law} is violated", schedule.Choices, page.Moments),
        };
    }

    /// <summary>Creates the data of a page, without a cause, from the traced execution of a schedule.</summary>
    public static PageData Of(Schedule schedule, SuiteRun run, string command)
    {
        var page = run is { Report: ExecutionReport report, Messages: { } log }
            ? OfHistory(run, report, log)
            : OfEvents(run);
        var facts = Place(run.Facts, page.Moments).ToList();
        IPanels?[] panels =
        [
            page.Panels.SingleOrDefault() ?? (IPanels?)PathHistory.Of(facts, run.Failure?.Law) ?? RowPanels.Of(facts),
            NodePanels.Of(facts),
        ];
        var failureFirst = run.Findings.OrderBy(finding => !run.Setup.Counts(finding.Law));
        var isOfStates = run.Setup.Suite is StateSuite;
        return page with
        {
            Violations = [.. failureFirst.CountBy(static finding => finding).Take(MaxViolations).Select(ToPage)],
            Panels = [.. panels.OfType<IPanels>()],

            // A consumer stays beside its client, so that no arrow crosses its lane.
            Lanes = [.. page.Lanes.OrderBy(lane => isOfStates ? Side(lane.Name) : 0)],
            Command = command,
            Suite = $"{schedule.Suite} {schedule.Scope}".TrimEnd(),
            Bounds = isOfStates ? StateSuite.FindScope(schedule.Scope)?.Bounds ?? "" : "",
            Strategy = isOfStates ? "" : schedule.Strategy,
            Mutant = schedule.Mutant,
            Hash = $"0x{schedule.Hash:x16}",
        };
    }

    private static int Side(string lane) =>
        lane.StartsWith("consumer", StringComparison.Ordinal) ? -2 : lane == "client" ? -1 : 0;

    private static PageData OfEvents(SuiteRun run) => TestPage.Of(
        run.Holds ? [.. run.Events, new TraceLine(At: null, "", "All properties passed.")] : run.Events,
        run.Trace,
        run.Holds ? null : $"{run.Failure ?? run.Findings[0]}",
        run.Choices.Count);

    private static PageData OfHistory(SuiteRun run, ExecutionReport report, MessageLog log)
    {
        var (history, keys) = (report.History, new KeySpace(report.History, report.Order));
        var moments = Timeline.Of(report, log, keys, run.Trace);
        var kept = Keep(moments, CausalPast.Target(moments, report, run.Trace));
        var momentOf = MomentsOf(kept);
        var watches = history.Watches.Select(watch =>
            new WatchComparison(watch, report.Order, report.Violations, history.Converged, momentOf)
                .Compare(Timeline.LaneOf(watch.Client)));
        return new PageData
        {
            Choices = run.Choices.Count,
            Lanes = LanesOf(history, kept, ServerNames.First(report.Workload.World)),
            Keys = keys.All,
            Moments = PageData.Fit(kept),
            LeftOut = moments.Count - kept.Count,
            Target = CausalPast.Target(kept, report, run.Trace),
            Story = PageLine.WithEnds(kept, run.Trace.Select((step, index) =>
                new PageLine(index + 1, step.Who, step.What, step.IsMarked, Timeline.FindMoment(kept, step).Id))),
            Faults = FaultsOf(history, momentOf, kept.Count),
            Panels = [new StorePanels(report.Order is not null, RevisionsOf(report, kept), [.. watches])],
        };
    }

    /// <summary>Gives each fact the first moment at which it holds. Facts after the last moment are omitted.</summary>
    private static IEnumerable<(int Moment, object Fact)> Place(
        IReadOnlyList<StepFact> facts, IReadOnlyList<Moment> moments)
    {
        var moment = 0;
        foreach (var (order, fact) in facts)
        {
            while (moment < moments.Count && moments[moment].Order < order)
            {
                moment++;
            }

            if (moment < moments.Count)
            {
                yield return (moment, fact);
            }
        }
    }

    /// <summary>Ranks the choices of a schedule that breaks a law.</summary>
    public static CauseReport RankCauses(Schedule schedule, Action<int, int>? onProgress = null) => new CauseRanking(
        schedule.Choices,
        chooser => schedule.Setup.Run(chooser).Failure is not null,
        schedule.Seed,
        onProgress).Rank();

    /// <summary>
    /// Omits messages from an execution that is too long: first heartbeats, then those far from the violation.
    /// </summary>
    private static IReadOnlyList<Moment> Keep(IReadOnlyList<Moment> moments, int target)
    {
        var kept = moments.Count <= MaxReadable ? moments : [.. moments.Where(moment => !moment.IsRoutine)];
        if (moments.Count == kept.Count && moments.Count <= PageData.MaxMoments)
        {
            return moments;
        }

        var room = PageData.MaxMoments - moments.Count(moment => moment.Message < 0);
        var last = target < 0 ? moments.Count : target;
        var messages = kept.Where(moment => moment.Message >= 0)
            .OrderBy(moment => Math.Abs(last - moment.Id))
            .Take(Math.Max(0, room))
            .Select(moment => moment.Id)
            .ToHashSet();
        return
        [
            .. moments.Where(moment => moment.Message < 0 || messages.Contains(moment.Id))
                .Select((moment, id) => moment with { Id = id }),
        ];
    }

    private static SortedDictionary<long, int> MomentsOf(IReadOnlyList<Moment> moments)
    {
        var momentOf = new SortedDictionary<long, int>();
        foreach (var moment in moments)
        {
            if (moment.Message < 0 && moment.Kind is not (MomentKind.Write or MomentKind.Note))
            {
                momentOf.TryAdd(moment.Seq, moment.Id);
            }
        }

        return momentOf;
    }

    private static PageViolation ToPage(KeyValuePair<Finding, int> counted) =>
        new(counted.Key.Law, counted.Key.Guarantee, counted.Key.Message, counted.Value);

    /// <summary>Places the servers in the middle, so that arrows cross as few lanes as possible.</summary>
    private static IReadOnlyList<PageLane> LanesOf(
        ExecutionHistory history, IReadOnlyList<Moment> moments, string firstServer)
    {
        var servers = moments.Select(moment => moment.Lane).Append(firstServer)
            .Concat(history.Faults.SelectMany(fault => fault.Processes))
            .Where(ServerNames.Contains)
            .Distinct()
            .Order(StringComparer.Ordinal)
            .Select(name => new PageLane(name, name))
            .ToArray();
        var clients = moments.Where(moment => moment.Message < 0).Select(moment => moment.Lane)
            .Where(name => !ServerNames.Contains(name))
            .Distinct()
            .Order(StringComparer.Ordinal)
            .OrderBy(name => name.Length)
            .Select(name => new PageLane(name, name.Replace('-', ' ')))
            .ToArray();
        var left = (clients.Length + 1) / 2;
        return [.. clients[..left], .. servers, .. clients[left..]];
    }

    private static List<PageFault> FaultsOf(
        ExecutionHistory history, SortedDictionary<long, int> momentOf, int moments)
    {
        var faults = new List<PageFault>();
        for (var i = 0; i < history.Faults.Count; i++)
        {
            var fault = history.Faults[i];
            if (fault.Effect == FaultEffect.Heals)
            {
                continue;
            }

            var end = fault.Effect == FaultEffect.Lasts
                ? history.Faults.FirstOrDefault(other => other.Begin == fault) : fault;
            faults.Add(new PageFault(
                fault.Effect.ToString(),
                fault.Text,
                fault.Processes,
                momentOf[fault.Seq],
                end is null ? moments - 1 : momentOf[end.Seq]));
        }

        return faults;
    }

    private static IReadOnlyList<PageRevision> RevisionsOf(ExecutionReport report, IReadOnlyList<Moment> moments) =>
    [
        .. moments.Where(moment => moment.Kind == MomentKind.Write).Select(moment => new PageRevision(
            moment.Revision,
            WriterOf(report.History, moment.Operation),
            moment.Id,
            report.Order is { } order
                ? [.. order.Changes(moment.Revision).Select(PageChange.Of)]
                : ToPage(ClaimedWrite.Of(report.History.Operations[moment.Operation])))),
    ];

    private static IReadOnlyList<PageChange> ToPage(ClaimedWrite? claim) =>
        claim is null
            ? []
            : [new PageChange(claim.Key, IsPut: true, PageData.Cut(claim.Value), 0, 0, claim.Text)];

    private static string WriterOf(ExecutionHistory history, int operation) => operation < 0
        ? "unknown"
        : history.Operations[operation] is { IsOfClient: true } call ? $"client {call.Client}" : "the store";
}
