using System.Diagnostics;
using Vigil.Sim.Engine;

namespace Vigil.Sim.RaceFinder;

/// <summary>
/// Stops a debugger once, at the step that decides a failure, with the test's code on the stack if it can.
/// </summary>
/// <param name="scheduler">The scheduler of the execution.</param>
/// <param name="choices">The number of choices up to and including the one that decides.</param>
internal sealed class DebuggerStop(Scheduler scheduler, int choices) : IStepObserver
{
    private bool _hasStopped;
    private bool _isInStep;

    /// <summary>Stops if the choice has been made.</summary>
    public void BreakIfDue()
    {
        if (!_hasStopped && scheduler.Choices.Made.Count >= choices)
        {
            _hasStopped = true;

            // The step that decides the failure: the code under test is a few frames up the call stack.
            Debugger.Break();
        }
    }

    /// <inheritdoc/>
    public void Began(Step step) => _isInStep = step.State is not SimTimer;

    /// <inheritdoc/>
    public void Stopping(Wakeup wakeup) => BreakIfDue();

    /// <inheritdoc/>
    public void Ended()
    {
        if (_isInStep)
        {
            BreakIfDue();
        }
    }
}
