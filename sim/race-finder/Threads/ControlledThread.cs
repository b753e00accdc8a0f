using Vigil.Sim.Engine;

namespace Vigil.Sim.RaceFinder;

/// <summary>A controlled thread: it runs only while it has the turn.</summary>
internal sealed class ControlledThread(string name)
{
    /// <summary>A thread that has caught the end of its execution this often is taken to do so for ever.</summary>
    private const int MaxEnds = 100;

    [ThreadStatic]
    private static ControlledThread? s_current;

    private readonly Turn _turn = new();
    private int _ends;
    private Action? _whileParked;

    /// <summary>The controlled thread for the current thread; null when the thread is not controlled.</summary>
    public static ControlledThread? Current
    {
        get => s_current;
        set => s_current = value;
    }

    /// <summary>A description of what it runs.</summary>
    public string Name => name;

    /// <summary>The name of the assembly whose code it was started with; empty for a thread of the pool.</summary>
    public string Owner { get; set; } = "";

    /// <summary>The .NET thread. Set before it has the turn.</summary>
    public Thread? Thread { get; set; }

    /// <summary>The thread of the pool; null for a thread that the code under test has started.</summary>
    public WorkerThread? Worker { get; init; }

    /// <summary>True while the controller's own code runs on it, whose locks are not controlled.</summary>
    public bool IsInside { get; set; } = true;

    /// <summary>The invariant that it is evaluating; null for none.</summary>
    public InvariantCheck? Check { get; set; }

    /// <summary>The process in whose code it has stopped; null while it runs or has no work.</summary>
    public SimProcess? StoppedIn { get; set; }

    /// <summary>True for a pool thread that has no work item.</summary>
    public bool IsIdle { get; set; }

    /// <summary>A description of what it waits for; null while it does not wait.</summary>
    public string? WaitsFor { get; set; }

    /// <summary>The object that ends its wait; null while it does not wait.</summary>
    public Wakeup? Wakeup { get; set; }

    /// <summary>True when it was interrupted and has not waited since.</summary>
    public bool IsInterrupted { get; set; }

    /// <summary>The number of pool work items that it has started; 0 for threads outside the pool.</summary>
    public int Items { get; set; }

    /// <summary>
    /// The locks that it has entered or tries to enter, if footprints are recorded, and whether it held each of them
    /// when its last step ended.
    /// </summary>
    public List<(object Monitor, bool IsHeld)> Locks { get; } = [];

    /// <summary>The number of calls on its stack that may touch anything.</summary>
    public int Unseen { get; set; }

    /// <summary>The number of calls on its stack that touch .NET's task state.</summary>
    public int InTasks { get; set; }

    /// <summary>The object from which it has last taken the address of a field or an element; null for none.</summary>
    public object? Addressed { get; set; }

    /// <summary>The collection that it last began to enumerate; null for none.</summary>
    public object? Enumerated { get; set; }

    /// <summary>The copy of a concurrent dictionary that its last access may have started; null for none.</summary>
    public DictionaryCopy? Copy { get; set; }

    /// <summary>The database command that it is running; empty if its text is not needed, and null for none.</summary>
    public string? Command { get; set; }

    /// <summary>The monitor that it waits for, or else the last <see cref="Lock"/> that it came to.</summary>
    public object? Entering { get; set; }

    /// <summary>Whether instrumented code has just said that it enters a lock.</summary>
    public bool IsAtLock { get; set; }

    /// <summary>Whether it has read a clock since the last round of a spin.</summary>
    public bool HasReadClock { get; set; }

    /// <summary>True once the thread has ended.</summary>
    public bool HasEnded { get; set; }

    /// <summary>Runs the simulator's own code on the current thread, so that its locks are not controlled.</summary>
    public static void RunInside(Action work)
    {
        var me = Current;
        var wasInside = me?.IsInside ?? true;
        me?.IsInside = true;
        try
        {
            work();
        }
        finally
        {
            me?.IsInside = wasInside;
        }
    }

    /// <summary>
    /// Called on it before the exception that should end it. A service's loop may catch everything, and rely on the end
    /// of its process: such a thread is left behind.
    /// </summary>
    public void StopIfEndless()
    {
        if (Interlocked.Increment(ref _ends) >= MaxEnds)
        {
            ControlledThreads.Note($"the thread {name}, which never ends and retains the memory of each execution");
            Park();
        }
    }

    /// <summary>Waits until it has ended or is left behind; false on a timeout.</summary>
    public bool WaitForEnd(TimeSpan timeout) =>
        Watchdog.WaitUntil(() => Thread?.Join(1) != false || Volatile.Read(ref _ends) >= MaxEnds, timeout);

    /// <summary>Gives it the turn. The caller must stop running steps.</summary>
    public void Wake() => _turn.Give();

    /// <summary>Runs something on this thread, which stays parked, such as the exit from a lock.</summary>
    /// <param name="caller">The thread that has the turn.</param>
    /// <param name="work">Must not wait.</param>
    public void RunParked(ControlledThread caller, Action work)
    {
        _whileParked = work + caller.Wake;
        Wake();
        caller.Park();
    }

    /// <summary>Whether it holds a lock, which only the thread itself can tell.</summary>
    /// <param name="caller">The thread that has the turn.</param>
    /// <param name="monitor">The lock.</param>
    public bool Holds(ControlledThread caller, object monitor)
    {
        var holds = false;
        if (StoppedIn is not null)
        {
            RunParked(caller, () => holds = Monitor.IsEntered(monitor));
        }

        return holds;
    }

    /// <summary>Blocks until it has the turn.</summary>
    public void Park()
    {
        for (_turn.Take(); _whileParked is { } work; _turn.Take())
        {
            _whileParked = null;
            work();
        }
    }
}
