using Vigil.Sim.Engine.Choices;
using Vigil.Sim.Engine.Schedules;
using Vigil.Sim.Harness.Instrumentation;

namespace Vigil.Sim.Harness.Suites.Raft;

/// <summary>The result of one execution of Raft.</summary>
/// <param name="Choices">The choices, in order.</param>
/// <param name="Hash">A hash of the choices, the messages and the final state.</param>
/// <param name="Violations">The violations, at most one per law, in order of occurrence.</param>
/// <param name="Coverage">How often each <see cref="RaftCoveragePoint"/> was reached.</param>
/// <param name="Steps">The number of steps.</param>
/// <param name="Elections">The number of terms in which there was a leader.</param>
/// <param name="HealingTicks">
/// The number of ticks that the cluster needed to converge after all faults were healed.
/// </param>
/// <param name="Trace">The events; empty unless the scope records them.</param>
internal sealed record RaftReport(
    IReadOnlyList<Choice> Choices,
    ulong Hash,
    IReadOnlyList<RaftViolation> Violations,
    IReadOnlyList<int> Coverage,
    int Steps,
    int Elections,
    int HealingTicks,
    IReadOnlyList<string> Trace) : IExecution
{
    /// <summary>The steps, each of which is a line of the trace; then the choices other than 0.</summary>
    public (int, int) Size => (Steps, Choices.Count(static choice => choice.Value > 0));

    /// <summary>Whether the given law, or any law, was broken.</summary>
    public bool Breaks(RaftLaw? law = null) =>
        law is null ? Violations.Count > 0 : Violations.Any(violation => violation.Law == law);
}

/// <summary>Runs a cluster of Raft nodes from the first message to convergence.</summary>
internal static class RaftExecution
{
    /// <summary>
    /// Runs an execution. The result is a pure function of the build, the scope and the chooser's answers.
    /// </summary>
    /// <param name="choices">Makes all decisions.</param>
    /// <param name="scope">The size and settings of the cluster.</param>
    public static RaftReport Run(ChoiceStream choices, RaftScope scope)
    {
        using var bug = new ActiveMutant(scope.Mutant).SwitchOn();
        return new RaftWorld(choices, scope).Run();
    }
}
