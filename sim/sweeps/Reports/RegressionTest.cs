using Vigil.Sim.Engine;
using Vigil.Sim.Harness;
using Vigil.Sim.Suites;

namespace Vigil.Sim.Sweeps;

/// <summary>A failure as source code, which <see cref="TestCode"/> writes.</summary>
/// <param name="Suite">The suite.</param>
/// <param name="Law">The name of the property that was violated.</param>
internal sealed record RegressionTest(Suite Suite, string Law)
{
    /// <inheritdoc cref="Schedule.Mutant"/>
    public string Mutant { get; init; } = "";

    /// <inheritdoc cref="Setup.Scope"/>
    public string Scope { get; init; } = "";

    /// <inheritdoc cref="Setup.Members"/>
    public IReadOnlyList<int> Members { get; init; } = [];

    /// <inheritdoc cref="Setup.HasOptionalOperations"/>
    public bool HasOptionalOperations { get; init; }

    /// <inheritdoc cref="Setup.Workload"/>
    public Workload? Workload { get; init; }

    /// <summary>The values of each choice site, as in a compact schedule file. All other choices are 0.</summary>
    public OrderedDictionary<string, string?> Choices { get; } = [];

    /// <summary>Runs the choices, and then other orders, because a change of the code can shift the choices.</summary>
    /// <exception cref="InvalidOperationException">The property is violated. The message is the report.</exception>
    public void MustPass()
    {
        var found = ReplayResult.Of(new Schedule
        {
            Suite = Suite,
            Scope = Scope,
            Members = Members,
            HasOptionalOperations = HasOptionalOperations,
            Workload = Workload,
            Choices = ChoiceTable.ReadValues(Choices),
            IsCompact = true,
            Mutant = Mutant,
            Law = Law,
            Hash = 0,
            Seed = 0,
            Strategy = "",
        });
        if (found.Kind != ReplayResultKind.Gone)
        {
            throw new InvalidOperationException("\n"
                + FailureSections.Head(FailureText.Violations(found.Report), seed: "")
                + FailureText.Details(found.Report, found.Schedule));
        }
    }
}
