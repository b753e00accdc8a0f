using Vigil.Sim.Harness;

namespace Vigil.Sim.Sweeps;

/// <summary>A bug that etcd or one of its clients had, and the mutant that reproduces its mechanism here.</summary>
/// <param name="Key">The name on the command line: the issue number, or a word if there is none.</param>
/// <param name="Title">The symptom for users, in a few words.</param>
/// <param name="Mutant">The mutant, and the sweep that finds it.</param>
internal sealed record KnownBug(string Key, string Title, MutantCase Mutant)
{
    /// <summary>One of <see cref="KnownEtcdBugs.Groups"/>.</summary>
    public required string Group { get; init; }

    /// <summary>Orders the bugs of a group.</summary>
    public required int Place { get; init; }

    /// <summary>The related etcd issues and pull requests; empty for a class of bugs.</summary>
    public required IReadOnlyList<int> Issues { get; init; }

    /// <summary>The affected versions and the version with the fix.</summary>
    public required string Versions { get; init; }

    /// <summary>The sentences that describe the bug.</summary>
    public required IReadOnlyList<string> Story { get; init; }

    /// <summary>What is documented about how etcd's own tests found or missed it; empty when nothing is.</summary>
    public required string Record { get; init; }

    /// <summary>The law that rules it out.</summary>
    public Law Law => Law.All.First(law => law.Name == Mutant.Laws[0]);
}
