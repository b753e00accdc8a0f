using System.Collections.Concurrent;
using Vigil.Sim.RaceFinder;

namespace Vigil.Sim.Concurrency;

/// <summary>Runs scenarios on real threads, in real time.</summary>
internal sealed class RealHost : IScenarioHost
{
    private const int SpinsPerYield = 10_000;

    private static readonly TimeSpan MaxScenarioTime = TimeSpan.FromMinutes(1);

    private readonly ConcurrentQueue<Task> _started = new();

    /// <inheritdoc/>
    public bool IsOver => false;

    /// <inheritdoc/>
    public bool PreemptsEnumerations => false;

    /// <inheritdoc/>
    public int Steps => 0;

    /// <summary>Checks the scenarios of consecutive seeds.</summary>
    public static async Task CheckAsync(Specification specification, int scenarios, int firstSeed)
    {
        if (ControlledThreads.Scenario is { } control)
        {
            throw control.Reject("The test needs real threads. Run it with dotnet test, without [Simulated].");
        }

        for (var i = 0; i < scenarios; i++)
        {
            var seed = unchecked(firstSeed + i);
            var check = new ScenarioCheck(specification, Scenario.Generate(specification, seed), new RealHost());
            try
            {
                await Task.Run(check.RunAsync).WaitAsync(MaxScenarioTime).ConfigureAwait(false);
            }
            catch (ConcurrencyException failure)
            {
                throw new ConcurrencyException($"{failure.Message}\nScenario seed: {seed}", failure.InnerException);
            }
            catch (TimeoutException)
            {
                throw new ConcurrencyException(
                    "The scenario did not end within a minute. If operations wait for each other, use CheckAsync.\n"
                    + $"{check.Describe()}\nScenario seed: {seed}");
            }
        }
    }

    /// <inheritdoc/>
    public void Start(Func<Task> work) => _started.Enqueue(Task.Run(work));

    /// <inheritdoc/>
    public Task RunAsync(Func<Task> work, Func<bool> isPending) => work();

    /// <inheritdoc/>
    public async Task RunParallelAsync(IReadOnlyList<Func<Task>> threads, Func<bool> isPending)
    {
        var notReady = threads.Count;
        foreach (var thread in threads)
        {
            var running = Task.Factory.StartNew(
                () => StartTogether(thread), default, TaskCreationOptions.LongRunning, TaskScheduler.Default);
            _started.Enqueue(running.Unwrap());
        }

        while (_started.TryDequeue(out var task))
        {
            await task;
        }

        // A blocking barrier would wake the threads too far apart for their calls to overlap.
        Task StartTogether(Func<Task> thread)
        {
            Interlocked.Decrement(ref notReady);
            for (var spins = 1; Volatile.Read(ref notReady) > 0; spins = (spins + 1) % SpinsPerYield)
            {
                if (spins == 0)
                {
                    Thread.Yield();
                }
            }

            return thread();
        }
    }

    /// <inheritdoc/>
    public ValueTask BetweenCallsAsync() => ValueTask.CompletedTask;

    /// <inheritdoc/>
    public void Announce(HistoryEntry entry)
    {
        // Real threads have no trace.
    }

    /// <inheritdoc/>
    public object Create(Func<object> factory) => factory();

    /// <inheritdoc/>
    public ScenarioCall? Enter(int index) => null;

    /// <inheritdoc/>
    public TimeSpan PassTime(TimeSpan? earlier, TimeSpan withoutTimer) =>
        throw new NotSupportedException("Scenarios on real threads have no time steps.");

    /// <inheritdoc/>
    public void PreemptEnumeration() => Thread.Yield();

    /// <inheritdoc/>
    public T Atomically<T>(Func<T> read) => read();
}
