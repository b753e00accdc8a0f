using System.Globalization;
using Vigil.Sim.Engine;
using Vigil.Sim.Testing;

namespace Vigil.Sim.RaceFinder;

/// <summary>Chooses where the data of a send is split, so that the receiver gets it in two reads.</summary>
/// <param name="world">The world of the execution.</param>
/// <param name="atAnyByte">True to split anywhere; false to split only between segments.</param>
internal sealed class TcpSplits(SimWorld world, bool atAnyByte)
{
    /// <summary>The payload of a TCP segment on Ethernet, with timestamps.</summary>
    private const int SegmentBytes = 1448;

    /// <summary>The trace marks only this many splits as faults, so that they don't displace other faults.</summary>
    private const int MaxMarked = 3;

    /// <summary>Whether this execution splits data; null until the first send that could be split.</summary>
    private bool? _isOn;

    /// <summary>Returns the number of bytes that arrive first; 0 if the data is not split.</summary>
    public int Choose(Link link, int length)
    {
        var unit = atAnyByte ? 1 : SegmentBytes;
        var boundaries = (length - 1) / unit;
        if (boundaries < 1 || !(_isOn ??= world.Fault("fault.splits", 4) == 1) || world.Fault("fault.split", 2) == 0)
        {
            return 0;
        }

        var first = unit * (1 + world.Fault("fault.split.at", boundaries));
        world.Tally.Injected.Add(FaultTally.Split, 1);
        var mark = world.Tally.Injected[FaultTally.Split] <= MaxMarked ? TraceLine.Fault : "";
        world.Log(link.From, () => string.Create(
            CultureInfo.InvariantCulture,
            $"{mark}{first:n0} of {length:n0} bytes to {link.To} arrive before the rest"));
        return first;
    }
}
