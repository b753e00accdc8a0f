using System.Runtime.CompilerServices;
using Vigil.Sim.Engine;

namespace Vigil.Sim.Cli;

/// <summary>
/// An access to shared memory. Awaiting it makes it a separate step, which the scheduler runs when it chooses to.
/// </summary>
internal readonly struct Access<T> : INotifyCompletion
{
    private static readonly SendOrPostCallback RunStep =
        static next => ((Action)(next ?? throw new InvalidOperationException()))();

    private readonly Scheduler _scheduler;
    private readonly Footprint _footprint;
    private readonly Func<T> _act;

    internal Access(Scheduler scheduler, Footprint footprint, Func<T> act)
    {
        _scheduler = scheduler;
        _footprint = footprint;
        _act = act;
    }

    /// <summary>Always false, so that other threads may go first.</summary>
    public bool IsCompleted => false;

    /// <summary>Returns this object.</summary>
    public Access<T> GetAwaiter() => this;

    /// <summary>Performs the access, in the step that resumes after the await.</summary>
    public T GetResult()
    {
        _scheduler.Touch(_footprint.Resource, _footprint.Writes);
        return _act();
    }

    /// <inheritdoc/>
    public void OnCompleted(Action continuation)
    {
        if (SynchronizationContext.Current is not Lane lane)
        {
            throw new InvalidOperationException("A shared object was used outside the threads of a program.");
        }

        lane.Post(RunStep, continuation, _footprint);
    }
}
