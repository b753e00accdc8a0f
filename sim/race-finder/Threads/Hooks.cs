using System.Collections;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.InteropServices;
using Vigil.Sim.Engine;

namespace Vigil.Sim.RaceFinder;

/// <summary>
/// Handles the calls that the controlled framework makes during one execution. Each kind of call has a class of its
/// own.
/// </summary>
/// <remarks>Calls from uncontrolled threads, or from the controller's own code, are left to .NET.</remarks>
/// <param name="scheduler">Passes the turn between threads.</param>
/// <param name="chance">Random data.</param>
/// <param name="faults">Injects faults.</param>
/// <param name="switches">Decides where threads switch although they could go on.</param>
/// <param name="sockets">Answers the calls of sockets.</param>
/// <param name="plan">What the execution explores.</param>
internal sealed class Hooks(
    ThreadScheduler scheduler,
    Chance chance,
    FaultInjector faults,
    SwitchPoints switches,
    Lazy<SocketCalls> sockets,
    ExecutionPlan plan)
    : Controller
{
    private readonly PoolWork _work = scheduler.Pool;
    private readonly Monitors _monitors = new(scheduler);
    private readonly Handles _handles = new(scheduler);
    private readonly Threads _threads = new(scheduler);
    private readonly Clocks _clocks = scheduler.Clocks;
    private readonly HashCodes _hashCodes = new();

    /// <summary>Kept alive: the timers of one that is not disposed would stop whenever it is collected.</summary>
    private readonly List<HttpMessageHandler> _handlers = [];

    /// <summary>The process of the machine whose code calls; null for the test itself and the controller.</summary>
    private MachineState? Machine => IsControlled(out _) ? scheduler.Machines?.Current : null;

    public override int Enqueue(object item) =>
        ControlledThread.Current is null ? _work.EnqueueFromOutside(item) : Do(me => _work.Enqueue(me, item));

    public override int TryPop(object item) => Do(me => _work.TryPop(me, item));

    public override int SetTimer(object queue, uint milliseconds) =>
        Do(queue, item => _work.SetTimer(item, milliseconds));

    public override int Fire(object timer, bool isOnPool) => isOnPool ? Passes : Do(me => _work.Enqueue(me, timer));

    public override long WallClock(long real)
    {
        if (!ReadsClock())
        {
            return real;
        }

        faults.BeforeClockRead(_clocks.Mine);
        return _clocks.Wall();
    }

    public override long TickCount(long real) => ReadsClock() ? _clocks.Milliseconds() : real;

    public override long Timestamp(long real) => ReadsClock() ? _clocks.Timestamp() : real;

    public override int FillRandom(nint buffer, int length)
    {
        if (!IsControlled(out _))
        {
            return Passes;
        }

        // The order of draws decides which thread gets which number.
        scheduler.Footprints.Touch(owner: null, "random");
        chance.Fill(buffer, length);
        plan.OnRandom?.Invoke();
        return 1;
    }

    public override int HashCode(object? item) =>
        item is not null && IsControlled(out _) && HashCodes.IsFree(item) ? Do(item, _hashCodes.Give) : Passes;

    public override int ProcessorId() => 0;

    public override int Sleep(int milliseconds) => Wait(milliseconds, me => _threads.Sleep(me, milliseconds));

    public override int Yield() => Do(me => _threads.Yield(me));

    public override int Join(object thread, int milliseconds) =>
        Wait(milliseconds, me => _threads.Join(me, (Thread)thread, milliseconds));

    public override int Interrupt(object thread) => Do(_ => _threads.Interrupt((Thread)thread));

    public override int StateOf(object thread) => Do(_ => _threads.StateOf((Thread)thread));

    public override int SpinWait() => Do(me =>
    {
        switches.Spin(me);
        return 1;
    });

    public override int SpinRound(nint rounds)
    {
        var count = Marshal.ReadInt32(rounds);
        return Do(me => _threads.SpinRound(me, count));
    }

    public override int EnteringLock(object monitor)
    {
        if (!IsControlled(out var me))
        {
            return Passes;
        }

        if (me.Check is { } check)
        {
            return BeforeLock(check, monitor);
        }

        if (switches.CountLock())
        {
            Do(polling =>
            {
                switches.InterruptPolling(polling);
                return 1;
            });
        }

        if (monitor is Lock)
        {
            me.Entering = monitor;
        }

        if (me.IsAtLock && scheduler.Observer is SharingDetector { Locks: { } locks })
        {
            locks.Add(monitor);
        }

        if (me.Copy?.BeforeLock(monitor) is { } copy)
        {
            Using(owner: null, copy);
        }

        return switches.MaySwitchAtLock(me) ? BeforeLock(monitor) : Passes;
    }

    /// <summary>Called by instrumented code with the task of a database command.</summary>
    public Task Answered(Task task)
    {
        Do(me =>
        {
            if (switches.Delay(me, task) is { } answer)
            {
                _work.Enqueue(answer);
                task = answer.Task;
            }

            return Passes;
        });
        return task;
    }

    /// <summary>Called by the instrumented code of a test when it has created an object that it keeps.</summary>
    public void Created(object? made) => Do(_ =>
    {
        faults.Created(made);
        return Passes;
    });

    /// <summary>Called by ASP.NET Core, if it is instrumented, when it begins to serve a request.</summary>
    public void Serving(object context) => Do(_ =>
    {
        scheduler.Observer?.Serving(context);
        return Passes;
    });

    /// <summary>
    /// Called by instrumented code before it uses what threads may share. That is too often for a lambda.
    /// </summary>
    public void Using(object? owner, SharedUse use)
    {
        if (!IsControlled(out var me) || me.Check is not null)
        {
            return;
        }

        me.IsInside = true;
        try
        {
            switches.BeforeUse(me, owner, use);
        }
        finally
        {
            me.IsInside = false;
        }
    }

    /// <summary>Called by instrumented code before an operation that does not report what it touches.</summary>
    public void Leaving(Outside what) => Do(me =>
    {
        scheduler.Footprints.Leave(me, what);
        return Passes;
    });

    /// <summary>Called after such an operation.</summary>
    public void Returned(Outside what) => Do(me =>
    {
        scheduler.Footprints.Return(me, what);
        return Passes;
    });

    /// <summary>Called by instrumented code when it has created an object.</summary>
    public void Made(object made) => Do(_ =>
    {
        scheduler.Footprints.Made(made);
        return Passes;
    });

    public override int Enter(object monitor) => Do(me => _monitors.Enter(me, monitor));

    public override int TryEnter(object monitor, int milliseconds) =>
        Wait(milliseconds, me => _monitors.TryEnter(me, monitor, milliseconds));

    public override int Wait(object monitor, int milliseconds) =>
        Wait(milliseconds, me => _monitors.Wait(me, monitor, milliseconds));

    public override int Pulse(object monitor) => Do(_ => _monitors.Pulse(monitor, isForAll: false));

    public override int PulseAll(object monitor) => Do(_ => _monitors.Pulse(monitor, isForAll: true));

    public override int WaitOne(nint handle, int milliseconds) => Do(me => _handles.WaitOne(me, handle, milliseconds));

    public override int WaitMany(nint[] handles, bool forAll, int milliseconds) =>
        Do(me => _handles.WaitMany(me, handles, forAll, milliseconds));

    public override int Signal(object signalled)
    {
        if (ControlledThread.Current is null)
        {
            scheduler.FromOutside(_handles.PollAgain);
            return Passes;
        }

        return Do(signalled, _handles.Signalled);
    }

    /// <summary>Makes two separate calls, which have hooks of their own; no other thread runs between them.</summary>
    public override int SignalAndWait(object signalled, object awaited, int milliseconds)
    {
        if (!IsControlled(out _) || awaited is not WaitHandle other || milliseconds < Timeout.Infinite)
        {
            return Passes;
        }

        switch (signalled)
        {
            case EventWaitHandle one:
                one.Set();
                break;
            case Semaphore one:
                one.Release();
                break;
            case Mutex one:
                one.ReleaseMutex();
                break;
            default:
                return Passes;
        }

        return other.WaitOne(milliseconds) ? 1 : 0;
    }

    /// <remarks>Code that ends its process on any exception also does so on the one that unwinds it.</remarks>
    public override int FailingFast(object? message) => Do(_ =>
    {
        if (!scheduler.IsOver)
        {
            var failure = new InvalidOperationException($"Environment.FailFast is called{UserStack.Here()}: {message}");
            if (scheduler.Machines?.TryCrash(failure) == true)
            {
                scheduler.Machines.HaltIfKilled();
            }

            scheduler.Fail(failure);
        }

        throw new ExecutionOverException();
    });

    public override int CreatedFinalizable(object created) => Do(_ =>
    {
        Finalizers.Add(created, scheduler.IsOver);
        return Passes;
    });

    public override int Invoking(object method, object?[]? arguments) => !IsTest(method) ? Passes : Do(_ =>
    {
        if (arguments is not null && TestCase.TakesWorld((MethodInfo)method))
        {
            ControlledThreads.TakeArguments().CopyTo(arguments, 0);
        }

        scheduler.Observer?.TestBegins();
        return Passes;
    });

    public override int Invoked(object method, object? result)
    {
        ControlledThreads.TestBody = IsTest(method) ? result as Task : ControlledThreads.TestBody;
        return Passes;
    }

    public override int StartingProcess() => Do(_ => throw scheduler.Refuse("starts another process"));

    public override int UsingNetwork() => Do(_ => throw ControlledThreads.RejectOnWindows("the network"));

    public override int UsingOverlappedIO() => Do(_ => throw scheduler.Refuse("uses overlapped I/O"));

    public override int WatchingFiles() => Do(_ =>
    {
        plan.OnLimit?.Invoke(SimulationLimits.FileWatcher);
        return 1;
    });

    public override long NativeCall(object name, nint first, nint second, nint third, nint fourth, nint fifth)
    {
        long? result = null;
        Do(me =>
        {
            var call = (string)name;
            result = HookedMethods.SocketCalls.Contains(call)
                ? (long?)sockets.Value.Call(me, call, first, second, third, fourth, fifth)
                : HookedMethods.NameCalls.Contains(call)
                ? new NameCalls(scheduler, sockets.Value.Network).Call(call, first, second, third, fourth, fifth)
                : scheduler.Machines?.Files.Call(me, new FileCall(call, first, second, third, fourth));
            return Passes;
        });
        return result ?? CallsSystem;
    }

    public override int SocketBlocks(object context) => Do(context, SocketInternals.AvoidBlocking);

    public override int Resuming(object task)
    {
        if (!IsControlled(out _) || scheduler.Machines is not { } machines)
        {
            return Passes;
        }

        if (machines.OtherOwnerOf((Task)task) is { } owner)
        {
            return Move(task, owner);
        }

        if (plan.IsInstrumented && !machines.HasRunOwnCode && scheduler.Scheduler.Current?.Process.OnWork is not null)
        {
            // A step such as the check of a lease may only call a package.
            machines.HasRunOwnCode = IsOwn(task);
        }

        return scheduler.Observer is MachineNarrator narrator ? Do(task, narrator.Resuming) : Passes;
    }

    public override object? Variable(object? name, object? real) =>
        Machine?.Variables.TryGetValue($"{name}", out var value) == true ? value : real;

    public override int Variables(object all)
    {
        Machine?.Override((IDictionary)all);
        return Passes;
    }

    public override int SetVariable(object? name, object? value)
    {
        Machine?.Variables[$"{name}"] = (string?)value;
        return Machine is null ? Passes : 1;
    }

    public override int ChangingTimer(object timer)
    {
        if (IsControlled(out _))
        {
            scheduler.Machines?.BeforeTimerChange(timer);
        }

        return Passes;
    }

    public override object? EntryAssembly(object? real) => Machine?.EntryAssembly ?? real;

    public override int HandlesSignal(int signal, object handler, object registration)
    {
        Machine?.Signals.Add(((PosixSignal)signal, (Action<PosixSignalContext>)handler, (IDisposable)registration));
        return Passes;
    }

    public override int CreatedHandle(object handle)
    {
        Machine?.Resources.AddHandle((SafeHandle)handle);
        return Passes;
    }

    public override int CreatingMutex()
    {
        WorkerThread.NoteMutex();
        return Passes;
    }

    public override object? MutexName(object? name)
    {
        WorkerThread.NoteMutex();
        return name is string { Length: > 0 } given && Machine is { } process ? process.NameOf(given) : name;
    }

    /// <summary>Runs the controller's code if the caller is the process of a machine.</summary>
    public void OnMachine(Action<MachineState> action)
    {
        if (Machine is { } process)
        {
            ControlledThread.RunInside(() => action(process));
        }
    }

    public override int Exiting(int code)
    {
        if (Machine is { Machine: var machine })
        {
            machine.Exit($"exits with {code}", code);
            scheduler.Machines?.HaltIfKilled();
        }

        return Passes;
    }

    public override object? HttpHandler(object? handler)
    {
        if (handler is HttpMessageHandler answering and not DelegatingHandler)
        {
            // Inside Do, because the constructor of the new handler calls this hook again.
            Do(_ =>
            {
                handler = new FaultyHandler(answering);
                _handlers.AddRange(answering is SocketsHttpHandler or HttpClientHandler ? [answering] : []);
                return 1;
            });
        }

        return handler;
    }

    /// <summary>Called before a client sends a request; returns null when the request has no fault.</summary>
    public HttpFault? Sending(string request) => IsControlled(out _) ? faults.BeforeRequest(request) : null;

    public override int Starting(object thread) => Do(_ => _threads.Starting((Thread)thread));

    public override int Began() => _threads.Began(Thread.CurrentThread);

    public override int Ended() => Do(me =>
    {
        _handles.Ending();
        return _threads.Ended(me);
    });

    public override int EnteringClass(nint methodTable) =>
        Do(me => switches.TypeInitializers.Enter(me, methodTable));

    public override int LeftClass(nint methodTable) =>
        Do(me => switches.TypeInitializers.Leave(me, methodTable));

    private static bool IsOwn(object task) => Do(task, static one => MachineNarrator.IsOwn(one) ? 1 : 0) == 1;

    private int Move(object task, SimProcess owner) => Do(_ => _work.Enqueue(task, owner));

    /// <summary>Entering the lock itself is left to .NET.</summary>
    private int BeforeLock(object monitor) => Do(me =>
    {
        switches.BeforeLock(me, monitor);
        return Passes;
    });

    private static int BeforeLock(InvariantCheck check, object monitor) => Do(_ =>
    {
        check.BeforeLock(monitor);
        return Passes;
    });

    /// <summary>Threads that are unwound after the end run in no step, and so on no machine.</summary>
    private bool ReadsClock()
    {
        ControlledThread.Current?.HasReadClock = true;
        return IsControlled(out _) && !scheduler.IsOver;
    }

    private static bool IsTest(object method) =>
        ControlledThreads.TestMethod?.HasSameMetadataDefinitionAs((MethodInfo)method) == true;

    private static bool IsControlled([NotNullWhen(true)] out ControlledThread? me)
    {
        me = ControlledThread.Current;
        return me is { IsInside: false };
    }

    /// <summary>Runs the controller's code, whose own locks and waits are not controlled.</summary>
    private static int Do(Func<ControlledThread, int> what)
    {
        if (!IsControlled(out var me))
        {
            return Passes;
        }

        me.IsInside = true;
        try
        {
            return what(me);
        }
        finally
        {
            me.IsInside = false;
        }
    }

    private static int Do(object item, Func<object, int> what) => Do(_ => what(item));

    /// <summary>The same for a call with a timeout. Invalid timeouts are left to .NET, which rejects them.</summary>
    private static int Wait(int milliseconds, Func<ControlledThread, int> what) =>
        milliseconds < Timeout.Infinite ? Passes : Do(what);
}
