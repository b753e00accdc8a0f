using System.Globalization;
using Vigil.Sim.Engine;
using Vigil.Sim.Harness;
using Vigil.Sim.ModelChecker;

namespace Vigil.Sim.Suites;

/// <summary>
/// Runs one path through a scope of the model checker. A counterexample is therefore saved, replayed and explained like
/// any other failure.
/// </summary>
internal sealed record StateSuite() : Suite("States")
{
    /// <summary>All scopes of the model checker. The first scope is the default.</summary>
    public static IReadOnlyList<IStateScope> AllScopes =>
        [.. WatchScopes.Quick, .. WatchScopes.Large, .. SmallScopes.All];

    /// <inheritdoc/>
    public override IReadOnlyList<string> Laws =>
        [.. Law.All.Select(static law => law.Name).Union(RaftLaw.All.Select(static law => law.Name))];

    /// <inheritdoc/>
    public override IReadOnlyList<string> Scopes => [.. AllScopes.Select(static scope => scope.Name)];

    /// <inheritdoc/>
    public override bool SupportsCoyote => false;

    /// <inheritdoc/>
    public override int ShrinkExecutions => 500;

    /// <summary>Finds a scope by its name, which can end with changes of its bounds.</summary>
    /// <returns>The scope; null if there is no such scope.</returns>
    public static IStateScope? FindScope(string name)
    {
        var parts = name.Split('+');
        return parts.Skip(1).Aggregate(AllScopes.FirstOrDefault(scope => scope.Name == parts[0]), Change);

        static IStateScope? Change(IStateScope? scope, string change) => scope switch
        {
            SmallScope raft when ushort.TryParse(change, CultureInfo.InvariantCulture, out var more) =>
                raft.WithMore(more),
            WatchScope watch => WatchBound.Apply(watch, change),
            _ => null,
        };
    }

    /// <inheritdoc/>
    public override bool HasScope(string name) => FindScope(name) is not null;

    /// <inheritdoc/>
    public override SuiteRun Run(Setup setup, IChooser chooser, RunOptions options) => Run(
        (choices, _) => SuiteRun.Guard(setup, choices, options.Seed, () => Run(setup, choices, options.OnPlace)),
        chooser,
        options);

    private static SuiteRun Run(Setup setup, ChoiceStream choices, Action<int>? onPlace)
    {
        var order = 0;
        var trace = new StateTrace((_, _) => onPlace?.Invoke(order++));
        var violation = (FindScope(setup.Scope) ?? AllScopes[0]).CreateSpace().Walk(choices, trace);
        foreach (var line in trace.Lines)
        {
            choices.Note(Hash64.Append<char>(0, line.What));
        }

        var finding = violation is null
            ? null
            : new Finding(violation.Property, violation.Message, violation.Guarantee);
        var events = finding is null ? trace.Lines : [.. trace.Lines, TraceLine.OfBreak(at: null, finding.Message)];
        return new SuiteRun(setup, choices.Made, choices.Hash, finding is null ? [] : [finding])
        {
            Steps = trace.Steps,
            Events = events,
            Facts = trace.Facts,
            Trace = CallTrace.Of(events, finding),
        };
    }
}
