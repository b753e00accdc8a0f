using System.Collections.Concurrent;
using System.Diagnostics;
using System.Runtime.ExceptionServices;
using Vigil.Sim.Engine.Scheduling;

namespace Vigil.Sim.Testing.Hosting;

/// <summary>Runs executions on a separate thread, and detects a step that does not end.</summary>
internal sealed class Watchdog
{
    /// <summary>
    /// The number of checks within the time limit. A step hangs when this many checks in a row see no progress, so a
    /// suspended machine or process is not mistaken for a hang.
    /// </summary>
    private const int Polls = 20;

    private static readonly TimeSpan WaitPollTime = TimeSpan.FromMilliseconds(10);

    /// <summary>Flows to the threads of all workers.</summary>
    private static readonly AsyncLocal<Watchdog?> Current = new();

    private static int s_excused;

    [ThreadStatic]
    private static object? s_subject;

    /// <summary>The latest execution of each thread.</summary>
    private readonly ConcurrentDictionary<int, Watched> _watched = new();

    /// <summary>The clock for limits of real time.</summary>
    public static TimeProvider RealClock => TimeProvider.System;

    /// <summary>Watches an execution that begins on this thread, if its search has a watchdog.</summary>
    /// <param name="scheduler">The scheduler of the execution.</param>
    /// <param name="seed">Its seed; null if no seed determines it.</param>
    public static void Watch(Scheduler scheduler, ulong? seed) =>
        Watch(scheduler, seed, () => scheduler.Current is null ? null : scheduler.Steps);

    /// <summary>Watches an execution that runs its steps itself.</summary>
    /// <param name="scheduler">The scheduler that holds the choices of the execution.</param>
    /// <param name="seed">Its seed; null if no seed determines it.</param>
    /// <param name="runningStep">Returns the number of the running step; null if no step is running.</param>
    public static void Watch(Scheduler scheduler, ulong? seed, Func<int?> runningStep)
    {
        var watched = new Watched(scheduler, seed, runningStep, s_subject);
        Current.Value?._watched[Environment.CurrentManagedThreadId] = watched;
        s_subject = null;
    }

    /// <summary>Sets the <see cref="HungStep.Subject"/> of the next execution on this thread.</summary>
    public static void Announce(object subject) => s_subject = subject;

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

    /// <summary>Runs work until it ends, or until a step exceeds the limit.</summary>
    /// <param name="limit">The maximum real time of a step; zero to run on this thread without a watchdog.</param>
    /// <param name="work">Runs the executions. Its exceptions are rethrown.</param>
    /// <returns>The step that does not end; null when the work has ended.</returns>
    public static HungStep? Run(TimeSpan limit, Action work)
    {
        if (limit == TimeSpan.Zero || Debugger.IsAttached || Current.Value is not null)
        {
            work();
            return null;
        }

        var watchdog = new Watchdog();
        ExceptionDispatchInfo? failure = null;
        var thread = new Thread(() =>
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
        })
        {
            IsBackground = true,
            Name = "simulation",
        };
        thread.Start();
        while (!thread.Join(limit / Polls))
        {
            if (watchdog._watched.Values.FirstOrDefault(static one => one.Observe() >= Polls) is { } hung)
            {
                return hung.ToStep(limit);
            }
        }

        failure?.Throw();
        return null;
    }

    private sealed class Watched(Scheduler scheduler, ulong? seed, Func<int?> runningStep, object? subject)
    {
        private int? _step;
        private int _unchanged;

        public HungStep ToStep(TimeSpan limit) => new(scheduler, seed, limit) { Subject = subject };

        /// <summary>Returns the number of successive checks that found the same step running.</summary>
        public int Observe()
        {
            var step = runningStep();
            var isSame = step is not null && step == _step && Volatile.Read(ref s_excused) == 0;
            _unchanged = isSame ? _unchanged + 1 : 0;
            _step = step;
            return _unchanged;
        }
    }
}
