using Vigil.Sim.Strategies;
using Vigil.Sim.World.Search;

namespace Vigil.Sim.World.Museum;

/// <summary>A single search for an exhibit, starting from one seed.</summary>
internal static class Hunt
{
    /// <summary>A name that no law has, so that no violation ends the search.</summary>
    private const string NoLaw = "-";

    /// <summary>
    /// The first seed of a search. The seeds of different searches are far apart, so that they don't overlap.
    /// </summary>
    /// <param name="place">The index of the search, from 0.</param>
    public static ulong SeedOf(int place) => 1 + ((ulong)place * 1_000_003);

    /// <summary>Searches until one of the exhibit's laws is broken or the budget is spent.</summary>
    /// <param name="exhibit">The exhibit to search for.</param>
    /// <param name="strategy">The strategy that makes the choices.</param>
    /// <param name="seed">The first seed.</param>
    /// <param name="executionsMax">The maximum number of executions; at least 1.</param>
    /// <param name="time">The clock that measures the duration; it does not influence the search.</param>
    /// <param name="stopsAtFind">False to ignore violations and spend the whole budget.</param>
    public static SweepResult Run(
        Exhibit exhibit,
        Strategy strategy,
        ulong seed,
        int executionsMax,
        TimeProvider time,
        bool stopsAtFind = true) =>
        Sweep.Run(
            new SweepOptions
            {
                Mutant = exhibit.Mutant,
                Executions = executionsMax,
                Seed = seed,
                Strategy = strategy,
                Laws = stopsAtFind ? [.. exhibit.Laws.Select(law => law.Name)] : [NoLaw],
                Scope = exhibit.Scope,
                CheckEvery = 0,
            },
            time);
}
