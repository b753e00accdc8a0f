using Vigil.Sim.Engine.Scheduling;

namespace Vigil.Sim.Control;

/// <summary>
/// Follows the steps of an execution, and does not influence it. Called by the thread that has the turn.
/// </summary>
internal interface IStepObserver
{
    /// <summary>Called when a step has been chosen, before it runs.</summary>
    void Began(Step step);

    /// <summary>Called when the current step queues a work item.</summary>
    void Queued(object item)
    {
    }

    /// <summary>Called on the thread of the current step when it waits, yields or is paused.</summary>
    void Stopping(Wakeup wakeup)
    {
    }

    /// <summary>Called when the current step has ended.</summary>
    void Ended()
    {
    }

    /// <summary>Called after the last step.</summary>
    /// <param name="isComplete">False when the test neither ended nor failed.</param>
    void Over(bool isComplete)
    {
    }
}
