using System.Runtime.CompilerServices;
using Vigil.Sim.Engine.Choices;
using Vigil.Sim.Engine.Network;
using Vigil.Sim.Engine.Scheduling;
using Vigil.Sim.Testing.Hosting;

namespace Vigil.Sim.Testing;

/// <summary>
/// The simulated environment of one execution of a test: machines, their network, faults and invariants.
/// </summary>
/// <remarks>
/// Each execution gets a new one, and the test must create everything else anew too: no state may carry over from one
/// execution to the next. Not thread-safe, and need not be: only one step runs at a time.
/// </remarks>
public sealed class SimWorld
{
    private readonly Scheduler _scheduler;
    private readonly SimProcess _test;
    private readonly int _observed;
    private readonly List<SimMachine> _machines = [];
    private readonly List<(string Law, Func<bool> Holds)> _laws = [];
    private readonly TraceRecorder? _trace;
    private readonly Action<Broken> _onBroken;
    private int _disturbances;

    internal SimWorld(
        Scheduler scheduler, string test, LinkOptions link, TraceRecorder? trace, Action<Broken> onBroken)
    {
        _scheduler = scheduler;
        _trace = trace;
        _onBroken = onBroken;
        trace?.Messages.Begin(scheduler);
        Network = new SimNetwork(scheduler, link) { Log = trace?.Messages };
        Faults = new SimFaults(Network, trace is null ? null : Log);
        _observed = scheduler.Causality.NewObject();
        _test = scheduler.NewProcess(test);
        _test.OnFailure = (task, failure) => Threw(TestExecution.Name, task, failure);
    }

    /// <summary>The test's own clock, in virtual time.</summary>
    public TimeProvider Clock => _test.Clock;

    /// <summary>The machines started so far, in that order.</summary>
    public IReadOnlyList<SimMachine> Machines => _machines;

    internal SimNetwork Network { get; }

    /// <summary>Applies faults, and writes them to the trace.</summary>
    internal SimFaults Faults { get; }

    internal MarkCounts Marks { get; } = new();

    internal FaultTally Tally { get; } = new();

    internal SimProcess Test => _test;

    internal Scheduler Scheduler => _scheduler;

    /// <summary>Runs unmodified programs; null in the fast mode. Set before the first machine starts.</summary>
    internal IProgramHost? Host { get; set; }

    /// <summary>Tells the user how to run code that doesn't work in the fast mode.</summary>
    internal string OtherMode { get; set; } = Exit.OtherMode;

    /// <inheritdoc cref="Engine.Schedules.Shrinker{T}.HasStableSites"/>
    internal bool HasStableSites { get; set; }

    /// <summary>Records the trace; null in an execution without a trace.</summary>
    internal TraceRecorder? Trace => _trace;

    /// <summary>The host, for something that the fast mode does not have.</summary>
    internal IProgramHost HostFor(string what) =>
        Host ?? throw new InvalidOperationException($"{what} is not available in the fast mode. {OtherMode}");

    /// <summary>
    /// Starts a machine that runs an asynchronous program, such as a client or a service with a loop.
    /// </summary>
    /// <param name="name">The name that other machines connect to. Must be unique.</param>
    /// <param name="main">
    /// The machine's program. It starts again from the beginning each time the machine is restarted.
    /// </param>
    /// <exception cref="ArgumentException">A machine of that name already exists.</exception>
    public SimMachine Start(string name, Func<MachineProcess, Task> main) => Start(name, drift: 0, main);

    /// <summary>Starts a machine with a restart policy, mounted paths or another disk model.</summary>
    /// <param name="name">The name that other machines connect to. Must be unique.</param>
    /// <param name="main">
    /// The machine's program. It starts again from the beginning each time the machine is restarted.
    /// </param>
    /// <param name="options">The machine's configuration.</param>
    /// <exception cref="ArgumentException">A machine of that name already exists, or a mount is invalid.</exception>
    public SimMachine Start(string name, Func<MachineProcess, Task> main, MachineOptions options)
    {
        ArgumentNullException.ThrowIfNull(options);
        ArgumentOutOfRangeException.ThrowIfLessThan(options.RestartDelay, TimeSpan.Zero, nameof(options));
        var machine = Start(name, drift: 0, main, options);
        if (options.Mounts.Count > 0)
        {
            // Creates the disk now, so that the test gets the exception for an invalid mount.
            HostFor(nameof(options.Mounts)).FolderOf(machine);
        }

        return machine;
    }

