using System.Runtime.ExceptionServices;

namespace Vigil.Sim.Engine;

/// <summary>Lets other steps run in the middle of a step, as other threads would.</summary>
/// <remarks>
/// The rest of the interrupted step becomes an enabled step, so every strategy and every replay treats the
/// interruption like a yield. That rest waits on the stack, so the steps within can't be interrupted themselves.
/// </remarks>
/// <param name="scheduler">The scheduler.</param>
/// <param name="faults">The process that kills and pauses others. Its steps wait until the interruption ends.</param>
internal sealed class Interruptions(Scheduler scheduler, SimProcess faults)
{
    /// <summary>Enough for a request to arrive and to be applied.</summary>
    private const int MaxSteps = 30;

    /// <summary>Whether the rest of a step is waiting.</summary>
    public bool IsInterrupted { get; private set; }

    /// <summary>Interrupts the current step, if it is a step of a process that runs at its normal speed.</summary>
    public void Interrupt(SimProcess process)
    {
        if (IsInterrupted || !scheduler.IsRunningStep || scheduler.Current is not { } lane || lane.Process != process
            || process.StepTime > TimeSpan.Zero || lane.StallsUntil > scheduler.Now || !scheduler.HasEnabled)
        {
            return;
        }

        var context = SynchronizationContext.Current;
        List<Step> held = [];
        IsInterrupted = true;
        try
        {
            RunUntil(lane, held);
        }
        catch (Exception failure)
        {
            // The interrupted code must not catch what another step has thrown.
            scheduler.Thrown = ExceptionDispatchInfo.Capture(failure);
        }

        IsInterrupted = false;
        held.ForEach(scheduler.Enable);
        scheduler.IsRunningStep = true;
        SynchronizationContext.SetSynchronizationContext(context);
    }

    /// <summary>Runs steps until the rest of the interrupted step is chosen.</summary>
    private void RunUntil(Lane lane, List<Step> held)
    {
        var rest = new object();
        lane.Post(static _ => { }, rest);
        var step = scheduler.LastEnabled;
        scheduler.End();
        for (var count = 0; ; count++)
        {
            var isOver = count == MaxSteps;
            held.AddRange(scheduler.TakeOut(one => one.Lane.Process == faults || (isOver && one.State != rest)));
            if (!scheduler.Has(rest))
            {
                // A fault has stalled the lane, which takes effect after the rest of its step.
                scheduler.Enable(step);
            }

            scheduler.Begin();
            if (scheduler.Chosen.State == rest)
            {
                return;
            }

            scheduler.RunChosen();
        }
    }
}
