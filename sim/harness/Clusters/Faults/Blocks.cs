using Vigil.Sim.Engine.Network;

namespace Vigil.Sim.Harness.Clusters.Faults;

/// <summary>The effects of faults on the links between processes. Several faults may block the same link.</summary>
internal sealed class Blocks(SimNetwork network)
{
    /// <summary>The number of faults that block each link, which is open when there are none.</summary>
    private readonly SortedDictionary<(string From, string To), int> _blocks = [];

    /// <summary>Blocks a link, or removes one block.</summary>
    public void Set(string from, string to, bool isBlocked)
    {
        var blocks = _blocks.GetValueOrDefault((from, to)) + (isBlocked ? 1 : -1);
        _blocks[(from, to)] = blocks;
        network.SetBlocked(from, to, blocks > 0);
    }

    /// <summary>Adds latency between two processes; zero removes it.</summary>
    public void Slow(string one, string other, TimeSpan extra)
    {
        network.SetExtraLatency(one, other, extra);
        network.SetExtraLatency(other, one, extra);
    }
}
