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

    /// <summary>Flows to the threads of all workers.</summary>
    private static readonly AsyncLocal<Watchdog?> Current = new();

    private static int s_excused;

    /// <summary>The latest execution of each thread.</summary>
    private readonly ConcurrentDictionary<int, Watched> _watched = new();

    /// <summary>The clock for limits of real time.</summary>
    public static TimeProvider RealClock => TimeProvider.System;

    /// <summary>Watches an execution that begins on this thread, if its search has a watchdog.</summary>
    /// <param name="scheduler">The scheduler of the execution.</param>
    /// <param name="seed">Its seed; null if no seed determines it.</param>
    public static void Watch(Scheduler scheduler, ulong? seed) =>
        Current.Value?._watched[Environment.CurrentManagedThreadId] = new Watched(scheduler, seed);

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

    private sealed class Watched(Scheduler scheduler, ulong? seed)
    {
        private int _steps = -1;
        private int _unchanged;

        public HungStep ToStep(TimeSpan limit) => new(scheduler, seed, limit);

        /// <summary>Returns the number of successive checks that found the same step running.</summary>
        public int Observe()
        {
            var steps = scheduler.Steps;
            var isSame = steps == _steps && scheduler.Current is not null && Volatile.Read(ref s_excused) == 0;
            _unchanged = isSame ? _unchanged + 1 : 0;
            _steps = steps;
            return _unchanged;
        }
    }
}
