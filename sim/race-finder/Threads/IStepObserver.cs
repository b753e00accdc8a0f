using Vigil.Sim.Engine;

namespace Vigil.Sim.RaceFinder;

/// <summary>
/// Follows the steps of an execution, and does not influence it. Called by the thread that has the turn.
/// </summary>
internal interface IStepObserver
{
    /// <summary>Called when a step has been chosen, before it runs.</summary>
    void Began(Step step);

    /// <summary>Called when the current step calls the method of the test.</summary>
    void TestBegins()
    {
    }

    /// <summary>Called when the current step queues a work item.</summary>
    void Queued(object item)
    {
    }

    /// <summary>Called when the current step is about to use what threads may share.</summary>
    /// <param name="owner">The object; null if it is not known, or for a static field.</param>
    /// <param name="use">The place in the code.</param>
    /// <param name="what">The name of the use, or the text of its command.</param>
    void Using(object? owner, SharedUse use, string what)
    {
    }

    /// <summary>Called before the current step is paused at a use.</summary>
    void Pausing(SharedUse use)
    {
    }

    /// <summary>Called when the answer to a database command becomes a later step.</summary>
    void Delayed(string command)
    {
    }

    /// <summary>Called when the current step is given to another thread of the pool than the last one.</summary>
    void Moved()
    {
    }

    /// <summary>Called when the current step begins to serve a request, with ASP.NET Core's context of it.</summary>
    void Serving(object context)
    {
    }

    /// <summary>Called when a logical thread of a generated scenario starts an action.</summary>
    void Acting(int thread, object action)
    {
    }

    /// <summary>Called when the clock was advanced to a timer although work was ready.</summary>
    void ClockJumped(TimeSpan distance)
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
