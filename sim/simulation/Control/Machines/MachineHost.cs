using System.Net;
using System.Reflection;
using System.Runtime.InteropServices;
using System.Runtime.Loader;
using Vigil.Sim.Control.Sockets;
using Vigil.Sim.Control.Tests;
using Vigil.Sim.Engine.Scheduling;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Control.Machines;

/// <summary>Runs unmodified programs on the machines of one execution.</summary>
/// <remarks>
/// Each step belongs to a simulated process, and so do the work, threads, timers and sockets that it creates. Called
/// only by the thread that has the turn.
/// </remarks>
internal sealed class MachineHost : IProgramHost, IDisposable
{
    /// <summary>A fault comes before one of the next 2 to the power of this calls.</summary>
    private const int CallScales = 7;

    private readonly ThreadScheduler _scheduler;
    private readonly SocketCalls _sockets;
    private readonly TypeInitializers _initializers;
    private readonly KilledThreads _threads;
    private readonly Registrations _registrations = new();
    private readonly Dictionary<SimProcess, MachineState> _states = [];
    private readonly Dictionary<MachineState, Ambient> _suspended = [];
    private readonly Queue<SimProcess> _justKilled = [];
    private readonly List<(Func<SimMachine, bool> IsNow, TaskCompletionSource<SimMachine> Call)> _awaited = [];
    private Ambient _ofTest;

    /// <param name="scheduler">Passes the turn between threads.</param>
    /// <param name="sockets">The sockets of the execution.</param>
    /// <param name="initializers">The running class constructors, in which no thread must be killed.</param>
    public MachineHost(ThreadScheduler scheduler, SocketCalls sockets, TypeInitializers initializers)
    {
        (_scheduler, _sockets, _initializers) = (scheduler, sockets, initializers);
        _threads = new KilledThreads(scheduler);
        Files = new FileCalls(scheduler, this);

        // A proxy of the real machine can't be reached.
        HttpClient.DefaultProxy = new WebProxy();
    }

    /// <summary>The world of the execution.</summary>
    public SimWorld World
    {
        get => field ?? throw new InvalidOperationException("The test has not begun.");
        private set;
    }

    /// <summary>The process to which the current execution context belongs.</summary>
    public AsyncLocal<SimProcess?> Owner { get; } = new();

    /// <summary>Answers the calls of files.</summary>
    public FileCalls Files { get; }

    /// <summary>The process of the machine whose code runs; null for the test and the network.</summary>
    public MachineState? Current { get; private set; }

    /// <summary>Called in the first step.</summary>
    public void Attach(SimWorld world) => (World, world.Host, _sockets.Network.Links) = (world, this, world.Network);

    /// <summary>Called before the code of a process runs: gives it its timers and its working directory.</summary>
    public void Enter(SimProcess? process)
    {
        var next = process is null ? null : _states.GetValueOrDefault(process);
        if (next == Current)
        {
            return;
        }

        var its = next is null ? _ofTest : _suspended[next];
        var before = new Ambient(ThreadPoolInternals.Exchange(its.Pool), SystemFiles.ChangeDirectory(its.Directory));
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
    }

    /// <summary>Called at the end of each step, on its thread.</summary>
    public void AfterStep(ControlledThread me)
    {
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

        SimProcess? owner = null;
        ExecutionContext.Run(context, _ => owner = Owner.Value, null);
        return owner == _scheduler.Scheduler.Current?.Process ? null : owner;
    }

    /// <summary>Called before a thread sends something to another machine, or changes a file.</summary>
    public void BeforeCall(ControlledThread me)
    {
        if (Current is { Machine: var machine } && MayWait(me)
            && _awaited.FindIndex(one => one.IsNow(machine)) is var place and >= 0)
        {
            var call = _awaited[place].Call;
            _awaited.RemoveAt(place);
            _ = World.Test.Spawn("fault", () => Task.FromResult(call.TrySetResult(machine)));

            // Time passes only after the fault has begun.
            _scheduler.Wait(me, "a fault", milliseconds: 1);
        }
    }

    /// <summary>Whether a thread may be made to wait where its code does not ask for that.</summary>
    public bool MayWait(ControlledThread me) => !_scheduler.IsOver && !_initializers.IsRunning(me);

    /// <inheritdoc/>
    public Task<SimMachine> BeforeCallAsync(Func<SimMachine, bool> counts)
    {
        var moment = Moment.Draw(_scheduler.Scheduler.Choices, "fault.call", CallScales);
        _awaited.Add((machine => counts(machine) && moment.IsNow(), new TaskCompletionSource<SimMachine>()));
        return _awaited[^1].Call.Task;
    }

    /// <inheritdoc/>
    public Task RunAsync(SimMachine machine, Func<Task> main)
    {
        ControlledThread.RunInside(() =>
        {
            var state = _states[machine.Process] = new MachineState(machine, FolderOf(machine));
            _suspended[state] = new Ambient(default, FolderOf(machine));
            foreach (var one in World.Machines)
            {
                _sockets.Network.AddressOf(one.Name);
            }
        });
        return Task.Run(main);
    }

    /// <inheritdoc/>
    public Task<int> RunMainAsync(Assembly program, string[] arguments, bool hasOwnStatics) => Task.Run(() =>
    {
        if (hasOwnStatics && AssemblyLoadContext.GetLoadContext(program) is TestLoadContext tests)
        {
            program = tests.LoadAgain(program);
        }

        var main = program.EntryPoint
            ?? throw new ArgumentException($"{program.GetName().Name} is a library: it has no Main.", nameof(program));
        Current?.EntryAssembly = program;
        using var scope = AssemblyLoadContext.EnterContextualReflection(program);
        object[] given = main.GetParameters().Length == 0 ? [] : [arguments.Clone()];
        return main.Invoke(null, BindingFlags.DoNotWrapExceptions, null, given, null) as int? ?? 0;
    });

    /// <inheritdoc/>
    public string FolderOf(SimMachine machine) => Files.DiskOf(machine).Folder;

    /// <inheritdoc/>
    public Task<bool> HandleSigtermAsync() => Task.Run(() => Current?.Raise(PosixSignal.SIGTERM) == true);

    /// <inheritdoc/>
    public void Killed(SimMachine machine, bool isSilent) => ControlledThread.RunInside(() =>
    {
        _justKilled.Enqueue(machine.Process);
        _sockets.Killed(machine.Process, isSilent);
        SystemFiles.UnlockAllIn(FolderOf(machine));
    });

    /// <inheritdoc/>
    public void CrashDisk(SimMachine machine) => ControlledThread.RunInside(
        () => Files.DiskOf(machine).Crash(_scheduler.Scheduler.Choices, loss => World.Log(machine.Name, loss)));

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
        _sockets.CloseAll();
        _registrations.Restore();
        _scheduler.Pool.Forget();
        foreach (var signal in _states.Values.SelectMany(static state => state.Signals))
        {
            signal.Registration.Dispose();
        }

        TemporaryFiles.Delete(TemporaryFiles.Disks);
    }

    /// <summary>The state of .NET and the system that is exchanged when another process runs.</summary>
    private readonly record struct Ambient((object? Timers, object? Waits) Pool, string? Directory);
}
