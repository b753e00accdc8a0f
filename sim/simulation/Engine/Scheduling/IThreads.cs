namespace Vigil.Sim.Engine.Scheduling;

/// <summary>Runs the steps of a scheduler on threads, one thread at a time.</summary>
internal interface IThreads
{
    /// <summary>Like <see cref="Scheduler.Run"/>. Exceptions thrown by steps are rethrown here.</summary>
    bool Run(Scheduler scheduler, Task end, int stepsMax);

    /// <summary>
    /// Describes the threads that were still waiting when the last run ended: their names, what they waited for, and
    /// where.
    /// </summary>
    IReadOnlyList<string> Waiting { get; }

    /// <summary>
    /// Called with the affected component and a description of each injected fault; null for no callback.
    /// </summary>
    Action<string, string>? OnFault { get; set; }

    /// <summary>Describes what a step does.</summary>
    string Describe(Step step);
}
