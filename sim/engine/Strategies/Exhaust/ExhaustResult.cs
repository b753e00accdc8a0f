namespace Vigil.Sim.Engine;

/// <summary>The result of an exhaustive search of a small scope.</summary>
/// <param name="Executions">The number of completed executions.</param>
/// <param name="Classes">Their equivalence classes: as many as executions if the search is optimal.</param>
/// <param name="Redundant">The number of executions that were abandoned because another one is equivalent.</param>
/// <param name="Failures">The number of failing executions.</param>
/// <param name="Failure">The first failure; null when there is none.</param>
/// <param name="FailingChoices">The choices of the first failing execution; null when there is none.</param>
/// <param name="IsComplete">True when nothing is left to try.</param>
internal sealed record ExhaustResult(
    int Executions,
    IReadOnlySet<ulong> Classes,
    int Redundant,
    int Failures,
    string? Failure,
    IReadOnlyList<Choice>? FailingChoices,
    bool IsComplete);
