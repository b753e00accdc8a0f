using Vigil.Raft;

namespace Vigil.Replica;

/// <summary>Advances Raft by every tick of the timer.</summary>
internal sealed class SteadyTicker : IRaftTicker
{
    /// <inheritdoc/>
    public int Count(RaftNode raft, int elapsed) => elapsed;
}
