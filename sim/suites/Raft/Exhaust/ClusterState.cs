namespace Vigil.Sim.Suites;

/// <summary>The state of a small cluster, encoded as numbers. States share their arrays, which never change.</summary>
/// <param name="Script">The index of the script in its scope.</param>
/// <param name="Nodes">The state of each machine's component.</param>
/// <param name="Lanes">The number of events of each lane that have happened.</param>
/// <param name="Floors">For each read, the commit index known when it was requested.</param>
internal readonly record struct ClusterState(int Script, int[] Nodes, byte[] Lanes, byte[] Floors)
{
    /// <summary>Whether the links that the script cuts are currently cut.</summary>
    public bool IsCut { get; init; }

    /// <summary>The messages in flight, in the order of <see cref="RaftMessages.Insert"/>.</summary>
    public int[] Flights { get; init; } = [];
}

/// <summary>An event of a small cluster, with one of its outcomes.</summary>
/// <param name="Input">The event.</param>
/// <param name="Source">The index of the message in flight that arrives; for other events, of the lane.</param>
internal readonly record struct ClusterAction(NodeInput Input, int Source);
