using System.Globalization;
using Vigil.Sim.Engine;
using Vigil.Sim.Strategies;
using Vigil.Sim.Suites;

namespace Vigil.Sim.Sweeps;

/// <summary>The parameters of a sweep, which all of its parts share.</summary>
/// <param name="FirstSeed">The seed of the first execution; each further one adds 1.</param>
/// <param name="Executions">The total number of executions in all parts.</param>
/// <param name="Strategy">The strategy.</param>
/// <param name="Mutant">The mutant to activate in the code under test; empty for none.</param>
/// <param name="Build">The module version ID of each assembly, by name.</param>
internal sealed record SweepPlan(
    ulong FirstSeed,
    long Executions,
    Strategy Strategy,
    string Mutant,
    SortedDictionary<string, string> Build)
{
    /// <summary>The candidate cluster sizes; empty for a single in-memory server.</summary>
    public IReadOnlyList<int> Members { get; init; } = [];

    /// <summary>The number of executions after which a strategy that learns restarts from scratch.</summary>
    public const int LearningBlock = 100;

    /// <summary>The number of consecutive executions that must stay within one part.</summary>
    public int Block => Searches.IsIndependent(Strategy) ? 1 : LearningBlock;

    /// <summary>What the executions run.</summary>
    public Setup Setup => DeliberateBugs.SetupFor(Mutant, Members);

    /// <summary>The search of the block that contains an execution, given its index from 0.</summary>
    public SuiteSearch SearchOf(long execution)
    {
        var first = execution - (execution % Block);
        return SuiteSearch.Of(Setup, Block, Strategy, SeedOf(first)) with { Offset = first };
    }

    /// <summary>The seed that replays an execution, after the earlier executions of its block.</summary>
    public FailureSeed SeedFor(string program, ulong seed) =>
        SearchOf(unchecked((long)(seed - FirstSeed))).SeedFor(program, seed);

    /// <summary>The seed of an execution, given its index from 0.</summary>
    public ulong SeedOf(long execution) => unchecked(FirstSeed + (ulong)execution);

    /// <summary>Describes how this sweep differs from another; null when they are equal.</summary>
    public string? DifferenceFrom(SweepPlan other)
    {
        if (FirstSeed != other.FirstSeed)
        {
            return $"its first seed is 0x{FirstSeed:x}, not 0x{other.FirstSeed:x}";
        }

        if (Executions != other.Executions)
        {
            return string.Create(
                CultureInfo.InvariantCulture, $"it has {Executions} executions, not {other.Executions}");
        }

        if (Strategy != other.Strategy)
        {
            return $"its strategy is {Strategy}, not {other.Strategy}";
        }

        if (Mutant != other.Mutant)
        {
            return $"its seeded bug is {NameOf(Mutant)}, not {NameOf(other.Mutant)}";
        }

        if (!Members.SequenceEqual(other.Members))
        {
            return $"it simulates {NameOf(Members)}, not {NameOf(other.Members)}";
        }

        var differing = Build.Keys.Union(other.Build.Keys)
            .Where(name => Build.GetValueOrDefault(name) != other.Build.GetValueOrDefault(name))
            .ToArray();
        return differing.Length == 0
            ? null
            : $"it is from another build, which differs in {string.Join(", ", differing)}";
    }

    private static string NameOf(IReadOnlyList<int> members) => members.Count == 0
        ? "one server in memory"
        : $"clusters of {string.Join(" or ", members)} members";

    private static string NameOf(string mutant) => mutant.Length == 0 ? "none" : mutant;
}
