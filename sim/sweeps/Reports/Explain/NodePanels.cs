using Vigil.Sim.Engine;
using Vigil.Sim.Harness;

namespace Vigil.Sim.Sweeps;

/// <summary>The parts of a page that show the state and the log of each Raft node or member.</summary>
/// <param name="Changes">Each new state, in order.</param>
internal sealed record NodePanels(IReadOnlyList<NodeChange> Changes) : IPanels
{
    string IPanels.Name => "nodes";

    string IPanels.Script => PageWriter.Read(typeof(NodePanels).Assembly, "nodes.js");

    string IPanels.Style => PageWriter.Read(typeof(NodePanels).Assembly, "nodes.css");

    /// <summary>Collects the states among the facts of an execution; null if there are none.</summary>
    public static NodePanels? Of(IEnumerable<(int Moment, object Fact)> facts)
    {
        List<NodeChange> changes = [];
        Dictionary<string, int> latest = [];
        foreach (var (moment, fact) in facts)
        {
            if (fact is not NodeState state)
            {
                continue;
            }

            var known = latest.TryGetValue(state.Name, out var index) ? changes[index] : null;
            if (known?.Moment == moment)
            {
                changes[index] = new NodeChange(moment, state);
            }
            else if (known?.State != state)
            {
                latest[state.Name] = changes.Count;
                changes.Add(new NodeChange(moment, state));
            }
        }

        return changes is [] ? null : new NodePanels(changes);
    }
}

/// <summary>The state of a node from a moment on.</summary>
internal sealed record NodeChange(int Moment, NodeState State);
