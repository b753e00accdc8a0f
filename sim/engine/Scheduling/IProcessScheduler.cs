namespace Vigil.Sim.Engine.Scheduling;

/// <summary>Decides which process takes the next step, and runs each process on a thread of its own.</summary>
internal interface IProcessScheduler
{
    /// <summary>
    /// Calls <see cref="Scheduler.TakeStep"/>, on one thread at a time and within <see cref="Scheduler.OnThread"/>, as
    /// long as <see cref="Scheduler.CanStep"/>. Exceptions thrown by steps are rethrown here.
    /// </summary>
    void Run(Scheduler scheduler, Task end, int maxSteps);
}
