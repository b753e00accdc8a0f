using System.Runtime.InteropServices;
using Vigil.Api.Peers;
using Vigil.Core;

namespace Vigil.Replica;

/// <summary>The compact form of the <see cref="LeaseTimes"/> in a snapshot.</summary>
/// <param name="Term">The snapshot's term if that term has had a checkpoint; otherwise 0.</param>
/// <param name="Times">The leases whose time is known.</param>
/// <param name="UtcTicks">The date of the times by a <see cref="LeaseClock"/>; 0 on a server.</param>
internal sealed record KeptTimes(long Term, RowList<KeptTime> Times, long UtcTicks)
{
    /// <summary>Messages whose concatenation is the <see cref="LeaseTimes"/>. Each is valid until the next.</summary>
    public IEnumerable<LeaseTimes> Write()
    {
        yield return new LeaseTimes { Term = Term, UtcTicks = UtcTicks };
        var time = new LeaseTime();
        var message = new LeaseTimes { Times = { time } };
        foreach (var kept in Times)
        {
            (time.Id, time.Grant, time.Milliseconds, time.Extended) = kept;
            yield return message;
        }
    }
}

/// <summary>The compact form of a <see cref="LeaseTime"/>.</summary>
[StructLayout(LayoutKind.Sequential, Pack = 1)]
internal readonly record struct KeptTime(long Id, long Grant, long Milliseconds, bool IsExtended)
{
    public static KeptTime Of(LeaseTime time) => new(time.Id, time.Grant, time.Milliseconds, time.Extended);
}
