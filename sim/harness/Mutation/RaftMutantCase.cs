using Vigil.Raft;
using Vigil.Sim.Harness.Instrumentation;
using Vigil.Sim.Harness.Suites.Raft;

namespace Vigil.Sim.Harness.Mutation;

/// <summary>A case of <see cref="Setup.Raft"/>, in the terms of that search.</summary>
/// <param name="Case">The case.</param>
internal sealed record RaftMutantCase(MutantCase Case)
{
    /// <summary>All cases.</summary>
    public static IEnumerable<RaftMutantCase> All =>
        DeliberateBugs.Cases.Where(static one => one.Setup == Setup.Raft).Select(static one => new RaftMutantCase(one));

    /// <summary>The name on the command line.</summary>
    public string Name => Case.Name;

    /// <summary>The law that must detect it.</summary>
    public RaftLaw Law => RaftLaw.All.First(law => law.Name == Case.Laws[0]);

    /// <summary>Whether it is a patch of the nodes, and not a fault of their caller.</summary>
    public bool IsOfNode => Case.Option == BugOption.None;

    /// <summary>The scope in which to search for it.</summary>
    /// <param name="members">The initial number of nodes, unless the bug needs another one.</param>
    public RaftScope Scope(int members) => new()
    {
        Members = MutantScopes.OfRaft[Case.Scope].Members is > 0 and var needed ? needed : members,
        Mutant = IsOfNode ? Name : "",
        ReadMode = Case.Option == BugOption.LeaseReads ? ReadMode.Lease : ReadMode.Safe,
        Focus = MutantScopes.OfRaft[Case.Scope].Focus,
        NumbersReadsFromOne = Case.Option == BugOption.ReadsFromOne,
    };

    /// <summary>Finds a case by name; null when there is none.</summary>
    public static RaftMutantCase? Find(string name) => name.Length == 0 ? null
        : All.FirstOrDefault(mutant => string.Equals(mutant.Name, name, StringComparison.OrdinalIgnoreCase));
}
