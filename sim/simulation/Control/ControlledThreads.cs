using System.Runtime.ExceptionServices;
using Vigil.Sim.Control.Instrumentation;
using Vigil.Sim.Engine.Scheduling;

namespace Vigil.Sim.Control;

/// <summary>
/// Runs every execution of this process on threads that the scheduler controls. The process must run in the
/// controlled framework.
/// </summary>
internal sealed class ControlledThreads : IThreads
{
    private static readonly SortedSet<string> Others = new(StringComparer.Ordinal);
    private static readonly SortedSet<string> Raced = new(StringComparer.Ordinal);

    private ThreadScheduler? _threads;

    private ControlledThreads()
    {
    }

    /// <summary>Whether this process runs in the controlled framework.</summary>
    public static bool IsPossible => typeof(object).Assembly.GetType("System.Threading.Controller") is not null;

    /// <summary>
    /// What executions of this process did that the scheduler does not control, without duplicates. Thread-safe.
    /// </summary>
    public static IReadOnlyList<string> Uncontrolled
    {
        get
        {
            lock (Others)
            {
                return [.. Others];
            }
        }
    }

    /// <summary>The data races in executions of this process, without duplicates. Thread-safe.</summary>
    public static IReadOnlyList<string> Races
    {
        get
        {
            lock (Raced)
            {
                return [.. Raced];
            }
        }
    }

    /// <summary>Records a data race.</summary>
    public static void NoteRace(string race)
    {
        lock (Raced)
        {
            Raced.Add(race);
        }
    }

    /// <summary>Records something that the scheduler does not control.</summary>
    public static void Note(string what)
    {
        lock (Others)
        {
            Others.Add(what);
        }
    }

    /// <summary>Whether threads may switch before a free lock is entered. Set between executions.</summary>
    public static bool SwitchesAtLocks { get; set; }

    /// <summary>How much is recorded about what steps touch. Set between executions.</summary>
    public static FootprintDetail FootprintDetail { get; set; }

    /// <summary>The faults to inject. Set between executions.</summary>
    public static Faults Faults { get; set; }

    /// <summary>Takes control of all later executions of this process. Can't be undone.</summary>
    /// <exception cref="InvalidOperationException">The process does not run in the controlled framework.</exception>
    public static void Install()
    {
        if (!IsPossible)
        {
            throw new InvalidOperationException("Threads can be controlled in the controlled framework alone.");
        }

        if (Scheduler.Threads is null)
        {
            ThreadPoolInternals.KeepPoolAsItIs();
            var threads = new ControlledThreads();
            ExceptionHandling.SetUnhandledExceptionHandler(threads.Handle);
            Scheduler.Threads = threads;
        }
    }

    /// <inheritdoc/>
    public IReadOnlyList<string> Waiting { get; private set; } = [];

    /// <inheritdoc/>
    public Action<string, string>? OnFault { get; set; }

    /// <inheritdoc/>
    public string Describe(Step step) => step.State is not Wakeup wakeup ? "runs"
        : wakeup.What.Length == 0 ? "resumes"
        : $"resumes after {wakeup.What}";

    /// <inheritdoc/>
    public bool Run(Scheduler scheduler, Task end, int stepsMax)
    {
        ThreadPoolInternals.Reset();
        var faults = new FaultInjector(scheduler, Faults, OnFault);
        var footprints = new Footprints(scheduler, FootprintDetail);
        var threads = new ThreadScheduler(scheduler, footprints, faults, end, stepsMax);
        _threads = threads;
        Controller.Current = new Hooks(threads, new Chance(scheduler.Choices), faults, SwitchesAtLocks);
        try
        {
            return threads.Run();
        }
        finally
        {
            Controller.Current = null;
            _threads = null;
            Waiting = threads.Waiting;
        }
    }

    /// <summary>
    /// Called with an unhandled exception. On a thread of the code under test it would crash a real process; here it
    /// ends the execution.
    /// </summary>
    private bool Handle(Exception failure)
    {
        if (ControlledThread.Current is null || _threads is not { } threads)
        {
            return false;
        }

        if (!threads.IsOver)
        {
            threads.Fail(failure);
        }

        // The thread ends here, so it must pass its turn on.
        Controller.Current?.Ended(Thread.CurrentThread);
        return true;
    }
}
