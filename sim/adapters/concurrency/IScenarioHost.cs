namespace Vigil.Sim.Concurrency;

/// <summary>Runs the calls of a scenario, under the controlled scheduler or on real threads.</summary>
internal interface IScenarioHost
{
    /// <summary>Whether the execution has ended, so that later results are meaningless.</summary>
    bool IsOver { get; }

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

    /// <summary>Captures a returned value.</summary>
    CallResult Capture(object? value);
}
