using System.Net;
using System.Reflection;
using System.Runtime.InteropServices;
using System.Runtime.Loader;
using Vigil.Sim.Engine;
using Vigil.Sim.Testing;

namespace Vigil.Sim.RaceFinder;

/// <summary>Runs unmodified programs on the machines of one execution.</summary>
/// <remarks>
/// Each step belongs to a simulated process, and so do the work, threads, timers and sockets that it creates. Called
/// only by the thread that has the turn.
/// </remarks>
internal sealed class MachineHost : IProgramHost, IDisposable
{
    private readonly ThreadScheduler _scheduler;
    private readonly SocketCalls _sockets;
    private readonly KilledThreads _threads;
    private readonly Registrations _registrations = new();
    private readonly WorkingDirectories _directories = new();
    private readonly Dictionary<SimProcess, MachineState> _states = [];
    private readonly Dictionary<MachineState, Ambient> _suspended = [];
    private readonly Queue<SimProcess> _justKilled = [];
    private Ambient _ofTest;
    private ProgramExceptions? _exceptions;

    /// <summary>The result of <see cref="ReadOwner"/>. Async methods resume too often for a closure.</summary>
    private SimProcess? _readOwner;

    /// <param name="scheduler">Passes the turn between threads.</param>
    /// <param name="sockets">The sockets of the execution.</param>
    /// <param name="initializers">The running class constructors, in which no thread must be killed.</param>
    /// <param name="plan">What the execution explores.</param>
    public MachineHost(
        ThreadScheduler scheduler, SocketCalls sockets, TypeInitializers initializers, ExecutionPlan plan)
    {
        (_scheduler, _sockets, Initializers) = (scheduler, sockets, initializers);
        _threads = new KilledThreads(scheduler);
        Files = new FileCalls(scheduler, this);
        Triggers = new FaultTriggers(scheduler, this, plan);
        Start = plan.Start;

        // A proxy of the real machine can't be reached.
        HttpClient.DefaultProxy = new WebProxy();
    }

    /// <summary>The world of the execution.</summary>
    public SimWorld World
    {
        get => field ?? throw new InvalidOperationException("The test has not started.");
        private set;
    }

    /// <summary>The process to which the current execution context belongs.</summary>
    public AsyncLocal<SimProcess?> Owner { get; } = new();

    /// <summary>The running class constructors.</summary>
    public TypeInitializers Initializers { get; }

    /// <summary>Answers the calls of files.</summary>
    public FileCalls Files { get; }

    /// <summary>Begins faults before the calls of programs.</summary>
    public FaultTriggers Triggers { get; }

    /// <inheritdoc cref="ExecutionPlan.Start"/>
    public DateTimeOffset? Start { get; }

    /// <summary>The process of the machine whose code runs; null for the test and the network.</summary>
    public MachineState? Current { get; private set; }

    /// <summary>The processes so far, with the tasks of their functions.</summary>
    public IEnumerable<(SimProcess Process, Task? Main)> Programs =>
        _states.Select(static state => (state.Key, state.Value.Main));

    /// <summary>Whether the current step has resumed the user's code, or has accessed memory there.</summary>
    public bool HasRunOwnCode { get; set; }

    /// <summary>Called in the first step.</summary>
    public void Attach(SimWorld world)
    {
        (World, world.Host, _sockets.Network.Links) = (world, this, world.Network);
        _exceptions = new ProgramExceptions(world);
    }

    /// <summary>Called when controlled code throws an exception, or throws it again.</summary>
    public void Thrown(Exception failure)
    {
        if (!_scheduler.IsOver && _scheduler.Scheduler.Current is { Process: var process })
        {
            ControlledThread.RunInside(() => _exceptions?.Thrown(process, failure));
        }
    }

    /// <summary>Called before the code of a process runs: swaps in its process-wide state.</summary>
    public void Enter(SimProcess? process)
    {
        var next = process is null ? null : _states.GetValueOrDefault(process);
        if (process is null || MayUseFiles(process))
        {
            _directories.Enter(next);
        }

        if (next == Current)
        {
            return;
        }

        var its = next is null ? _ofTest : _suspended[next];
        var before = new Ambient(ThreadPoolInternals.Exchange(its.Pool), Environment.ExitCode);
        Environment.ExitCode = its.ExitCode;
        if (Current is null)
        {
            _ofTest = before;
        }
        else
        {
            _suspended[Current] = before;
        }

        SocketInternals.ForgetLookups();
        Current = next;
        StaticFields.Enter(next?.Statics ?? StaticOwner.Test);
    }

