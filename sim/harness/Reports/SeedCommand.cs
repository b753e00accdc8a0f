using Vigil.Sim.Harness.Mutation;
using Vigil.Sim.Harness.Suites;
using Vigil.Sim.Harness.Workloads;
using Vigil.Sim.Strategies;

namespace Vigil.Sim.Harness.Reports;

/// <summary>The options of <c>vigil-sim</c> that, with the seeds, decide the executions of a sweep.</summary>
/// <param name="Strategy">The strategy.</param>
/// <param name="Mutant">The active mutant; empty for none.</param>
/// <param name="Members">The candidate cluster sizes; empty for the mutant's own, or one server in memory.</param>
/// <param name="IsSlow">Whether clients and faults have the pace of production.</param>
internal sealed record SeedCommand(Strategy Strategy, string Mutant, IReadOnlyList<int> Members, bool IsSlow = false)
{
    /// <summary>The limits for the workloads that are drawn.</summary>
    public WorkloadScope Scope
    {
        get
        {
            var scope = Members.Count > 0 ? WorkloadScope.OfCluster(Members) : DeliberateBugs.ScopeFor(Mutant);
            return IsSlow ? scope.Slowly() : scope;
        }
    }

    /// <summary>The command that brings an execution back.</summary>
    /// <param name="program">The command that runs the simulator.</param>
    /// <param name="seed">The seed of the execution.</param>
    /// <param name="first">The first seed of its search.</param>
    public string For(string program, ulong seed, ulong first) =>
        $"{program} replay {WordsFor(seed, Searches.IsIndependent(Strategy) ? seed : first, Strategy)}"
        + (Mutant.Length > 0 ? $" --mutant {Mutant}" : "")
        + (Members.Count > 0 ? $" --members {string.Join(' ', Members)}" : "")
        + (IsSlow ? " --slowly" : "");

    /// <summary>The options of <c>replay</c> for an execution that depends on those from an earlier seed.</summary>
    public static string WordsFor(ulong seed, ulong from, Strategy strategy) =>
        $"--seed 0x{seed:x}"
        + (from == seed ? "" : $" --from 0x{from:x}")
        + (strategy == Strategy.Random ? "" : $" --strategy {strategy}");
}
