using Vigil.Sim.Harness;
using Vigil.Sim.Strategies;
using Vigil.Sim.Suites;
using Vigil.Sim.Sweeps;

namespace Vigil.Sim.Cli;

/// <summary>The searches that <c>run</c> makes if no option selects one kind of execution.</summary>
internal static class DefaultMix
{
    /// <summary>What is simulated. The first system also gets the executions that rounding leaves.</summary>
    private static readonly (Setup Setup, int Percent)[] Systems =
    [
        (new(SuiteCatalog.Server), 70),
        (new(SuiteCatalog.Server) { Scope = WorkloadProfiles.ReconnectScope }, 29),
        (new(SuiteCatalog.Clusters) { Members = [3] }, 1),
    ];

    /// <summary>Who schedules each system. Coyote is first, so rounding never leaves it less than half.</summary>
    private static readonly (Strategy Strategy, int Percent)[] Strategies =
        [(Strategy.CoyoteRandom, 45), (Strategy.CoyoteFairPct, 15), (Strategy.Random, 40)];

    /// <summary>Divides the executions, the seeds and the time of a search among the systems and strategies.</summary>
    public static IReadOnlyList<SuiteSearch> Split(SuiteSearch whole)
    {
        var parts = Divide(whole.Loop.Executions, Systems)
            .SelectMany(
                static system => Divide(system.Executions, Strategies),
                static (system, by) => (system.Part, by.Part, by.Executions))
            .ToList();
        var searches = new List<SuiteSearch>();
        var seed = whole.Loop.Seed;
        foreach (var (setup, strategy, executions) in parts)
        {
            var time = whole.Loop.Time / parts.Count;
            var loop = whole.Loop with { Strategy = strategy, Seed = seed, Executions = executions, Time = time };
            searches.Add(whole with { Setup = setup, Loop = loop });
            seed = unchecked(seed + (ulong)executions);
        }

        return searches;
    }

    private static IEnumerable<(T Part, int Executions)> Divide<T>(int total, (T Part, int Percent)[] shares)
    {
        var parts = Array.ConvertAll(
            shares, share => (share.Part, Executions: (int)((long)total * share.Percent / 100)));
        parts[0].Executions += total - parts.Sum(static part => part.Executions);
        return parts.Where(static part => part.Executions > 0);
    }
}
