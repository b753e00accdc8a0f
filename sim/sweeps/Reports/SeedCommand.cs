using Vigil.Sim.Engine;
using Vigil.Sim.Strategies;
using Vigil.Sim.Suites;

namespace Vigil.Sim.Sweeps;

/// <summary>Formats the command that reproduces an execution from its seed.</summary>
internal static class SeedCommand
{
    /// <summary>Formats the command, without the options that have their default values.</summary>
    /// <param name="program">The command that runs the simulator.</param>
    /// <param name="setup">What was searched.</param>
    /// <param name="strategy">The strategy of the search.</param>
    /// <param name="seed">The seed of the execution.</param>
    /// <param name="first">The first seed of the search.</param>
    public static string For(string program, Setup setup, Strategy strategy, ulong seed, ulong first)
    {
        var mutant = setup.Mutant.Name ?? "";
        var impliedSuite = DeliberateBugs.SetupFor(mutant, setup.Members).Suite;
        var impliedScope = DeliberateBugs.SetupFor(mutant, setup.Members, setup.Suite).Scope;
        return $"{program} replay {WordsFor(seed, Searches.IsIndependent(strategy) ? seed : first, strategy)}"
            + (setup.Suite == impliedSuite ? "" : $" --suite {setup.Suite}")
            + (setup.Scope == impliedScope ? "" : $" --scope {setup.Scope}")
            + (mutant.Length > 0 ? $" --mutant {mutant}" : "")
            + (setup.Members.Count > 0 ? $" --members {string.Join(' ', setup.Members)}" : "")
            + (setup.IsSlow ? " --slowly" : "");
    }

    /// <summary>The options of <c>replay</c> for an execution that depends on those from an earlier seed.</summary>
    public static string WordsFor(ulong seed, ulong from, Strategy strategy) =>
        $"--seed 0x{seed:x}"
        + (from == seed ? "" : $" --from 0x{from:x}")
        + (strategy == Strategy.Random ? "" : $" --strategy {strategy}");
}
