using Vigil.Sim.Engine;

namespace Vigil.Sim.RaceFinder;

/// <summary>Lets a test wait until no other work can run, which tells a blocked call from a slow call.</summary>
/// <remarks>Called only by the thread that has the turn. There is at most one wait at a time.</remarks>
internal sealed class IdleWaits(Scheduler scheduler, PoolWork pool)
{
    /// <summary>The maximum number of timers in one wait, because periodic timers never end.</summary>
    private const int MaxTimers = 200;

    /// <summary>Later timers are not waited for.</summary>
    private static readonly TimeSpan MaxTime = TimeSpan.FromMinutes(5);

    private Waiter? _waiter;

    /// <summary>The steps of completed waits in sequential mode. They do not count toward the step limit.</summary>
    public int SequentialSteps { get; private set; }

    /// <summary>Starts a wait.</summary>
    /// <param name="waitsForTimers">Returns whether virtual time should advance when no work is ready.</param>
    public Task WaitAsync(Func<bool> waitsForTimers)
    {
        var process = scheduler.Current?.Process ?? throw new InvalidOperationException("No step is running.");
        _waiter = new Waiter(process, waitsForTimers, scheduler.Now + MaxTime, scheduler.Steps);
        return _waiter.Task;
    }

    /// <summary>Ends the wait if the execution is idle.</summary>
    /// <param name="onlyYields">Whether all ready threads only spin.</param>
    public void BeforeStep(bool onlyYields)
    {
        if (_waiter is not { } waiter || (scheduler.HasEnabled && !onlyYields))
        {
            return;
        }

        var hasTimer = scheduler.Now + scheduler.UntilNextTimer() <= waiter.Deadline;
        if (hasTimer && waiter.WaitsForTimers() && waiter.Timers++ < MaxTimers)
        {
            return;
        }

        if (scheduler.Choices.IsSuspended)
        {
            SequentialSteps += scheduler.Steps - waiter.FirstStep + 1;
            scheduler.Spend(TimeSpan.Zero);
        }

        _waiter = null;
        pool.Enqueue(waiter, waiter.Process);
    }

    private sealed class Waiter(SimProcess process, Func<bool> waitsForTimers, TimeSpan deadline, int firstStep)
        : TaskCompletionSource, IThreadPoolWorkItem
    {
        public SimProcess Process => process;

        public Func<bool> WaitsForTimers => waitsForTimers;

        public TimeSpan Deadline => deadline;

        public int FirstStep => firstStep;

        public int Timers { get; set; }

        public void Execute() => SetResult();
    }
}
