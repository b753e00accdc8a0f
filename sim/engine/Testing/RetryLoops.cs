using System.Globalization;

namespace Vigil.Sim.Engine;

/// <summary>Counts how often a process repeats something without a pause.</summary>
/// <remarks>
/// Each call of such a loop takes a round trip, so virtual time advances, and the limit of steps is minutes away. A
/// pause shows as a timer of the process, or as a gap.
/// </remarks>
internal sealed class RetryLoops(Scheduler scheduler)
{
    /// <summary>The count at which a loop is a livelock.</summary>
    public const int MaxRepeats = 500;

    /// <summary>A timer makes up for this many repetitions. Unrelated timers, such as pings, are rarer.</summary>
    private const int RepeatsPerTimer = 4;

    private static readonly TimeSpan MaxGap = TimeSpan.FromMilliseconds(250);

    private readonly Dictionary<(int Process, string What), (int Count, int Step, TimeSpan At, int Timers)> _last = [];

    /// <summary>The failure of a loop that has reached <see cref="MaxRepeats"/>.</summary>
    /// <param name="process">The process.</param>
    /// <param name="what">What the process repeats.</param>
    public static Broken Livelock(SimProcess process, string what) => new(
        Broken.Livelock,
        string.Create(
            CultureInfo.InvariantCulture,
            $"Livelock: {process.Name} repeats this {MaxRepeats} times without a pause: {what}\nHandle the cause, and "
                + $"wait before each retry."));

    /// <summary>Counts a repetition, at most one in each step, and returns the count since the last pause.</summary>
    public int Count(SimProcess process, string what)
    {
        var last = _last.GetValueOrDefault((process.Resource, what));
        var earlier = scheduler.Now - last.At > MaxGap
            ? 0
            : Math.Max(0, last.Count - (RepeatsPerTimer * (process.TimersFired - last.Timers)));
        var count = last.Step == scheduler.Steps ? earlier : earlier + 1;
        _last[(process.Resource, what)] = (count, scheduler.Steps, scheduler.Now, process.TimersFired);
        return count;
    }
}
