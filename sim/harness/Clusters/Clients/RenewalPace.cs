using Vigil.Sim.Engine.Scheduling;
using Vigil.Sim.Harness.Checks.Oracle;

namespace Vigil.Sim.Harness.Clusters.Clients;

/// <summary>
/// Checks that a lease kept alive is renewed after each third of its TTL: never more often, and never later unless
/// there are faults.
/// </summary>
internal sealed class RenewalPace(SimProcess client, bool isCalm, Action<Law, string> fail)
{
    private static readonly TimeSpan Tolerance = TimeSpan.FromMilliseconds(1);

    private long _last;
    private int _disturbances;
    private TimeSpan _third;

    /// <summary>Records a renewal response with the lease's remaining TTL.</summary>
    public void Renewed(long seconds)
    {
        var pause = client.Clock.GetElapsedTime(_last);
        var isFirst = _third == TimeSpan.Zero;
        var isSound = _disturbances == client.Disturbances && client.StepTime == TimeSpan.Zero;
        var isEarly = pause < _third - Tolerance - SimClock.Tick;
        if (!isFirst && isSound && (isEarly || (isCalm && pause > _third + Tolerance)))
        {
            fail(
                Law.BacksOff,
                $"{client.Name} renewed a lease after {pause.TotalMilliseconds} ms; a third of its TTL is "
                + $"{_third.TotalMilliseconds} ms.");
        }

        (_last, _disturbances) = (client.Clock.GetTimestamp(), client.Disturbances);
        _third = TimeSpan.FromSeconds(seconds) / 3;
    }
}
