using Vigil.Sim.Engine;

namespace Vigil.Sim.RaceFinder;

/// <summary>Repeats a generated scenario that suggests a data race, and preempts only at the two accesses.</summary>
/// <remarks>
/// Other executions draw the scenario and the preemptions independently, so the two rarely match. The approach is
/// that of RaceFuzzer (Sen, 2008).
/// </remarks>
internal sealed class SuspectedRaces
{
    private const int AttemptsPerScenario = 3;

    private IReadOnlyList<Choice> _scenario = [];
    private HashSet<string> _sites = [];
    private int _attemptsLeft;
    private int _attempts;
    private int _executions;

    /// <summary>Plans the next attempt; null if no race is suspected.</summary>
    public (ExecutionPlan Plan, IChooser Chooser)? TryNext(ExecutionPlan plan, ulong seed)
    {
        if (_attemptsLeft == 0)
        {
            return null;
        }

        _attemptsLeft--;
        _attempts++;
        return (plan with { Inputs = _scenario, Focus = _sites }, new PausingChooser(seed));
    }

    /// <summary>Learns from an execution that has passed. Attempts get about a third of the search at most.</summary>
    /// <param name="accesses">Has the conflicts of the execution.</param>
    /// <param name="scenario">The choices of its generated inputs.</param>
    public void Learn(UnprotectedAccesses accesses, IReadOnlyList<Choice> scenario)
    {
        _executions++;
        if (_attemptsLeft == 0 && 3 * _attempts < _executions && accesses.TakeSuspect() is { } race)
        {
            _scenario = scenario;
            _sites = [race.One.Site, race.Other.Site];
            _attemptsLeft = AttemptsPerScenario;
        }
    }
}
