using System.Runtime.CompilerServices;
using Vigil.Sim.Engine;
using Vigil.Sim.Engine.Network;

namespace Vigil.Sim.Testing;

/// <summary>
/// Represents the simulated environment of one execution of a test: the machines, their network, faults and invariants.
/// </summary>
/// <remarks>
/// Each execution gets a new world. The test must also create all its other state in each execution, because no state
/// may carry over to the next execution. This class is not thread-safe. It does not need to be, because only one step
/// runs at a time.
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
    private int _waits;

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

    /// <summary>Gets the test's own clock, which runs in virtual time.</summary>
    public TimeProvider Clock => _test.Clock;

    /// <summary>Gets the machines that have been started so far, in the order in which they were started.</summary>
    public IReadOnlyList<SimMachine> Machines => _machines;

    internal SimNetwork Network { get; }

    /// <summary>Applies faults, and writes them to the trace.</summary>
    internal SimFaults Faults { get; }

    /// <summary>The task of each call of <see cref="Disturb"/> so far.</summary>
    internal List<Task> Disturbances { get; } = [];

    internal MarkCounts Marks { get; } = new();

    internal FaultTally Tally { get; } = new();

    /// <summary>Finds the loops that retry without a pause.</summary>
    internal RetryLoops Retries => field ??= new RetryLoops(_scheduler);

    internal SimProcess Test => _test;

    internal Scheduler Scheduler => _scheduler;

    /// <summary>Runs unmodified programs; null in the fast mode. Set before the first machine starts.</summary>
    internal IProgramHost? Host { get; set; }

    /// <summary>Tells the user how to run code that doesn't work in the fast mode.</summary>
    internal string OtherMode { get; set; } = Exit.OtherMode;

    /// <inheritdoc cref="Shrinker{T}.HasStableSites"/>
    internal bool HasStableSites { get; set; }

    /// <summary>Says where the search aims a fault; null if the choices decide, as in a replay.</summary>
    internal FaultAim? Aim { get; init; }

    /// <summary>Aims the fault of this execution; null if the test aims no faults.</summary>
    internal FaultAiming? Aiming { get; private set; }

    /// <inheritdoc cref="TestBounds.LongerWait"/>
    internal (int Number, TimeSpan Extra) LongerWait { get; init; }

    /// <summary>The number of the wait for recovery that has ended last; 0 for none, or after further faults.</summary>
    internal int LastWait { get; set; }

    /// <summary>Records the trace; null in an execution without a trace.</summary>
    internal TraceRecorder? Trace => _trace;

    /// <summary>The host, for something that the fast mode does not have.</summary>
    internal IProgramHost HostFor(string what) =>
        Host ?? throw new InvalidOperationException($"{what} is not available in the fast mode. {OtherMode}");

    /// <summary>
    /// Starts a machine that runs an asynchronous program, such as a client or a service with a loop.
    /// </summary>
    /// <param name="name">The unique host name that other machines connect to.</param>
    /// <param name="main">The machine's program. It runs again from the beginning after each restart.</param>
    /// <exception cref="ArgumentException">A machine with that name already exists.</exception>
    public SimMachine Start(string name, Func<MachineProcess, Task> main) => Start(name, drift: 0, main);

    /// <summary>Starts a machine with options, such as a restart policy, mounted paths or a disk model.</summary>
    /// <param name="name">The unique host name that other machines connect to.</param>
    /// <param name="main">The machine's program. It runs again from the beginning after each restart.</param>
    /// <param name="options">The machine's configuration.</param>
    /// <exception cref="ArgumentException">A machine with that name already exists, or a mount is invalid.</exception>
    public SimMachine Start(string name, Func<MachineProcess, Task> main, MachineOptions options)
    {
        ArgumentNullException.ThrowIfNull(options);
        ArgumentOutOfRangeException.ThrowIfLessThan(options.RestartDelay, TimeSpan.Zero, nameof(options));
        var machine = Start(name, drift: 0, main, options);
        if (options.Mounts.Count + options.SharedPaths.Count > 0)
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

    /// <summary>
    /// Starts a machine with a synchronous setup function, such as a server that only responds to calls.
    /// </summary>
    /// <remarks>
    /// Other steps can run before the setup, and calls to the machine fail until then. To wait for the setup, await
    /// <see cref="SimMachine.Completion"/>.
    /// </remarks>
    /// <param name="name">The unique host name that other machines connect to.</param>
    /// <param name="main">The function that sets up the machine. It runs again after each restart.</param>
    /// <exception cref="ArgumentException">A machine with that name already exists.</exception>
    public SimMachine Start(string name, Action<MachineProcess> main) => Start(name, AsAsync(main));

    /// <summary>Returns a task that completes after a delay in virtual time.</summary>
    public Task Delay(TimeSpan time) => Task.Delay(time, _test.Clock, CancellationToken.None);

    /// <summary>
    /// Lets the search choose a parameter of the test, such as the number of clients or the next operation.
    /// </summary>
    /// <param name="site">A label for the choice, in the form <c>area.what</c>.</param>
    /// <param name="bound">The number of possible values, at least 1.</param>
    /// <returns>
    /// A number in [0, <paramref name="bound"/>). Shrinking moves the number toward 0, so make 0 the simplest case.
    /// </returns>
    public int Choose(string site, int bound) => _scheduler.Choices.Next(ChoiceKind.Workload, site, bound);

    /// <summary>Fails the execution if a condition is false.</summary>
    /// <param name="condition">The condition that must be true.</param>
    /// <param name="message">The failure message, which describes what went wrong if the condition is false.</param>
    /// <param name="expression">
    /// The source text of the condition, which identifies this check during shrinking. The compiler supplies this
    /// value.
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
    /// Registers an invariant that is checked after every later step. The execution fails as soon as the invariant is
    /// violated.
    /// </summary>
    /// <remarks>
    /// The function sees the test's virtual clock, and must not wait. If it needs a lock that a stopped thread holds,
    /// it is evaluated again after the next step.
    /// </remarks>
    /// <param name="law">The failure message: a sentence that says what went wrong.</param>
    /// <param name="holds">A function that returns whether the invariant holds. It must not have side effects.</param>
    public void Always(string law, Func<bool> holds) => _laws.Add((law, holds));

    /// <summary>Fails the execution because a property is violated.</summary>
    /// <param name="law">
    /// The name of the property. The failure message starts with this name, and a shrunk failure violates the same
    /// property.
    /// </param>
    /// <param name="message">A description of the violation.</param>
    public void Fail(string law, string message) => Break(new Broken(law, $"{law}: {message}"));

    /// <summary>
    /// Records that the execution reached a coverage point, which is a situation that the test is meant to cover.
    /// </summary>
    /// <remarks>
    /// Use <see cref="SimulationResult.Reached"/> to verify that the test did not pass only because the situation never
    /// occurred.
    /// </remarks>
    /// <param name="mark">The name of the coverage point.</param>
    public void Reach(string mark) => Marks.Add(mark, 1);

    /// <summary>Adds a line to the trace.</summary>
    /// <remarks>The text is part of the execution's hash, so it must be deterministic.</remarks>
    public void Note(string text) => Note(TestExecution.Name, text);

    /// <summary>
    /// Resets all connections between two machines, at both ends at once. Messages in flight are lost.
    /// </summary>
    public void Reset(string one, string other)
    {
        Mention(one, other);
        Log(one, $"FAULT the connections to {other} break");
        Faults.Reset(Route.Between(one, other));
    }

    /// <summary>Blocks all messages from one machine to another until <see cref="Unblock"/> is called.</summary>
    /// <remarks>
    /// The opposite direction is not affected. If the block lasts until keep-alive pings fail, gRPC calls end with the
    /// status <c>Internal</c>, as they do in .NET.
    /// </remarks>
    public void Block(string from, string to)
    {
        Mention(from, to);
        Network.SetBlocked(from, to, isBlocked: true);
        Faults.LogBlocked(new Route(from, to));
    }

    /// <summary>Removes a block that <see cref="Block"/> added.</summary>
    /// <remarks>
    /// Delayed messages then arrive, unless their connection has timed out. A partition that <see cref="Disturb"/>
    /// injected is independent of this method, and lasts until its own end.
    /// </remarks>
    public void Unblock(string from, string to)
    {
        Mention(from, to);
        Network.SetBlocked(from, to, isBlocked: false);
        Faults.LogUnblocked(new Route(from, to));
    }

    /// <summary>Adds latency to each message from one machine to another. Zero removes the added latency.</summary>
    public void Slow(string from, string to, TimeSpan extra)
    {
        Mention(from, to);
        Faults.SetLatency([new Route(from, to)], extra);
    }

    /// <summary>Starts injecting faults. The search chooses their kind, time, target and duration.</summary>
    /// <param name="options">The faults to inject, or <see langword="null"/> for the defaults.</param>
    /// <returns>A task that completes when the last fault has ended.</returns>
    public Task Disturb(DisturbanceOptions? options = null)
    {
        LastWait = 0;
        var disturbance = new WorldFaults(this, options ?? new DisturbanceOptions(), Disturbances.Count + 1);
        Disturbances.Add(_test.Spawn("disturbance", disturbance.RunAsync));
        return Disturbances[^1];
    }

    /// <summary>Begins to aim faults at calls.</summary>
    /// <param name="faults">The names of the faults. The list must be the same in each execution.</param>
    internal FaultAiming BeginAiming(IReadOnlyList<string> faults) =>
        Aiming = new FaultAiming(_scheduler.Choices, Aim, faults);

    /// <summary>Waits for programs to recover. After a failure, the search repeats the wait with more time.</summary>
    /// <param name="time">The usual time.</param>
    /// <param name="finish">Runs after that time, as the last part of the wait.</param>
    internal async Task AwaitRecoveryAsync(TimeSpan time, Func<Task> finish)
    {
        var number = ++_waits;
        LastWait = 0;
        await Delay(time);
        if (LongerWait.Number == number)
        {
            await Delay(LongerWait.Extra);
        }

        await finish();
        LastWait = number;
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
            try
            {
                if (!(Host?.Holds(holds) ?? holds()))
                {
                    Break(new Broken(law, law));
                }
            }
            catch (Exception failure) when (failure is not (ReplayDivergedException or UncontrolledException))
            {
                Threw(TestExecution.Name, $"the invariant \"{law}\"", failure);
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
