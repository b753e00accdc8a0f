using Vigil.Raft;

namespace Vigil.Replica;

/// <summary>The seam between a node's timer and Raft's logical clock, which drives heartbeats and elections.</summary>
internal interface IRaftTicker
{
    /// <summary>Returns the number of ticks by which Raft advances. Called by the node's loop.</summary>
    /// <param name="raft">The node's Raft state, which the method must not change.</param>
    /// <param name="elapsed">The timer's ticks since the last call; at least 1.</param>
    int Count(RaftNode raft, int elapsed);
}
