using System.Diagnostics;

namespace Vigil.Sim.Engine;

/// <summary>Bounds the real time and the memory of every execution.</summary>
/// <remarks>
/// An execution runs on an <see cref="ExecutionThread"/>. Its caller polls it, and abandons it if it exceeds a limit.
/// Time is counted in polls, so a suspended machine or process is not mistaken for a hang.
/// </remarks>
internal static class Watchdog
{
    /// <summary>The exit code of <c>vigil-sim</c> for an execution that exceeds its limits.</summary>
    private const int ExitCode = 5;

    private static readonly TimeSpan PollTime = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan WaitPollTime = TimeSpan.FromMilliseconds(10);
    private static readonly AsyncLocal<ExecutionLimits?> Limits = new();
    private static readonly AsyncLocal<Func<ulong?, FailureSeed>?> SeedOf = new();
    private static readonly object Ending = new();

    private static int s_excused;

    /// <summary>The execution that is guarded on this thread.</summary>
    [ThreadStatic]
    private static GuardedExecution? s_running;

    // On a busy machine, a step can use up the heap between two polls. The code under test might catch the exception.
    static Watchdog() => AppDomain.CurrentDomain.FirstChanceException += static (_, thrown) =>
    {
        if (thrown.Exception is OutOfMemoryException)
        {
            s_running?.NoteLackOfMemory();
        }
    };

    /// <summary>The clock for limits of real time.</summary>
    public static TimeProvider RealClock => TimeProvider.System;

    private static ExecutionLimits CurrentLimits => Limits.Value ?? ExecutionLimits.Default;

    /// <summary>Sets the function that describes the seed of an execution, in the current execution context.</summary>
    /// <remarks>The watchdog prints its result if it has to end the process.</remarks>
    public static void ReproduceWith(Func<ulong?, FailureSeed> seedOf) => SeedOf.Value = seedOf;

    /// <summary>Runs an execution within the limits. A nested call is part of the outer one.</summary>
    /// <param name="execution">Runs the execution. If it is abandoned, it may still be changing its objects.</param>
    /// <param name="choices">Its choices; null if it makes none.</param>
    /// <param name="seed">Its seed; null if no seed determines it.</param>
    /// <param name="scheduler">Its scheduler; null if it has none, or if a nested call names it.</param>
    /// <exception cref="RunawayException">The execution exceeded a limit, and was abandoned.</exception>
    public static void Guard(
        Action execution, ChoiceStream? choices = null, ulong? seed = null, Scheduler? scheduler = null)
    {
        if (s_running is { } outer)
        {
            outer.Watch(scheduler, choices, seed);
        }

        if (s_running is not null || Scheduler.Threads is not null)
        {
            execution();
            return;
        }

        var guarded = new GuardedExecution(CurrentLimits);
        guarded.Watch(scheduler, choices, seed);
        Run(guarded, execution);
    }

    /// <summary>Runs work whose limits apply only between <see cref="BeginStep"/> and <see cref="EndStep"/>.</summary>
    /// <exception cref="RunawayException">A step exceeded a limit, and was abandoned.</exception>
    public static void GuardSteps(Action work)
    {
        if (s_running is { MarksSteps: true })
        {
            work();
            return;
        }

        Run(new GuardedExecution(CurrentLimits) { MarksSteps = true }, work);
    }

    /// <summary>Marks the beginning of a step of <see cref="GuardSteps"/>.</summary>
    public static void BeginStep() => s_running?.MarkStep(isRunning: true);

    /// <summary>Marks the end of a step of <see cref="GuardSteps"/>.</summary>
    public static void EndStep() => s_running?.MarkStep(isRunning: false);

    /// <summary>Runs executions with their own limits. In a nested call, the outer limits apply.</summary>
    public static void Within(ExecutionLimits limits, Action work)
    {
        var outer = Limits.Value;
        Limits.Value = outer ?? limits;
        try
        {
            work();
        }
        finally
        {
            Limits.Value = outer;
        }
    }

    /// <summary>Runs the executions of a user's test <see cref="Within"/> their limits.</summary>
    /// <remarks>The race finder can't go on after a runaway. Its executions are therefore guarded as a whole.</remarks>
    /// <returns>The failure of such an execution; otherwise null.</returns>
    public static RunawayException? Run(ExecutionLimits limits, Action work)
    {
        try
        {
            var isWhole = Scheduler.Threads is not null && s_running is null;
            Within(limits, isWhole ? () => Run(new GuardedExecution(CurrentLimits), work) : work);
            return null;
        }
        catch (RunawayException runaway)
        {
            return runaway;
        }
    }

    /// <summary>Runs the simulator's own work inside a step. The time that it takes does not count.</summary>
    public static T Excuse<T>(Func<T> work)
    {
        Interlocked.Increment(ref s_excused);
        try
        {
            return work();
        }
        finally
        {
            Interlocked.Decrement(ref s_excused);
        }
    }

    /// <summary>Whether the live objects exceed a size. It collects garbage only near that size.</summary>
    public static bool HeapExceeds(long bytes) =>
        GC.GetTotalMemory(forceFullCollection: false) > bytes && GC.GetTotalMemory(forceFullCollection: true) > bytes;

    /// <summary>Waits in real time for something that another thread does.</summary>
    /// <remarks>
    /// The wait counts polls instead of reading a clock. On an overloaded machine, the polls are delayed as much as the
    /// other thread is, so the limit grows with the load.
    /// </remarks>
    /// <param name="isDone">Whether the wait is over.</param>
    /// <param name="limit">The limit on an idle machine.</param>
    /// <returns>False if the limit was reached.</returns>
    public static bool WaitUntil(Func<bool> isDone, TimeSpan limit)
    {
        for (var waited = TimeSpan.Zero; waited < limit; waited += WaitPollTime)
        {
            if (SpinWait.SpinUntil(isDone, WaitPollTime))
            {
                return true;
            }
        }

        return isDone();
    }

    private static void Run(GuardedExecution guarded, Action execution)
    {
        if (guarded.Limits.StepTime == TimeSpan.Zero || Debugger.IsAttached)
        {
            execution();
            return;
        }

        var thread = ExecutionThread.Start(() =>
        {
            s_running = guarded;
            guarded.Begin();
            try
            {
                execution();
            }
            finally
            {
                s_running = null;
                if (guarded.Exhaustion is { } exhaustion)
                {
                    EndProcess(exhaustion);
                }
            }
        });
        while (!thread.TryJoin(PollTime))
        {
            var counts = Volatile.Read(ref s_excused) == 0 && !Debugger.IsAttached;
            if (guarded.Poll(counts ? PollTime : TimeSpan.Zero) is not { } runaway)
            {
                continue;
            }

            if (runaway.KeepsAllocating)
            {
                EndProcess(runaway);
            }

            guarded.Scheduler?.Abandon();
            thread.Abandon();
            throw runaway;
        }
    }

    private static void EndProcess(RunawayException runaway)
    {
        // Only the first of several reports is printed.
        lock (Ending)
        {
            var seed = SeedOf.Value?.Invoke(runaway.Seed) ?? new(runaway.Seed is { } known ? Seeds.Format(known) : "");
            Console.Error.Write($"{FailureSections.Abandoned(runaway, seed)}The process ends to stop it.\n");
            Environment.Exit(ExitCode);
        }
    }
}
