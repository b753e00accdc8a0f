using Vigil.Sim.Engine;
using Vigil.Sim.Harness;

namespace Vigil.Sim.Suites;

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
    IReadOnlyList<RaftEvent> Trace) : IExecution
{
    /// <summary>The event of each step of the printed trace.</summary>
    public IReadOnlyList<RaftEvent> Printed { get; init; } = [];

    /// <summary>The steps, each of which is a line of the trace; then the choices other than 0.</summary>
    public (int, int) Size => (Steps, Choices.Count(static choice => choice.Value > 0));
}

/// <summary>A line of the trace.</summary>
/// <param name="Order">Its index among all events of the execution.</param>
/// <param name="Process">The node whose step it belongs to.</param>
/// <param name="Text">What happened.</param>
/// <param name="Choices">The number of choices before it.</param>
/// <param name="Violated">The law whose violation it reports; null for other lines.</param>
internal sealed record RaftEvent(int Order, string Process, string Text, int Choices, RaftLaw? Violated)
{
    /// <summary>The states of the nodes before it.</summary>
    public IReadOnlyList<NodeState> Before { get; init; } = [];

    /// <summary>The states of the nodes before the next line; empty for the last line.</summary>
    public IReadOnlyList<NodeState> After { get; init; } = [];
}
