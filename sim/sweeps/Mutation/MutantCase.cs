using Vigil.Sim.Harness;
using Vigil.Sim.Suites;

namespace Vigil.Sim.Sweeps;

/// <summary>A seeded bug, and a suite that must find it.</summary>
/// <param name="Name">The name of its file in <c>sim/mutants/patches</c>.</param>
/// <param name="Suite">The suite.</param>
internal sealed record MutantCase(string Name, Suite Suite)
{
    /// <summary>One of <see cref="Suite.Scopes"/>; empty for the default.</summary>
    public string Scope { get; init; } = "";

    /// <summary>The setting that is the bug, in place of a patch.</summary>
    public BugOption Option { get; init; }

    /// <summary>
    /// The bug must violate one of these laws. The first law rules the bug out, but a lost or repeated operation can
    /// violate another law earlier.
    /// </summary>
    public IReadOnlyList<string> Laws { get; init; } = [];

    /// <summary>What a search for the bug runs.</summary>
    public Setup Setup => new(Suite) { Scope = Scope, Mutant = new(Name, Option), Laws = Laws };

    /// <summary>Whether a sweep of servers or clusters finds it.</summary>
    public bool IsOfSweep => Suite is WorkloadSuite;

    /// <summary>The limits of the workloads of its sweep.</summary>
    public WorkloadProfile SweepScope => (Suite as WorkloadSuite)?.Limits.GetValueOrDefault(Scope) ?? new();

    /// <summary>The number of executions after which a search gives up by default.</summary>
    public int MaxExecutions => Suite is TestSuite ? 3000 : 1000;

    /// <summary>The limit of a search that must find the bug. Any change of the draws makes it a new sample.</summary>
    public int SureExecutions => 10 * MaxExecutions;

    /// <summary>The name of its file in <c>sim/mutants/schedules</c>.</summary>
    public string FileName => IsOfSweep ? $"{Name}.schedule.json" : $"{Name}.{Suite}.schedule.json";

    /// <summary>The first seed of the search with an index from 0; far enough from the next not to overlap.</summary>
    public static ulong SeedOf(int search) => 1 + ((ulong)search * 1_000_003);
}
