namespace Vigil.Sim.Engine;

/// <summary>Runs the steps of a scheduler on threads, one thread at a time.</summary>
internal interface IThreads
{
    /// <summary>Like <see cref="Scheduler.Run"/>. Exceptions thrown by steps are rethrown here.</summary>
    bool Run(Scheduler scheduler, Task end, int maxSteps);

    /// <summary>Called in the execution context of a task of a process, before its code.</summary>
    void Spawning(SimProcess process);

    /// <summary>Describes the test and the threads that were still waiting when the last run ended.</summary>
    IReadOnlyList<string> Waiting { get; }

    /// <summary>Called with the subject and the text of each line of the trace; null for no trace.</summary>
    Action<string, string>? OnTrace { get; set; }
}
