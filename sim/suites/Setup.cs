using Vigil.Sim.Engine;
using Vigil.Sim.Harness;

namespace Vigil.Sim.Suites;

/// <summary>Everything that determines an execution and its verdict, except for the choices.</summary>
/// <param name="Suite">The suite.</param>
internal sealed record Setup(Suite Suite)
{
    /// <summary>One of <see cref="Suite.Scopes"/>; empty for the default.</summary>
    public string Scope { get; init; } = "";

    /// <summary>The candidate cluster sizes; empty for the sizes of the scope.</summary>
    public IReadOnlyList<int> Members { get; init; } = [];

    /// <summary>Whether clients and faults have the pace of production.</summary>
    public bool IsSlow { get; init; }

    /// <summary>The seeded bug.</summary>
    public ActiveMutant Mutant { get; init; }

    /// <summary>Limits for generated workloads that no scope has; null to use <see cref="Scope"/>.</summary>
    public WorkloadProfile? Limits { get; init; }

    /// <summary>The input of a <see cref="WorkloadSuite"/>; null to generate it from the choices.</summary>
    public Workload? Workload { get; init; }

    /// <summary>Whether a choice decides if each operation runs: see <see cref="Operations"/>.</summary>
    public bool HasOptionalOperations { get; init; }

    /// <summary>The laws whose violation counts as a failure; empty for all laws.</summary>
    public IReadOnlyList<string> Laws { get; init; } = [];

    /// <summary>The checks that a property test adds to a <see cref="WorkloadSuite"/>; null for none.</summary>
    public OwnChecks? OwnChecks { get; init; }

    /// <summary>The setup in which a suite reaches the most code.</summary>
    public static Setup Widest(Suite suite) => new(suite) { Scope = suite.WidestScope };

    /// <summary>Runs one execution.</summary>
    /// <exception cref="InvalidOperationException">This build does not have the seeded bug.</exception>
    /// <exception cref="NotDeterministicException">The execution was run twice, with different results.</exception>
    public SuiteRun Run(IChooser chooser, RunOptions options = default)
    {
        using var bug = Mutant.SwitchOn();
        return Suite.Run(this, chooser, options);
    }

    /// <summary>Whether a violation of a law counts as a failure.</summary>
    public bool Counts(string law) => Laws.Count == 0 || Laws.Contains(law);
}

/// <summary>The checks of a history that only one property test has.</summary>
/// <param name="FindViolations">Checks a history.</param>
/// <param name="GetCommand">Returns the command that replays a schedule in that test.</param>
internal sealed record OwnChecks(
    Func<ExecutionHistory, IEnumerable<Violation>> FindViolations, Func<string> GetCommand);
