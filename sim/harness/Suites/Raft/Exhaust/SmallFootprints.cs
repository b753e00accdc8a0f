using Vigil.Sim.Engine.Scheduling;

namespace Vigil.Sim.Harness.Suites.Raft.Exhaust;

/// <summary>
/// The resources that the events of a small scope touch: nodes, link directions, lanes of a script, and the
/// partition.
/// </summary>
/// <remarks>
/// Both searches derive the independence of events from these footprints. A test verifies them by swapping adjacent
/// events without common resources.
/// </remarks>
internal static class SmallFootprints
{
    /// <summary>The number of resources.</summary>
    public static int Count(SmallScope scope, SmallScript script) =>
        scope.Nodes + 1 + (scope.Nodes * scope.Nodes) + script.Lanes.Count;

    /// <summary>Adds the footprint of an event of a script.</summary>
    /// <param name="scope">The scope.</param>
    /// <param name="what">The event.</param>
    /// <param name="lane">The index of its lane.</param>
    /// <param name="into">The list to add the footprint to.</param>
    public static void Add(SmallScope scope, SmallEvent what, int lane, List<Footprint> into)
    {
        // The lane's next event can't happen before this one.
        into.Add(new Footprint(scope.Nodes + 1 + (scope.Nodes * scope.Nodes) + lane, Writes: true, Waits: true));
        if (what.IsOfNetwork)
        {
            into.Add(new Footprint(scope.Nodes, Writes: true));
            return;
        }

        into.Add(Node(what.Node));
        for (var other = 1; other <= scope.Nodes && what.Kind == SmallKind.Read; other++)
        {
            if (other != what.Node)
            {
                // A read must reflect everything that any node knows to be committed when it begins.
                into.Add(Node(other) with { Writes = false });
            }
        }
    }

    /// <summary>Adds the footprint of an arriving message.</summary>
    /// <param name="scope">The scope.</param>
    /// <param name="script">The script.</param>
    /// <param name="from">The sender.</param>
    /// <param name="to">The recipient.</param>
    /// <param name="isLost">Whether the link is cut.</param>
    /// <param name="into">The list to add the footprint to.</param>
    public static void AddArrival(
        SmallScope scope, SmallScript script, int from, int to, bool isLost, List<Footprint> into)
    {
        if (!scope.Overtakes)
        {
            into.Add(new Footprint(
                scope.Nodes + 1 + ((from - 1) * scope.Nodes) + to - 1, Writes: true, Waits: true));
        }

        if (IsCrossing(script, from, to))
        {
            into.Add(new Footprint(scope.Nodes, Writes: false));
        }

        if (!isLost)
        {
            into.Add(Node(to));
        }
    }

    /// <summary>Whether the script cuts this link.</summary>
    public static bool IsCrossing(SmallScript script, int from, int to) =>
        script.CutNode != 0 && (from == script.CutNode || to == script.CutNode);

    private static Footprint Node(int node) => new(node - 1, Writes: true);
}
