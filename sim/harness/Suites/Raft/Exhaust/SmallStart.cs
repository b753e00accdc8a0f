using Vigil.Raft;

namespace Vigil.Sim.Harness.Suites.Raft.Exhaust;

/// <summary>Creates the initial state of a small scope.</summary>
internal static class SmallStart
{
    /// <summary>Creates the machines in order of their IDs, starting with node 1.</summary>
    /// <param name="scope">The scope.</param>
    /// <param name="script">The script.</param>
    /// <param name="oracle">Checks all their actions; null for none.</param>
    public static SmallMachine[] Machines(SmallScope scope, SmallScript script, RaftOracle? oracle) =>
        [.. Enumerable.Range(1, scope.Nodes).Select(node => Machine(scope, script, oracle, node))];

    /// <summary>Creates one of the machines.</summary>
    public static SmallMachine Machine(SmallScope scope, SmallScript script, RaftOracle? oracle, int node)
    {
        var founders = new ConfState([.. Enumerable.Range(1, scope.Founders).Select(id => (ulong)id)], []);
        return new SmallMachine(scope.OptionsOf((ulong)node), founders, script.Crashes == node, oracle)
        {
            Store = scope.HasStores ? new SmallStore() : null,
        };
    }
}
