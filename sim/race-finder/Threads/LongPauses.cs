using Vigil.Sim.Engine;

namespace Vigil.Sim.RaceFinder;

/// <summary>Keeps preempted threads paused until a short timer has fired, while the other threads go on.</summary>
/// <param name="scheduler">The scheduler of the execution.</param>
/// <param name="clocks">Its clocks.</param>
/// <param name="isOn">Whether the execution has such pauses.</param>
internal sealed class LongPauses(Scheduler scheduler, Clocks clocks, bool isOn)
{
    /// <summary>The site of the choices whether a pause lasts until the next timer.</summary>
    public const string Site = "pause-timer";

    /// <summary>The time that all such pauses of an execution take together. A stall is as long.</summary>
    public static readonly TimeSpan MaxTime = TimeSpan.FromMilliseconds(FaultInjector.Stalls[^1]);

    private TimeSpan _left = MaxTime;

    /// <summary>Chooses whether to wait for the next timer; false if that timer is too far away.</summary>
    public bool WaitsForTimer() => isOn && clocks.AllowsStalls && scheduler.UntilNextTimer() <= _left
        && scheduler.Choices.Next(ChoiceKind.Fault, Site, 2) == 1;

    /// <summary>Called between two steps. Can advance time if only paused threads are ready.</summary>
    public void BeforeStep()
    {
        if (isOn && scheduler.HasEnabled && scheduler.AllEnabled(static step => step.State is Wakeup { IsPause: true })
            && WaitsForTimer() && scheduler.UntilNextTimer() is { } distance)
        {
            _left -= distance;
            scheduler.StandStill(distance);
        }
    }
}
