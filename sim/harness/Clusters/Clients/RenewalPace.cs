using Vigil.Sim.Engine;

namespace Vigil.Sim.Harness;

/// <summary>
/// Checks that a lease kept alive is renewed after each third of its TTL: never more often, and never later unless
/// there are faults. Renewals that fail for longer than the TTL must end with an error.
/// </summary>
internal sealed class RenewalPace(SimProcess client, bool isCalm, Action<Law, string> fail)
{
    private static readonly TimeSpan Tolerance = TimeSpan.FromMilliseconds(1);

    private long _last;
    private int _disturbances;
    private TimeSpan _third;

    private bool IsSound => _disturbances == client.Disturbances && client.StepTime == TimeSpan.Zero;

    /// <summary>Checks renewals that have not reported an error so far.</summary>
    public void CheckStillKept()
    {
        // The last attempts begin a third of the TTL after the last response, and last for at most one TTL.
        var silence = client.Clock.GetElapsedTime(_last);
        if (_third > TimeSpan.Zero && IsSound && silence > (4 * _third) + Tolerance)
        {
            fail(
                Law.InTime,
                $"{client.Name} reports no error, though its lease of {(3 * _third).TotalSeconds:0} s was last renewed "
                + $"{silence.TotalMilliseconds} ms ago.");
        }
    }

    /// <summary>Records that the renewals ended because no server responded.</summary>
    public void GaveUp(Exception failure)
    {
        if (isCalm && IsSound)
        {
            fail(Law.LeaseKept, $"Without a fault, the renewals of {client.Name} ended: {failure.Message}");
        }
    }

    /// <summary>Records a renewal response with the lease's remaining TTL.</summary>
    public void Renewed(long seconds)
    {
        var pause = client.Clock.GetElapsedTime(_last);
        var isFirst = _third == TimeSpan.Zero;
        var isEarly = pause < _third - Tolerance - SimClock.Tick;
        if (!isFirst && IsSound && (isEarly || (isCalm && pause > _third + Tolerance)))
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
