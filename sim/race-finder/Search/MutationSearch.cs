using Vigil.Sim.Engine;

namespace Vigil.Sim.RaceFinder;

/// <summary>Mutates the preempted pairs of operations, and keeps each mutation that reaches a new outcome.</summary>
/// <remarks>
/// Bugs such as ABA need several specific calls during one preemption. A mutation keeps the preemption, and changes the
/// calls before, during and after it. An outcome consists of the place of the preemption, the operations and the kinds
/// of their results, and the number of retries.
/// </remarks>
/// <param name="basis">What all plans have in common.</param>
/// <param name="pairs">The pairs, each with one preemption.</param>
internal sealed class MutationSearch(
    ExecutionPlan basis, IEnumerable<(PairScenario Scenario, PairSchedule Schedule)> pairs)
{
    /// <summary>Limits the size of a schedule, and the time to generate its scenario.</summary>
    private const int MaxMutations = 24;

    private const int MaxMutationsAtOnce = 3;

    /// <summary>The kept scenarios of each place. The places take turns, so a busy place can't starve others.</summary>
    private readonly List<List<Kept>> _places =
    [
        .. pairs.Select(static pair => new Kept(pair.Scenario, pair.Schedule))
            .GroupBy(static kept => kept.Place).Select(static place => place.ToList()),
    ];

    private readonly HashSet<(string Place, string Outcome, int Visits)> _outcomes = [];
    private (List<Kept> Place, Kept Mutant, PairChooser Chooser)? _running;

    /// <summary>Plans the next execution.</summary>
    public (ExecutionPlan Plan, IChooser Chooser) Begin(ulong seed)
    {
        var chance = new RandomWalk(~seed);
        var place = _places[Draw(_places.Count)];
        var (one, other) = (place[Draw(place.Count)], place[Draw(place.Count)]);
        var (scenario, schedule) = one.Scenario.Mutations.Count >= other.Scenario.Mutations.Count ? one : other;
        var added = Enumerable.Range(0, 1 + Draw(MaxMutationsAtOnce))
            .Select(_ => ScenarioMutation.Of(thread: schedule.IsReversed ? 1 : 2, Draw(int.MaxValue)));
        var mutant = new Kept(scenario with { Mutations = [.. scenario.Mutations, .. added] }, schedule);
        var chooser = mutant.Scenario.ChooserFor(schedule);
        _running = (place, mutant, chooser);
        var focus = new HashSet<string> { schedule.Site ?? "" };
        return (basis with { Inputs = mutant.Scenario.Choices, Focus = focus }, chooser);

        int Draw(int bound) => chance.Choose(ChoiceKind.Step, "", bound);
    }

    /// <summary>Learns from the planned execution, which has passed.</summary>
    /// <param name="inputs">The generated inputs of the execution.</param>
    public void End(IReadOnlyList<GeneratedInput> inputs)
    {
        if (_running is not ({ } place, { } mutant, { HasPreempted: true } chooser))
        {
            return;
        }

        var outcome = inputs.FirstOrDefault(input => input.Site == mutant.Scenario.Input.Site)?.Outcome ?? "";
        if (_outcomes.Add((mutant.Place, outcome, chooser.Visits)) && mutant.Scenario.Mutations.Count < MaxMutations)
        {
            place.Add(mutant);
        }
    }

    private sealed record Kept(PairScenario Scenario, PairSchedule Schedule)
    {
        /// <summary>The preempted operation, the site of the preemption, and whether it is the first visit.</summary>
        public string Place =>
            $"{Scenario.LaterOperation(!Schedule.IsReversed)} {Schedule.Site} {Schedule.Visit == 1}";
    }
}