    /// <summary>Called at the end of each step, on its thread.</summary>
    public void AfterStep(ControlledThread me)
    {
        if (HasRunOwnCode)
        {
            HasRunOwnCode = false;
            _scheduler.Scheduler.Current?.Process.OnWork?.Invoke();
        }

        while (_justKilled.TryDequeue(out var process))
        {
            _threads.Add(me, process);
        }

        _threads.ReleaseFor(me, me);
    }

    /// <summary>
    /// The process of an async method that is about to resume in another one, since it has awaited something that the
    /// test shares between them; otherwise null.
    /// </summary>
    public SimProcess? OtherOwnerOf(Task method)
    {
        if (ThreadPoolInternals.StateOf(method) is not ExecutionContext context)
        {
            return null;
        }

        ExecutionContext.Run(context, static host => (host as MachineHost)?.ReadOwner(), this);
        return _readOwner == _scheduler.Scheduler.Current?.Process ? null : _readOwner;
    }

    /// <summary>Gives the calling process a timer that static state has carried over from another process.</summary>
    /// <remarks>
    /// A timer stays in the queue of its creator. In the queue of a dead process, it would never fire. In the queue of
    /// an earlier execution, it would make that execution's timers fire again.
    /// </remarks>
    public void BeforeTimerChange(object timer)
    {
        var queue = TimerInternals.QueueOf(timer);
        if (queue != ThreadPoolInternals.CurrentTimerQueue)
        {
            ControlledThread.RunInside(() => TakeOverIfUnowned(timer, queue));
        }
    }

    /// <inheritdoc cref="SimMachine.TryCrash"/>
    public bool TryCrash(Exception failure)
    {
        var hasCrashed = false;
        ControlledThread.RunInside(() => hasCrashed = Current?.Machine.TryCrash(failure) == true);
        return hasCrashed;
    }

    /// <summary>Called when a generic host stops because a <c>BackgroundService</c> has thrown.</summary>
    /// <remarks>The program then exits with 0, so only <see cref="RestartPolicy.Always"/> starts it again.</remarks>
    public void HostStops(Exception failure)
    {
        if (Current is { Machine: { IsStopping: false } machine } && !_scheduler.IsOver)
        {
            if (machine.Options.Restart == RestartPolicy.Always)
            {
                World.Log(machine.Name, $"stops, because a BackgroundService throws {failure.GetType().Name}");
            }
            else
            {
                World.Threw(machine.Name, "BackgroundService", failure);
            }
        }
    }

    /// <summary>Whether a thread may be made to wait where its code does not ask for that.</summary>
    public bool MayWait(ControlledThread me) => !_scheduler.IsOver && !Initializers.IsRunning(me);

    /// <inheritdoc/>
    public Task<SimMachine> BeforeCallAsync(Func<SimMachine, bool> counts) => Triggers.BeforeCallAsync(counts);

    /// <inheritdoc/>
    public Task<ProgramCall>? BeginDisturbance(int number, DisturbanceOptions options, Func<SimMachine, bool> counts)
    {
        var splitsAnywhere = options.Patterns.HasFlag(FaultPatterns.Splits);
        if (splitsAnywhere || _sockets.Network.Splits is null)
        {
            _sockets.Network.Splits = new TcpSplits(World, splitsAnywhere);
        }

        return Triggers.BeginDisturbance(number, options, counts);
    }

    /// <inheritdoc/>
    public Task RunAsync(SimMachine machine, Func<Task> main)
    {
        var process = machine.Process;
        ControlledThread.RunInside(() =>
        {
            var state = _states[process] = new MachineState(machine, Files.DiskOf(machine));
            if (machine.Restarts == 0)
            {
                state.Disk.NoteProvidedFiles();
            }

            _suspended[state] = new Ambient(default, ExitCode: 0);
            foreach (var one in World.Machines)
            {
                _sockets.Network.AddressOf(one.Name);
            }
        });
        return Task.Run(() => _states[process].Main = main());
    }

    /// <inheritdoc/>
    public int ExitCodeOf(SimMachine machine)
    {
        var state = _states[machine.Process];
        return state.Main is Task<int> main ? main.Result
            : state == Current ? Environment.ExitCode
            : _suspended[state].ExitCode;
    }

