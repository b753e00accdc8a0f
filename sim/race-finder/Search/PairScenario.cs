using Vigil.Sim.Engine;

namespace Vigil.Sim.RaceFinder;

/// <summary>A scenario with two concurrent calls, or a mutation of such a scenario.</summary>
/// <param name="Input">The generated input of the check.</param>
/// <param name="Number">The <see cref="GeneratedInput.PairScenario"/>.</param>
/// <param name="Seed">The seed of the arguments, the sequential calls, and the other choices.</param>
internal sealed record PairScenario(GeneratedInput Input, int Number, ulong Seed)
{
    /// <summary>The mutations, in order.</summary>
    public IReadOnlyList<ScenarioMutation> Mutations { get; init; } = [];

    /// <summary>The choices that select this scenario.</summary>
    public Choice[] Choices => Input.ChoicesForPair(Number, (int)(Seed % int.MaxValue), Mutations);

    /// <summary>Creates the chooser of an execution.</summary>
    public PairChooser ChooserFor(PairSchedule schedule) => new(schedule, Input.Site, Seed);

    /// <summary>Returns the name of the operation that starts second.</summary>
    public string LaterOperation(bool isReversed)
    {
        var (first, second) = Input.Pairs[Number % Input.Pairs.Count];
        return isReversed ? first : second;
    }
}
