using Vigil.Sim.Harness;
using Vigil.Sim.ModelChecker;
using Vigil.Sim.Suites;

namespace Vigil.Sim.Sweeps;

/// <summary>The seeded bugs by which the scopes of the model checker are measured.</summary>
internal static class ScopeBugs
{
    /// <summary>The patches of a Raft node.</summary>
    public static IEnumerable<string> OfRaft => DeliberateBugs.In(SuiteCatalog.Raft)
        .Where(static bug => bug.Option == BugOption.None)
        .Select(static bug => bug.Name);

    /// <summary>The patches of the store's watch, and of the client's resume position.</summary>
    /// <remarks>A bug whose step never ends would stop a search for all bugs, so it must be enabled by name.</remarks>
    public static IEnumerable<string> OfWatch => DeliberateBugs.Patching("impl/core/Watch/")
        .Union(DeliberateBugs.Patching("impl/client/Watch/WatchCursor.cs"))
        .Except(["AllocateForever", "ReadForever"]);

    /// <summary>Returns the bugs in the code that a scope is about.</summary>
    public static IEnumerable<string> Of(IStateScope scope) => scope is SmallScope ? OfRaft : OfWatch;

    /// <summary>Finds a bug that can be enabled in a scope, by its name in any case; null if there is none.</summary>
    public static string? Find(IStateScope scope, string name)
    {
        var candidates = scope is SmallScope ? OfRaft : DeliberateBugs.Patching("impl/").Except(OfRaft);
        return candidates.FirstOrDefault(bug => bug.Equals(name, StringComparison.OrdinalIgnoreCase));
    }
}
