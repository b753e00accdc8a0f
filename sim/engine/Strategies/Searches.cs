using Vigil.Seams;
using Vigil.Sim.Strategies;

namespace Vigil.Sim.Engine;

/// <summary>Creates the searches of all strategies but Coyote's.</summary>
internal static class Searches
{
    /// <summary>The number of delays for delay bounding.</summary>
    private const int Delays = 2;

    /// <summary>The strategies that <see cref="Create"/> accepts, in the order of tables.</summary>
    public static IReadOnlyList<Strategy> All { get; } =
    [
        Strategy.Random,
        Strategy.Pct2,
        Strategy.Pct3,
        Strategy.FairPct3,
        Strategy.Pos,
        Strategy.Urw,
        Strategy.Surw,
        Strategy.Delay2,
        Strategy.QLearning,
        Strategy.Mutation,
        Strategy.Portfolio,
    ];

    /// <summary>The strategies that need the package Vigil.Simulation.Coyote.</summary>
    public static IReadOnlyList<Strategy> OfCoyote { get; } =
    [
        Strategy.CoyoteRandom,
        Strategy.CoyotePct,
        Strategy.CoyoteFairPct,
        Strategy.CoyoteDelayBounding,
        Strategy.CoyoteQLearning,
    ];

    /// <summary>Creates a search that has learned nothing yet.</summary>
    /// <exception cref="ArgumentException">The strategy is one of Coyote's.</exception>
    public static ISearch Create(Strategy strategy) => strategy switch
    {
        Strategy.Random => new Independent(static seed => new RandomWalk(seed)),
        Strategy.Pct2 => Pct(depth: 2, isFair: false),
        Strategy.Pct3 => Pct(depth: 3, isFair: false),
        Strategy.FairPct3 => Pct(depth: 3, isFair: true),
        Strategy.Pos => new Independent(static seed => new PosChooser(seed)),
        Strategy.Urw => new Profiled(static (seed, profile) => new UrwChooser(seed, profile, interesting: null)),
        Strategy.Surw => new Profiled(Surw),
        Strategy.Delay2 => new Profiled(static (seed, profile) => new DelayChooser(seed, Delays, profile.Choices)),
        Strategy.QLearning => new LearningSearch(),
        Strategy.Mutation => new MutationSearch(),
        Strategy.Portfolio => new PortfolioSearch(
        [
            .. All.Where(static member => member != Strategy.Portfolio)
                .Select(static member => (member.ToString(), Create(member))),
        ]),
        _ when OfCoyote.Contains(strategy) => throw new ArgumentException(
            $"{strategy} is only for tests that take a SimWorld. "
            + "Use the class CoyoteSimulation from the package Vigil.Simulation.Coyote.",
            nameof(strategy)),
        _ => throw Invariant.Unreachable("Unknown strategy."),
    };

    /// <summary>Whether the seed alone determines each execution, because nothing is learned for the next.</summary>
    public static bool IsIndependent(Strategy strategy) =>
        OfCoyote.Contains(strategy) ? strategy == Strategy.CoyoteRandom : Create(strategy) is Independent;

    /// <summary>The depth that PCT is set to; null for other strategies, even if they sometimes use PCT.</summary>
    public static int? DepthOf(Strategy strategy) => strategy switch
    {
        Strategy.Pct2 => 2,
        Strategy.Pct3 or Strategy.FairPct3 => 3,
        _ => null,
    };

    private static Profiled Pct(int depth, bool isFair) =>
        new((seed, profile) => new PctChooser(seed, depth, profile.Choices, isFair));

    /// <summary>Each execution is selective for a different one of the objects that several lanes touch.</summary>
    private static UrwChooser Surw(ulong seed, Profile profile)
    {
        var shared = profile.Shared;
        int? interesting = shared.Count == 0 ? null : shared[(int)(seed % (ulong)shared.Count)];
        return new UrwChooser(seed, profile, interesting);
    }
}