    /// <inheritdoc/>
    public Task<int> RunMainAsync(Assembly program, string[] arguments, bool hasOwnStatics) => Task.Run(() =>
    {
        if (hasOwnStatics && AssemblyLoadContext.GetLoadContext(program) is TestLoadContext tests)
        {
            program = tests.LoadAgain(program);
        }

        var main = program.EntryPoint
            ?? throw new ArgumentException(
                $"{program.GetName().Name} is a library: it has no Main method. Specify an executable assembly.",
                nameof(program));
        Current?.EntryAssembly = program;
        using var scope = AssemblyLoadContext.EnterContextualReflection(program);
        object[] given = main.GetParameters().Length == 0 ? [] : [arguments.Clone()];
        var returned = main.Invoke(null, BindingFlags.DoNotWrapExceptions, null, given, null);
        while (Current?.FindForegroundThread() is { } thread)
        {
            thread.Join();
        }

        return returned as int? ?? Environment.ExitCode;
    });

    /// <inheritdoc/>
    public bool Holds(Func<bool> invariant)
    {
        Enter(process: null);
        return InvariantCheck.Run(() => _scheduler.Scheduler.EvaluateIn(World.Test, invariant));
    }

    /// <inheritdoc/>
    public string? NameOf(IPAddress address) => _sockets.Network.HostOf(address);

    /// <inheritdoc/>
    public string FolderOf(SimMachine machine) => Files.DiskOf(machine).Folder;

    /// <inheritdoc/>
    public string PathOf(SimMachine machine, string path) =>
        Files.DiskOf(machine).Mounts.Locate(Path.GetFullPath(path, FolderOf(machine)));

    /// <inheritdoc/>
    public bool HandlesSigterm(SimMachine machine) =>
        _states.GetValueOrDefault(machine.Process)?.Signals.Exists(one => one.Signal == PosixSignal.SIGTERM) == true;

    /// <inheritdoc/>
    public Task<bool> HandleSigtermAsync() => Task.Run(() => Current?.Raise(PosixSignal.SIGTERM) == true);

    /// <inheritdoc/>
    public void Killed(SimMachine machine, bool isSilent) => ControlledThread.RunInside(() =>
    {
        _justKilled.Enqueue(machine.Process);
        _sockets.Killed(machine.Process, isSilent);
        _states.GetValueOrDefault(machine.Process)?.Resources.Release(Files.DiskOf(machine));
        SystemFiles.UnlockAllIn(FolderOf(machine));
    });

    /// <inheritdoc/>
    public void CrashDisk(SimMachine machine) => ControlledThread.RunInside(() =>
    {
        var disk = Files.DiskOf(machine);
        disk.Crash(_scheduler.Scheduler.Choices, loss => World.Log(machine.Name, Mounts.RestorePaths(loss)));
        if (disk.NativeFile is { } file && !machine.Options.TrustsNativeWrites)
        {
            World.Tally.Expected.Add(
                $"a power cut of {machine.Name} can't affect {Mounts.RestorePaths(file)}, which is mapped or written "
                    + "by native code; inject no power cuts, or accept that with MachineOptions.TrustsNativeWrites",
                0);
        }
    });

    /// <inheritdoc/>
    public void HaltIfKilled()
    {
        if (ControlledThread.Current is { } me && _scheduler.Scheduler.Current is not { Process.IsAlive: true })
        {
            ControlledThread.RunInside(() => _scheduler.Wait(me, "nothing", Timeout.Infinite));
        }
    }

    /// <summary>After the execution, releases what the system would at the end of each process.</summary>
    public void Dispose()
    {
        Enter(process: null);
        StaticFields.ForgetMachines();
        _sockets.CloseAll();
        foreach (var state in _states.Values)
        {
            state.Resources.Release(state.Disk);
        }

        _registrations.Restore();
        _scheduler.Pool.Forget();
        foreach (var signal in _states.Values.SelectMany(static state => state.Signals))
        {
            signal.Registration.Dispose();
        }

        TemporaryFiles.Delete(TemporaryFiles.Disks);
    }

    private void ReadOwner() => _readOwner = Owner.Value;

    /// <summary>The network, the members of a simulated etcd and their ports have no real files.</summary>
    private bool MayUseFiles(SimProcess process) => _sockets.Network.Links is not { } links
        || (process.Clock != links.Clock && !links.Forwarders.Contains(process.Name));

    private void TakeOverIfUnowned(object timer, object? queue)
    {
        var liveProcesses = _states.Where(static state => state.Key.IsAlive).Select(state => _suspended[state.Value]);
        var hasOwner = liveProcesses.Append(_ofTest).Any(process => process.Pool.Timers == queue);
        if (!hasOwner || TimerInternals.IsOfResetTokenSource(timer))
        {
            TimerInternals.MoveToCurrentQueue(timer);
        }
    }

    /// <summary>The process-wide state that is swapped when another process runs.</summary>
    private readonly record struct Ambient((object? Timers, object? Waits) Pool, int ExitCode);
}
