namespace Vigil.Sim.RaceFinder;

/// <summary>A public member, a lock, or a volatile or interlocked access in the projects under test.</summary>
/// <param name="Class">The name of its class, without a namespace.</param>
/// <param name="Description">Identifies the place.</param>
/// <param name="IsCovered">Whether it ran while another thread was ready to run or waited for a lock.</param>
internal sealed record CoveredPlace(string Class, string Description, bool IsCovered);

/// <summary>The code that ran beside another thread in the executions of a search.</summary>
/// <param name="Places">All measured places of the loaded projects.</param>
/// <param name="Members">The members that ran beside another thread, as <c>Class.Member</c>.</param>
internal sealed record ThreadCoverage(IReadOnlyList<CoveredPlace> Places, IReadOnlyList<string> Members)
{
    /// <summary>Describes the coverage of the uses that ran beside another thread.</summary>
    public static ThreadCoverage Of(SharedUseSet covered)
    {
        var places = SharedUses.All.Where(static use => use.Owner == CodeOwner.Project && IsMeasured(use))
            .Select(use => new CoveredPlace(ClassOf(use), $"{use.Where}: {use.Name}", covered.Contains(use)));
        var members = covered.All.Where(static use => use.Owner == CodeOwner.Project).Select(MemberOf).Distinct();
        return new ThreadCoverage([.. places], [.. members]);
    }

    /// <summary>Counts the members of a class that ran beside another thread.</summary>
    public int CountMembersOf(string name) => Members.Count(member => member.Split('.')[0] == name);

    private static string MemberOf(SharedUse use) =>
        use.Where.Split(' ', '(')[0].Replace(".get_", ".").Replace(".set_", ".");

    private static string ClassOf(SharedUse use) => use.Where.Split('.')[0];

    private static bool IsMeasured(SharedUse use) =>
        use.IsLock || use.Kind is UseKind.Marker or UseKind.AtomicRead
        || use.Name.StartsWith($"{nameof(Volatile)}.", StringComparison.Ordinal)
        || use.Name.StartsWith($"{nameof(Interlocked)}.", StringComparison.Ordinal);
}
