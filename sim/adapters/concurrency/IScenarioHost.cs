using Vigil.Sim.RaceFinder;

namespace Vigil.Sim.Concurrency;

/// <summary>Runs the calls of a scenario, under the controlled scheduler or on real threads.</summary>
internal interface IScenarioHost
{
    /// <summary>Whether the execution has ended, so that later results are meaningless.</summary>
    bool IsOver { get; }

    /// <summary>Whether other threads can run while a returned sequence is enumerated.</summary>
    bool PreemptsEnumerations { get; }

    /// <summary>A number that changes whenever other work could have run.</summary>
    int Steps { get; }

    /// <summary>Begins a run of the scenario, and creates its instance.</summary>
    object Create(Func<object> factory);

    /// <summary>Gives the calling asynchronous method the random values of a call; null on real threads.</summary>
    /// <param name="index">The index of the call in its scenario.</param>
    ScenarioCall? Enter(int index);

    /// <summary>Lets time pass, and returns how much.</summary>
    /// <param name="earlier">The time that the same step took in an earlier run; null in the first run.</param>
    /// <param name="withoutTimer">The time to pass if no timer is set.</param>
    TimeSpan PassTime(TimeSpan? earlier, TimeSpan withoutTimer);

    /// <summary>Starts work concurrently with the caller.</summary>
    void Start(Func<Task> work);

    /// <summary>Runs work alone, until all started work has ended or is blocked.</summary>
    /// <param name="work">The work.</param>
    /// <param name="isPending">Returns whether any call has not returned yet.</param>
    Task RunAsync(Func<Task> work, Func<bool> isPending);

    /// <summary>Runs threads in parallel, until all started work has ended or is blocked.</summary>
    /// <param name="threads">The work of each thread.</param>
    /// <param name="isPending">Returns whether any call has not returned yet.</param>
    Task RunParallelAsync(IReadOnlyList<Func<Task>> threads, Func<bool> isPending);

    /// <summary>Called between two calls of a thread.</summary>
    ValueTask BetweenCallsAsync();

    /// <summary>Called on a parallel thread before it starts a call.</summary>
    void Announce(HistoryEntry entry);

    /// <inheritdoc cref="ScenarioControl.PreemptEnumeration"/>
    void PreemptEnumeration();

    /// <summary>Runs a function without preemption, so that it sees a value as it was returned.</summary>
    T Atomically<T>(Func<T> read);
}