    /// <inheritdoc cref="Start(string, Func{MachineProcess, Task}, MachineOptions)"/>
    public SimMachine Start(string name, Action<MachineProcess> main, MachineOptions options) =>
        Start(name, AsAsync(main), options);

    /// <summary>Starts a machine whose clock runs fast by <paramref name="drift"/> parts in a thousand.</summary>
    internal SimMachine Start(string name, int drift, Func<MachineProcess, Task> main, MachineOptions? options = null)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        if (_machines.Any(machine => machine.Name == name))
        {
            throw new ArgumentException($"There is already a machine called {name}.", nameof(name));
        }

        var started = new SimMachine(this, _scheduler, name, drift, main, options ?? new MachineOptions());
        _machines.Add(started);
        Tally.Names.Add(name, 1);
        return started;
    }

    /// <summary>Starts a machine that only serves.</summary>
    /// <param name="name">The name that other machines connect to. Must be unique.</param>
    /// <param name="main">
    /// Sets the machine up. Other steps may run first, and calls are refused until then: await
    /// <see cref="SimMachine.Completion"/> to be sure that it is set up. It runs again each time the machine is
    /// restarted.
    /// </param>
    /// <exception cref="ArgumentException">A machine of that name already exists.</exception>
    public SimMachine Start(string name, Action<MachineProcess> main) => Start(name, AsAsync(main));

    /// <summary>Waits in virtual time.</summary>
    public Task Delay(TimeSpan time) => Task.Delay(time, _test.Clock, CancellationToken.None);

    /// <summary>Chooses a parameter of the test itself: how many clients, who does what, for how long.</summary>
    /// <param name="site">What is chosen, as <c>area.what</c>.</param>
    /// <param name="bound">The number of possible values; at least 1.</param>
    /// <returns>
    /// A number in [0, <paramref name="bound"/>). Shrinking moves it towards 0, which should be the simplest value.
    /// </returns>
    public int Choose(string site, int bound) => _scheduler.Choices.Next(ChoiceKind.Workload, site, bound);

    /// <summary>Fails the execution unless a condition holds now.</summary>
    /// <param name="condition">What must be true.</param>
    /// <param name="message">The failure message: what it means that the condition does not hold.</param>
    /// <param name="expression">
    /// Supplied by the compiler. Distinguishes this check from others while a failure is shrunk.
    /// </param>
    public void Check(
        bool condition, string message, [CallerArgumentExpression(nameof(condition))] string expression = "")
    {
        _scheduler.Touch(_observed, writes: false);
        if (!condition)
        {
            Break(new Broken(expression, message));
        }
    }

    /// <summary>
    /// Checks an invariant after each step from now on, and fails the execution as soon as it does not hold.
    /// </summary>
    /// <param name="law">The failure message: a sentence that says what went wrong.</param>
    /// <param name="holds">Returns whether the invariant holds. Must not change anything.</param>
    public void Always(string law, Func<bool> holds) => _laws.Add((law, holds));

    /// <summary>Fails the execution because a law is broken.</summary>
    /// <param name="law">
    /// The name of the law, with which the failure message begins. A shrunk failure breaks the same law.
    /// </param>
    /// <param name="message">What happened instead.</param>
    public void Fail(string law, string message) => Break(new Broken(law, $"{law}: {message}"));

    /// <summary>
    /// Counts a situation that the test is meant to reach. With <see cref="SimulationResult.Reached"/> a test can make
    /// sure that its laws did not hold merely because nothing happened.
    /// </summary>
    /// <param name="mark">The name of the situation.</param>
    public void Reach(string mark) => Marks.Add(mark, 1);

    /// <summary>Adds a line to the story. The text is part of the execution's hash.</summary>
    public void Note(string text) => Note(TestExecution.Name, text);

    /// <summary>
    /// Breaks every connection between two machines, at both ends at once. Messages in flight are lost.
    /// </summary>
    public void Reset(string one, string other)
    {
        Mention(one, other);
        Log(one, $"FAULT the connections to {other} break");
        Faults.Reset(Route.Between(one, other));
    }

    /// <summary>
    /// Blocks all messages from one machine to another until <see cref="Unblock"/>, as a broken route does. If that
    /// lasts until keep-alive pings fail, calls end with the status that .NET gives for it, <c>Internal</c>.
    /// </summary>
    public void Block(string from, string to)
    {
        Mention(from, to);
        Network.SetBlocked(from, to, isBlocked: true);
        Faults.LogBlocked(new Route(from, to));
    }

    /// <summary>
    /// Ends <see cref="Block"/>. Delayed messages arrive, unless their connection was given up in the meantime.
    /// </summary>
    /// <remarks>A partition from <see cref="Disturb"/> is independent, and lasts until its own end.</remarks>
    public void Unblock(string from, string to)
    {
        Mention(from, to);
        Network.SetBlocked(from, to, isBlocked: false);
        Faults.LogUnblocked(new Route(from, to));
    }

    /// <summary>Adds latency to each message from one machine to another; zero removes it.</summary>
    public void Slow(string from, string to, TimeSpan extra)
    {
        Mention(from, to);
        Faults.SetLatency([new Route(from, to)], extra);
    }

    /// <summary>Injects faults that the search chooses: which, when, where and for how long.</summary>
    /// <param name="options">Which faults to inject; null for the defaults, without restarts and clock jumps.</param>
    /// <returns>A task that completes when the last fault is over.</returns>
    public Task Disturb(DisturbanceOptions? options = null)
    {
        var disturbance = new WorldFaults(this, options ?? new DisturbanceOptions(), ++_disturbances);
        return _test.Spawn("disturbance", disturbance.RunAsync);
    }

    /// <summary>Notes the names that a fault uses, so that a name without a machine is reported.</summary>
    internal void Mention(params ReadOnlySpan<string> machines)
    {
        foreach (var name in machines)
        {
            Tally.Names.Add(name, name == _test.Name ? 1 : 0);
        }
    }

    internal int Fault(string site, int bound) => _scheduler.Choices.Next(ChoiceKind.Fault, site, bound);

    internal void Note(string who, string text)
    {
        _scheduler.Touch(_observed, writes: true);
        foreach (var c in text)
        {
            _scheduler.Choices.Note(c);
        }

        Log(who, text);
    }

    internal void Log(string who, string text) => _trace?.Add(who, text);

    /// <summary>The same with a text that is only made if the story is recorded.</summary>
    internal void Log(string who, Func<string> text) => _trace?.Add(who, text());

    /// <summary>Leaves messages out of the trace, such as heartbeats, by how their method's name begins.</summary>
    internal void OmitFromTrace(string methods) => _trace?.OmittedMethods = methods;

    internal void Threw(string machine, string task, Exception failure)
    {
        if (Host is not null && machine != TestExecution.Name)
        {
            Log(machine, $"throws {failure.GetType().Name}");
        }

        // A failure of the test itself needs no prefix.
        var what = $"{failure.GetType().Name}: {failure.Message}";
        Break(new Broken(
            $"{task}: {failure.GetType().Name}",
            machine == TestExecution.Name && task == TestExecution.Name ? what : $"{machine}, {task}: {what}")
        {
            Exception = failure,
        });
    }

    /// <summary>Checks all invariants.</summary>
    internal void CheckLaws()
    {
        foreach (var (law, holds) in _laws)
        {
            if (!holds())
            {
                Break(new Broken(law, law));
            }
        }
    }

    internal void Break(Broken broken) => _onBroken(broken);

    private static Func<MachineProcess, Task> AsAsync(Action<MachineProcess> main) => process =>
    {
        main(process);
        return Task.CompletedTask;
    };
}
