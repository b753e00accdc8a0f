using System.Globalization;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Engine;

/// <summary>Says whether a test that failed after a wait for recovery passes after a much longer wait.</summary>
/// <param name="HasPassed">Whether the test passed.</param>
/// <param name="ExtraTime">The extra time with which it passed, or the longest with which it failed.</param>
internal sealed record Recovery(bool HasPassed, TimeSpan ExtraTime)
{
    /// <summary>The factor by which the longer executions may exceed the limit of steps.</summary>
    private const int StepFactor = 10;

    /// <summary>These exceed keep-alive pings, gRPC's longest backoff, and the retransmissions of TCP.</summary>
    private static readonly TimeSpan[] ExtraTimes =
        [TimeSpan.FromMinutes(1), TimeSpan.FromMinutes(7), TimeSpan.FromMinutes(31)];

    /// <summary>Whether the recovery is only a warning. A client that waits for TCP to give up fails.</summary>
    public bool IsRecovered => HasPassed && ExtraTime < ExtraTimes[^1];

    /// <summary>Repeats a failing execution with longer waits. Returns null if its failure followed no wait.</summary>
    public static Recovery? Of(TestReport report, Func<SimWorld, Task> test, TestBounds bounds)
    {
        if (report is not { FailedAfterWait: > 0, Broken.Key: not (Broken.Escape or Broken.Uncontrolled) })
        {
            return null;
        }

        Recovery? longest = null;
        foreach (var time in ExtraTimes)
        {
            var longer = bounds with
            {
                StepsMax = int.CreateSaturating((long)bounds.StepsMax * StepFactor),
                LongerWait = (report.FailedAfterWait, time),
            };
            var again = TestExecution.Run(test, new ReplayChooser(report.Choices, isStrict: false), longer);
            if (again.Broken is null)
            {
                return new Recovery(HasPassed: true, time);
            }

            if (again.FailedAfterWait == 0)
            {
                // The execution has failed during the wait, which says nothing about a later recovery.
                break;
            }

            longest = new Recovery(HasPassed: false, time);
        }

        return longest;
    }

    /// <inheritdoc/>
    public override string ToString()
    {
        var time = string.Create(CultureInfo.InvariantCulture, $"{ExtraTime.TotalMinutes:0} min");
        return HasPassed
            ? $"after some faults, the clients recover only within {time} after the time to settle; "
                + "shorten their timeouts or keep-alive pings, or accept that with a longer SettleSeconds"
            : $"the test also fails if the clients get {time} more to recover";
    }
}
