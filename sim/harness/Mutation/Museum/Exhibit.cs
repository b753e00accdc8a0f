using Vigil.Sim.Harness.Checks.Oracle;
using Vigil.Sim.Harness.Workloads;

namespace Vigil.Sim.Harness.Mutation.Museum;

/// <summary>A bug that etcd or one of its clients had, and the mutant that reproduces its mechanism here.</summary>
/// <param name="Key">The name on the command line: the issue number, or a word if there is none.</param>
/// <param name="Title">The symptom for users, in a few words.</param>
/// <param name="Mutant">The mutant, one of <see cref="Mutants.AllNames"/>.</param>
internal sealed record Exhibit(string Key, string Title, string Mutant)
{
    /// <summary>
    /// The related etcd issues and pull requests; empty for a class of bugs rather than a single one.
    /// </summary>
    public IReadOnlyList<int> Issues { get; init; } = [];

    /// <summary>The affected versions and the version with the fix.</summary>
    public required string Versions { get; init; }

    /// <summary>A description of the bug in three sentences.</summary>
    public required IReadOnlyList<string> Story { get; init; }

    /// <summary>What is documented about how etcd's own tests found or missed it; empty when nothing is.</summary>
    public string Record { get; init; } = "";

    /// <summary>The laws of which at least one must detect it. The first is the one that rules it out.</summary>
    public IReadOnlyList<Law> Laws => Mutants.LawsFor(Mutant);

    /// <summary>The scope in which to search for it.</summary>
    public WorkloadScope Scope => Mutants.ScopeFor(Mutant);
}
