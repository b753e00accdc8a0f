using Vigil.Sim.Engine;

namespace Vigil.Sim.RaceFinder;

/// <summary>One wait of a thread. Whatever ends it first enables the thread's next step.</summary>
/// <param name="controlled">The waiting thread.</param>
/// <param name="lane">The lane of the thread's next step.</param>
/// <param name="what">A description of what ends the wait.</param>
/// <param name="next">What the next step will touch, if that is known.</param>
internal sealed class Wakeup(ControlledThread controlled, Lane lane, string what, Footprint next)
{
    /// <summary>Does nothing: all that the step needs is that its thread gets the turn.</summary>
    private static readonly SendOrPostCallback Resume = static _ => { };

    /// <summary>Identifies the step by the wait, whatever ends it.</summary>
    private readonly StepId _id = lane.Process.Scheduler.NextId().Id;

    /// <summary>The waiting thread.</summary>
    public ControlledThread ControlledThread => controlled;

    /// <summary>A description of what ends the wait.</summary>
    public string What => what;

    /// <summary>True once the wait has ended.</summary>
    public bool IsDue { get; private set; }

    /// <summary>True when the wait has timed out.</summary>
    public bool IsTimedOut { get; private set; }

    /// <summary>True when the thread was interrupted.</summary>
    public bool IsInterrupted { get; private set; }

    /// <summary>True when the wait was ended by anything but what the thread waits for.</summary>
    public bool IsAborted => IsTimedOut || IsInterrupted;

    /// <summary>True when the thread waits for nothing, and only lets others run.</summary>
    public bool IsYield { get; init; }

    /// <summary>True when the thread would have gone on, and the search has stopped it.</summary>
    public bool IsPause { get; init; }

    /// <summary>Ends the wait, which enables the thread's next step.</summary>
    public void Fire(bool isTimeOut = false, bool isInterrupt = false)
    {
        if (!IsDue)
        {
            (IsDue, IsTimedOut, IsInterrupted) = (true, isTimeOut, isInterrupt);
            var scheduler = lane.Process.Scheduler;
            scheduler.Post(lane, Resume, this, next, (_id, scheduler.CurrentStep));
        }
    }
}
