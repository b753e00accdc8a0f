using Vigil.Sim.Engine;
using Vigil.Sim.Harness;

namespace Vigil.Sim.Suites;

/// <summary>A suite whose input is a <see cref="Workload"/>, and whose history the oracle checks.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Limits">The profile of each scope.</param>
internal sealed record WorkloadSuite(string Name, IReadOnlyDictionary<string, WorkloadProfile> Limits) : Suite(Name)
{
    /// <inheritdoc/>
    public override IReadOnlyList<string> Laws => [.. Law.All.Select(static law => law.Name)];

    /// <inheritdoc/>
    public override IReadOnlyList<string> Scopes => [.. Limits.Keys.Except([""]).Order(StringComparer.Ordinal)];

    /// <inheritdoc/>
    public override string WidestScope =>
        Limits.ContainsKey(WorkloadProfiles.DenseScope) ? WorkloadProfiles.DenseScope : "";

    /// <inheritdoc/>
    public override int ShrinkExecutions => 20_000;

    /// <inheritdoc/>
    public override string? RejectMembers(IReadOnlyList<int> members) =>
        members.Count > 0 && Limits[""].Members.Count == 0 ? $"the suite {Name} has no clusters." : null;

    /// <inheritdoc/>
    public override SuiteRun Run(Setup setup, IChooser chooser, RunOptions options) =>
        Run((choices, steps) => Run(setup, choices, options, steps), chooser, options);

    private SuiteRun Run(Setup setup, ChoiceStream choices, RunOptions options, StepTrace? steps)
    {
        var workload = setup.Workload ?? Generate(setup, choices);
        var workloadChoices = choices.Made.Count;
        var log = options.KeepsTrace ? new MessageLog { Facts = [], OnPlace = options.OnPlace } : null;
        setup = setup with { Workload = workload };
        var run = SuiteRun.Guard(setup, choices, options.Seed, () => Check(setup, Execute(), log));
        return run with { WorkloadChoices = workloadChoices, Steps = workload.Size };

        ExecutionReport Execute()
        {
            using var output = ConsoleNotes.Begin(log);
            var report = Execution.Run(workload, choices, setup.Mutant, log, steps, options.Seed);
            return output is null
                ? report
                : report with { History = report.History with { Notes = [.. report.History.Notes, .. output.Notes] } };
        }
    }

    private Workload Generate(Setup setup, ChoiceStream choices)
    {
        var limits = setup.Limits ?? Limits[setup.Scope];
        limits = setup.Members.Count > 0 ? limits with { Members = setup.Members } : limits;
        return (setup.IsSlow ? limits.Slowly() : limits).Draw(choices);
    }

    private static SuiteRun Check(Setup setup, ExecutionReport report, MessageLog? log)
    {
        if (setup.OwnChecks is { } own)
        {
            report = report with { Violations = [.. own.FindViolations(report.History), .. report.Violations] };
        }

        if (!report.Holds)
        {
            // The page explains the first violation.
            var countedFirst = report.Violations.OrderBy(violation => !setup.Counts(violation.Law.Name));
            report = report with { Violations = [.. countedFirst] };
        }

        var ofLaws = report.Violations.Select(
            static violation => new Finding(violation.Law.Name, violation.Message, violation.Law.Guarantee));
        var run = new SuiteRun(setup, report.Choices, report.Hash, [.. ofLaws]) { Report = report };
        return log is null ? run : run with { Messages = log, Facts = log.Facts ?? [], Trace = TraceOf(report, log) };
    }

    /// <summary>An execution continues after a check has failed, but the later lines would hide the cause.</summary>
    private static List<TraceStep> TraceOf(ExecutionReport report, MessageLog log)
    {
        var lines = HistoryTrace.Lines(report);
        var failedEarly = report.History.Notes.Any(static note => note.IsViolation);
        var count = failedEarly ? lines.Last(static line => line.IsMarked).Number : lines.Count;
        var trace = lines.Take(count).Select(line =>
            StepOf(line.Who, line.What, line.IsMarked, line.Order > 0 ? line.Order : log.History[line.Seq].Order))
            .ToList();
        if (report.Violations is [var first, ..] && !IsShown(first))
        {
            trace.Add(StepOf("check", $"{first.Law} fails at the end of the execution", isMarked: true, int.MaxValue));
        }

        return trace;

        // A write that a watch never delivers is marked, but the write itself violates nothing.
        bool IsShown(Violation violation) => violation is { Seq: not null } or { Watch: null, Operations.Count: > 0 }
            ? trace.Exists(static step => step.IsMarked)
            : trace.Exists(step => HistoryTrace.IsCheckOf(violation, step));

        static TraceStep StepOf(string who, string what, bool isMarked, int order) =>
            new($"{who,-9} {what}", isMarked, who, what, order);
    }
}
