using System.Reflection;
using System.Runtime.ExceptionServices;
using Vigil.Sim.Engine;
using Vigil.Sim.Testing;

namespace Vigil.Sim.RaceFinder;

/// <summary>
/// Runs every execution of this process on threads that the scheduler controls. The process must run in the
/// controlled framework.
/// </summary>
internal sealed class ControlledThreads : IThreads
{
    private static readonly SortedSet<string> Others = new(StringComparer.Ordinal);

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

    /// <summary>Records something that the scheduler does not control.</summary>
    public static void Note(string what)
    {
        lock (Others)
        {
            Others.Add(what);
        }
    }

    /// <summary>What is explored in an execution. Set between executions.</summary>
    public static ExecutionPlan Plan { get; set; } = new();

    /// <summary>The method of the test.</summary>
    public static MethodInfo? TestMethod { get; set; }

    /// <summary>The arguments from an <see cref="ArgumentSourceAttribute"/>; null if the test has none.</summary>
    public static object?[]? Arguments { get; set; }

    /// <summary>The task of the test in the current execution, with its set-up; null until there is one.</summary>
    public static Task? Test { get; set; }

    /// <summary>The task that its method has returned; null for none.</summary>
    public static Task? TestBody { get; set; }

    /// <summary>How often the last execution used what threads may share.</summary>
    public static long Uses { get; private set; }

    /// <summary>The faults of the current execution; null before the first.</summary>
    public static FaultInjector? Faults { get; private set; }

    /// <summary>Controls the current or last execution for a generated scenario; null before the first.</summary>
    public static ScenarioControl? Scenario { get; private set; }

    /// <summary>The generated scenario during which the last traced execution ended; empty for none.</summary>
    public static string TracedScenario { get; private set; } = "";

    /// <summary>The machines of the current execution; null if its plan has none.</summary>
    public static MachineHost? Machines { get; private set; }

    /// <summary>Called when a test asks for its world although the plan has no machines. Must not return.</summary>
    public static Action? OnNeedsMachines { get; set; }

    /// <summary>The world of the current execution, for a test that starts machines.</summary>
    public static SimWorld TakeWorld()
    {
        if (OperatingSystem.IsWindows())
        {
            throw RejectOnWindows("simulated machines");
        }

        if (Machines is null)
        {
            ControlledThread.RunInside(static () => OnNeedsMachines?.Invoke());
        }

        return Machines?.World ?? throw new InvalidOperationException("This process has no simulated machines.");
    }

    /// <summary>The arguments of the test in the current execution, if it starts machines.</summary>
    public static object?[] TakeArguments() => Arguments ?? [TakeWorld()];

    /// <summary>Ends the execution because the test needs Linux. Returns the exception to throw.</summary>
    /// <param name="feature">The feature that the test uses.</param>
    public static Exception RejectOnWindows(string feature)
    {
        var message = $"The test uses {feature}, which the race finder doesn't support on Windows. "
            + "Run this test in WSL or in a Linux container.";
        return Scenario?.Reject(message) ?? new UncontrolledException(message);
    }

    /// <summary>Called before each execution; null for no callback.</summary>
    public static Action? OnExecution { get; set; }

    /// <summary>Gives the caller the real thread pool between two executions with machines.</summary>
    public static void RemoveHooks() => Controller.Current = new IdleHooks();

    /// <summary>Takes control of all later executions of this process. Can't be undone.</summary>
    /// <exception cref="InvalidOperationException">The process does not run in the controlled framework.</exception>
    public static void Install()
    {
        if (!IsPossible)
        {
            throw new InvalidOperationException("This process does not run on the instrumented runtime.");
        }

        if (Scheduler.Threads is null)
        {
            Controller.Current = new IdleHooks();
            ThreadPoolInternals.KeepPoolAsItIs();
            var threads = new ControlledThreads();
            ExceptionHandling.SetUnhandledExceptionHandler(threads.Handle);
            AppDomain.CurrentDomain.FirstChanceException += static (_, thrown) =>
                (ControlledThread.Current is { IsInside: false } ? Machines : null)?.Thrown(thrown.Exception);
            Scheduler.Threads = threads;
        }
    }

    /// <inheritdoc/>
    public IReadOnlyList<string> Waiting { get; private set; } = [];

    /// <inheritdoc/>
    public Action<string, string>? OnTrace { get; set; }

    /// <inheritdoc/>
    public void Spawning(SimProcess process) => Machines?.Owner.Value = process;

    /// <inheritdoc/>
    public bool Run(Scheduler scheduler, Task end, int maxSteps)
    {
        if (_threads is { } running)
        {
            throw running.Refuse("runs a simulation of its own");
        }

        OnExecution?.Invoke();
        (Test, TestBody, Arguments) = (null, null, null);
        Finalizers.SuppressAll();
        ThreadPoolInternals.Reset();
        TestOutput.Begin(isKept: OnTrace is not null);
        var plan = Plan;
        var trace = OnTrace;
        var faults = new FaultInjector(
            scheduler, plan, trace is null ? null : (who, what) => trace(who, TraceLine.Fault + what));
        Faults = faults;
        var stop = plan.BreaksAfter is { } choices ? new DebuggerStop(scheduler, choices) : null;
        var maxPause = plan.HasMachines ? TimeSpan.FromMilliseconds(SwitchPoints.MaxPaused) : LongPauses.MaxTime;
        var sharing = trace is null && plan.Sites is { } sites ? new SharingDetector(scheduler, sites, maxPause) : null;
        var observer = stop ?? sharing ?? (IStepObserver?)(trace is null ? null
            : plan.HasMachines ? new MachineNarrator(scheduler, trace)
            : new Narrator(scheduler, trace));
        var threads = new ThreadScheduler(scheduler, plan, faults, observer, end, maxSteps);
        var chance = new Chance(scheduler.Choices, plan.HasUniqueGuids);
        _threads = threads;
        Scenario = new ScenarioControl(threads, chance, plan);
        var switches = new SwitchPoints(threads, chance, plan, stop);
        var sockets = new Lazy<SocketCalls>(() => new SocketCalls(threads, faults), isThreadSafe: false);
        Machines = threads.Machines =
            plan.HasMachines ? new MachineHost(threads, sockets.Value, switches.TypeInitializers, plan) : null;
        Controller.Current = new Hooks(threads, chance, faults, switches, sockets, plan);
        try
        {
            return threads.Run();
        }
        finally
        {
            Machines?.Dispose();

            // The hooks go on dropping what the remains of machines queue, which must never run on the real pool.
            Controller.Current = Machines is null ? new IdleHooks() : Controller.Current;
            _threads = null;
            (Waiting, Uses) = (threads.Waiting, switches.Uses);
            if (trace is not null)
            {
                TracedScenario = Scenario.Inputs.Last?.Describe() ?? "";
            }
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

        if (!threads.IsOver && Machines?.TryCrash(failure) != true)
        {
            threads.Fail(failure);
        }

        // The thread ends here, so it must pass its turn on.
        Controller.Current?.Ended();
        return true;
    }
}
