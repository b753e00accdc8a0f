using Vigil.Sim.Engine;
using Vigil.Sim.Harness;

namespace Vigil.Sim.Suites;

/// <summary>Raft nodes alone, without the store and the server.</summary>
internal sealed record RaftSuite() : Suite("Raft")
{
    private const int DefaultMembers = 3;
    private const int MaxMembers = 7;

    /// <summary>The initial number of members and the focus of each scope; null for any.</summary>
    /// <remarks>
    /// Some bugs need one member: in larger clusters a leader's own disk is always faster than the others' responses.
    /// </remarks>
    private static readonly Dictionary<string, (int? Members, RaftFocus? Focus)> Variants =
        new(Enum.GetValues<RaftFocus>().ToDictionary(
            static focus => $"{focus}", static (int?, RaftFocus?) (focus) => (null, focus)))
        {
            [""] = (null, null),
            ["OneMember"] = (1, null),
            ["MembersFromOne"] = (1, RaftFocus.Members),
        };

    /// <inheritdoc/>
    public override IReadOnlyList<string> Laws => [.. RaftLaw.All.Select(static law => law.Name)];

    /// <inheritdoc/>
    public override IReadOnlyList<string> Scopes => [.. Variants.Keys.Except([""]).Order(StringComparer.Ordinal)];

    /// <inheritdoc/>
    public override bool SupportsCoyote => false;

    /// <inheritdoc/>
    public override int ShrinkExecutions => 3_000;

    /// <summary>The initial number of members in a setup.</summary>
    public static int MembersOf(Setup setup) =>
        Variants[setup.Scope].Members ?? (setup.Members is [var given] ? given : DefaultMembers);

    /// <inheritdoc/>
    public override string? RejectMembers(IReadOnlyList<int> members) =>
        members is [] or [>= 1 and <= MaxMembers] ? null : $"the suite Raft takes one number from 1 to {MaxMembers}.";

    /// <inheritdoc/>
    public override SuiteRun Run(Setup setup, IChooser chooser, RunOptions options) => Run(
        (choices, _) => SuiteRun.Guard(setup, choices, options.Seed, () => Run(setup, choices, options)),
        chooser,
        options);

    private static SuiteRun Run(Setup setup, ChoiceStream choices, RunOptions options)
    {
        var scope = new RaftScope
        {
            Members = MembersOf(setup),
            Focus = Variants[setup.Scope].Focus,
            ReadMode = setup.Mutant.Reads,
            NumbersReadsFromOne = setup.Mutant.Option == BugOption.ReadsFromOne,
            KeepsTrace = options.KeepsTrace,
            OnPlace = options.OnPlace,
        };
        choices.Owner = setup.HasOptionalOperations ? static () => "" : null;
        var report = new RaftWorld(choices, scope).Run();
        var findings = report.Violations.Select(
            static violation => new Finding(violation.Law.Name, violation.Message, violation.Law.Guarantee));
        var failure = report.Violations.FirstOrDefault(violation => setup.Counts(violation.Law.Name));

        // The execution continues after a violation, but the trace ends there.
        var end = failure is null ? report.Trace.Count : report.Trace.TakeWhile(IsBeforeFailure).Count() + 1;
        var events = RaftTrace.Condense([.. report.Trace.Take(end)]);
        var lines = events.Select(RaftTrace.ToTraceLine).ToList();
        return new SuiteRun(setup, report.Choices, report.Hash, [.. findings])
        {
            Report = options.KeepsTrace ? report with { Printed = events } : report,
            Steps = failure?.Step ?? report.Steps,
            Trace =
            [
                .. events.Select((line, index) =>
                    TraceStep.Of(lines[index], line.Violated is not null, index) with { Text = line.Text }),
            ],
            Events = lines,
            Facts = [.. events.SelectMany(RaftTrace.FactsOf)],
        };

        bool IsBeforeFailure(RaftEvent line) => line.Violated != failure.Law;
    }
}
