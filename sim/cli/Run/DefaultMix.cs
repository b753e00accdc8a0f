using Vigil.Sim.Harness.Search;
using Vigil.Sim.Harness.Suites;
using Vigil.Sim.Strategies;

namespace Vigil.Sim.Cli.Run;

/// <summary>The searches that <c>run</c> makes if no option selects one kind of execution.</summary>
internal static class DefaultMix
{
    private static readonly Setup Server = new(SuiteCatalog.Server);
    private static readonly Setup Reconnects = Server with { Scope = ReconnectGenerator.Scope };
    private static readonly Setup ThreeMembers = new(SuiteCatalog.Clusters) { Members = [3] };

    /// <summary>The parts after the general sweep of one server, which gets the remaining executions.</summary>
    private static readonly (Setup Setup, Strategy Strategy, int Percent)[] Parts =
    [
        (Reconnects, Strategy.Random, 24),
        (Reconnects, Strategy.CoyoteRandom, 5),
        (ThreeMembers, Strategy.Random, 1),
    ];

    /// <summary>Divides the executions, the seeds and the time of a search among the parts.</summary>
    public static IReadOnlyList<SuiteSearch> Split(SuiteSearch whole)
    {
        var total = whole.Loop.Executions;
        var parts = Parts
            .Select(part => (part.Setup, part.Strategy, Executions: (int)((long)total * part.Percent / 100)))
            .Where(static part => part.Executions > 0)
            .ToList();
        parts.Insert(0, (Server, Strategy.Random, total - parts.Sum(static part => part.Executions)));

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
}
