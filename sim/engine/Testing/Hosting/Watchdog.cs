using System.Collections.Concurrent;
using System.Diagnostics;
using System.Runtime.ExceptionServices;
using Vigil.Sim.Engine.Choices;
using Vigil.Sim.Engine.Scheduling;

namespace Vigil.Sim.Testing.Hosting;

/// <summary>Bounds the real time and the memory of every execution.</summary>
/// <remarks>
/// <see cref="Guard"/> runs an execution, which another thread polls and aborts if it exceeds its limits. Time is
/// counted in polls, so a suspended machine or process is not mistaken for a hang.
/// </remarks>
internal sealed class Watchdog(ExecutionLimits limits)
{
    /// <summary>The exit code of <c>vigil-sim</c> for an execution that exceeds its limits.</summary>
    private const int ExitCode = 5;

    private static readonly TimeSpan PollTime = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan WaitPollTime = TimeSpan.FromMilliseconds(10);

    /// <summary>The watchdog of <see cref="Run"/>, which flows to the threads of all workers.</summary>
    private static readonly AsyncLocal<Watchdog?> Current = new();

    /// <summary>The watchdog of all other executions.</summary>
    private static readonly Lazy<Watchdog> OfProcess = new(StartForProcess);

    private static int s_excused;

    [ThreadStatic]
    private static GuardedExecution? s_running;

    private readonly ExecutionLimits _limits = limits;
    private readonly ConcurrentDictionary<GuardedExecution, bool> _executions = new();

    /// <summary>The clock for limits of real time.</summary>
    public static TimeProvider RealClock => TimeProvider.System;

    /// <summary>Runs an execution on this thread, within the limits. A nested call is part of the outer one.</summary>
    /// <param name="execution">Runs the execution. Nothing that it has changed may be used after an abort.</param>
    /// <param name="choices">Its choices; null if it makes none.</param>
    /// <param name="seed">Its seed; null if no seed determines it.</param>
    /// <param name="scheduler">Its scheduler; null if it has none, or if a nested call names it.</param>
    /// <exception cref="RunawayException">The execution exceeded a limit, and was aborted.</exception>
    public static void Guard(
        Action execution, ChoiceStream? choices = null, ulong? seed = null, Scheduler? scheduler = null)
    {
        var watchdog = Current.Value ?? (Scheduler.Threads is null ? OfProcess.Value : null);
        if (s_running is not null || watchdog is null || watchdog._limits.StepTime == TimeSpan.Zero)
        {
            s_running?.Scheduler = scheduler ?? s_running.Scheduler;
            execution();
            return;
        }

        var guarded = s_running = new GuardedExecution(choices, seed, watchdog._limits) { Scheduler = scheduler };
        watchdog._executions[guarded] = true;
        try
        {
            guarded.Run(execution);
        }
        finally
        {
            watchdog._executions.TryRemove(guarded, out _);
            s_running = null;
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

    /// <summary>Runs executions with their own limits, and abandons them if one can't be aborted.</summary>
    /// <param name="limits">The limits. Without any, the work runs on this thread. A nested call has no effect.</param>
    /// <param name="work">Runs the executions. Its exceptions are rethrown.</param>
    /// <returns>The failure of an execution that is still running; null when the work has ended.</returns>
    public static RunawayException? Run(ExecutionLimits limits, Action work)
    {
        if (Current.Value is not null)
        {
            work();
            return null;
        }

        var watchdog = new Watchdog(limits);
        ExceptionDispatchInfo? failure = null;
        if (limits.StepTime == TimeSpan.Zero || Debugger.IsAttached)
        {
            Work();
        }
        else
        {
            var thread = new Thread(Work) { IsBackground = true, Name = "simulation" };
            thread.Start();
            while (!thread.Join(PollTime))
            {
                if (watchdog.Poll() is { } abandoned)
                {
                    return abandoned;
                }
            }
        }

        failure?.Throw();
        return null;

        void Work()
        {
            Current.Value = watchdog;
            try
            {
                work();
            }
            catch (Exception thrown)
            {
                failure = ExceptionDispatchInfo.Capture(thrown);
            }
            finally
            {
                Current.Value = null;
            }
        }
    }

    /// <summary>No caller can abandon these executions. If one can't be aborted, the process ends.</summary>
    private static Watchdog StartForProcess()
    {
        var watchdog = new Watchdog(ExecutionLimits.Default);
        new Thread(() =>
        {
            RunawayException? stuck;
            while ((stuck = watchdog.Poll()) is null)
            {
                Thread.Sleep(PollTime);
            }

            Console.Error.Write(FailureSections.Abandoned(stuck));
            Environment.Exit(ExitCode);
        })
        {
            IsBackground = true,
            Name = "watchdog",
        }.UnsafeStart();
        return watchdog;
    }

    private RunawayException? Poll()
    {
        var waited = Volatile.Read(ref s_excused) == 0 ? PollTime : TimeSpan.Zero;
        return Debugger.IsAttached ? null : _executions.Keys.Select(execution => execution.Poll(waited))
            .FirstOrDefault(static stuck => stuck is not null);
    }
}
