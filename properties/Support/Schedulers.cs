using Vigil.Sim.Engine;
using Vigil.Sim.Strategies;

namespace Vigil.Properties.Support;

/// <summary>The schedulers that can order the steps of a case, each as its equally likely strategies.</summary>
internal static class Schedulers
{
    /// <summary>Coyote's strategies, except Q-learning: a case has too few schedules to learn from.</summary>
    public static IReadOnlyList<Strategy> Coyote { get; } = [.. Searches.OfCoyote.Except([Strategy.CoyoteQLearning])];

    /// <summary>The strategies of Vigil's own scheduler that need no long search to learn from.</summary>
    public static IReadOnlyList<Strategy> Vigil { get; } =
        [Strategy.Random, Strategy.Pct3, Strategy.FairPct3, Strategy.Pos];

    /// <summary>Coyote schedules three cases in five.</summary>
    public static IReadOnlyList<Strategy> Both { get; } = [.. Coyote, .. Coyote, .. Coyote, .. Vigil, .. Vigil];
}
