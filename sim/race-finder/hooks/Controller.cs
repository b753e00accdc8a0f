using System.Diagnostics.CodeAnalysis;

namespace System.Threading;

/// <summary>
/// The hooks that .NET's threading calls in the controlled framework, wherever it blocks, queues work, or depends on
/// a clock or on random data.
/// </summary>
/// <remarks>
/// This class is copied into System.Private.CoreLib, so a hook here can only return a constant or its argument. Each
/// hook is called at the beginning or the end of the .NET method for which <c>HookedMethods.cs</c> names it.
/// <see cref="Passes"/> lets that method continue as usual.
/// </remarks>
public abstract class Controller
{
    /// <summary>The result of a hook that leaves the call to .NET.</summary>
    public const int Passes = -1;

    /// <summary>The same for a native function, for which -1 is a result.</summary>
    public const long CallsSystem = long.MinValue;

    /// <summary>The active controller; null for none, and then everything works as in the original framework.</summary>
    [SuppressMessage("Usage", "CA2211", Justification = "It is read at every lock: a field costs least.")]
    public static Controller? Current;

    /// <summary>Called when a work item is queued to the thread pool: a task, or a custom work item.</summary>
    public virtual int Enqueue(object item) => Passes;

    /// <summary>
    /// Called when a thread wants to run a queued item inline. Returns 1 when it may, 0 when the item is gone.
    /// </summary>
    public virtual int TryPop(object item) => Passes;

    /// <summary>Called when a timer queue must be processed, as a work item, after a number of milliseconds.</summary>
    public virtual int SetTimer(object queue, uint milliseconds) => Passes;

    /// <summary>
    /// Called when a timer is due. If several are, .NET runs one at once and queues the others to the pool, which
    /// calls this again with <paramref name="isOnPool"/> set.
    /// </summary>
    public virtual int Fire(object timer, bool isOnPool) => Passes;

    /// <summary>Called before a timer is started, changed or stopped.</summary>
    public virtual int ChangingTimer(object timer) => Passes;

    /// <summary>Returns the wall clock, in ticks since 1970.</summary>
    public virtual long WallClock(long real) => real;

    /// <summary>Returns the milliseconds since the machine was started.</summary>
    public virtual long TickCount(long real) => real;

    /// <summary>Returns the <c>Stopwatch</c> ticks since an arbitrary point in time.</summary>
    public virtual long Timestamp(long real) => real;

    /// <summary>Called when random bytes are needed.</summary>
    public virtual int FillRandom(nint buffer, int length) => Passes;

    /// <summary>Called for the hash code of an object whose class does not define one.</summary>
    public virtual int HashCode(object? item) => Passes;

    /// <summary>Called for the number of the current processor.</summary>
    public virtual int ProcessorId() => Passes;

    /// <summary>Called when the thread sleeps.</summary>
    public virtual int Sleep(int milliseconds) => Passes;

    /// <summary>Called when the thread spins for a moment.</summary>
    public virtual int SpinWait() => Passes;

    /// <summary>Called before each round of a <c>SpinWait</c>, with the address of its count of rounds.</summary>
    public virtual int SpinRound(nint rounds) => Passes;

    /// <summary>Called when the thread yields.</summary>
    public virtual int Yield() => Passes;

    /// <summary>
    /// Called when the thread waits for another one to end. Returns 1 when it has ended, 0 on a timeout.
    /// </summary>
    public virtual int Join(object thread, int milliseconds) => Passes;

    /// <summary>Called to interrupt a thread, in its current wait or else in its next one.</summary>
    public virtual int Interrupt(object thread) => Passes;

    /// <summary>Called for the state of a thread, a number of <c>ThreadState</c>.</summary>
    public virtual int StateOf(object thread) => Passes;

    /// <summary>Called before the thread enters a lock, whether it is free or not.</summary>
    public virtual int EnteringLock(object monitor) => Passes;

    /// <summary>Called when the thread enters a lock that is held.</summary>
    public virtual int Enter(object monitor) => Passes;

    /// <summary>The same with a timeout. Returns 1 when the lock was entered, 0 on a timeout.</summary>
    public virtual int TryEnter(object monitor, int milliseconds) => Passes;

    /// <summary>Called when the thread waits for a pulse. Returns 1 when it came, 0 on a timeout.</summary>
    public virtual int Wait(object monitor, int milliseconds) => Passes;

    /// <summary>Called to wake one thread that waits for a pulse.</summary>
    public virtual int Pulse(object monitor) => Passes;

    /// <summary>Called to wake all threads that wait for a pulse.</summary>
    public virtual int PulseAll(object monitor) => Passes;

    /// <summary>Called when the thread waits for a handle. Returns what <c>WaitHandle.WaitOneCore</c> does.</summary>
    public virtual int WaitOne(nint handle, int milliseconds) => Passes;

    /// <summary>Called when the thread waits for one or all of several handles.</summary>
    public virtual int WaitMany(nint[] handles, bool forAll, int milliseconds) => Passes;

    /// <summary>
    /// Called after an event was set, or a semaphore or a mutex released, with its object or the handle of an event.
    /// </summary>
    public virtual int Signal(object signalled) => Passes;

    /// <summary>
    /// Called when the thread signals a handle and waits for another. Returns 1 when that is signaled, 0 on a
    /// timeout.
    /// </summary>
    public virtual int SignalAndWait(object signalled, object awaited, int milliseconds) => Passes;

    /// <summary>Called before the process is ended by <c>Environment.FailFast</c>, with the message.</summary>
    public virtual int FailingFast(object? message) => Passes;

    /// <summary>Called with a new object whose finalizer must not run after the execution.</summary>
    public virtual int CreatedFinalizable(object created) => Passes;

    /// <summary>Called before a method is invoked by reflection, as frameworks invoke tests.</summary>
    public virtual int Invoking(object method, object?[]? arguments) => Passes;

    /// <summary>Called when that method has returned.</summary>
    public virtual int Invoked(object method, object? result) => Passes;

    /// <summary>Called before another process is started.</summary>
    public virtual int StartingProcess() => Passes;

    /// <summary>Called on Windows before a socket is created or a host name is resolved.</summary>
    public virtual int UsingNetwork() => Passes;

    /// <summary>Called on Windows before a handle is bound to an I/O completion port.</summary>
    public virtual int UsingOverlappedIO() => Passes;

    /// <summary>Called on Windows before a <c>FileSystemWatcher</c> starts. Returns 1 if it must not start.</summary>
    public virtual int WatchingFiles() => Passes;

    /// <summary>
    /// Called instead of a native function, with its name and its first arguments. Returns its result.
    /// </summary>
    public virtual long NativeCall(object name, nint first, nint second, nint third, nint fourth, nint fifth) =>
        CallsSystem;

    /// <summary>Called when a blocking call of a socket can't complete at once, with its queue of operations.</summary>
    public virtual int SocketBlocks(object context) => Passes;

    /// <summary>Called before an async method resumes, with its task. Returns 1 if it must not.</summary>
    public virtual int Resuming(object task) => Passes;

    /// <summary>Returns the value of an environment variable.</summary>
    public virtual object? Variable(object? name, object? real) => real;

    /// <summary>Called with a new table of all environment variables, which it may change.</summary>
    public virtual int Variables(object all) => Passes;

    /// <summary>Called to set an environment variable.</summary>
    public virtual int SetVariable(object? name, object? value) => Passes;

    /// <summary>Returns the assembly whose <c>Main</c> is running.</summary>
    public virtual object? EntryAssembly(object? real) => real;

    /// <summary>Called when a handler of a signal has been registered.</summary>
    public virtual int HandlesSignal(int signal, object handler, object registration) => Passes;

    /// <summary>Called when a <c>SafeHandle</c> has been constructed.</summary>
    public virtual int CreatedHandle(object handle) => Passes;

    /// <summary>Called before a mutex without a name is constructed.</summary>
    public virtual int CreatingMutex() => Passes;

    /// <summary>Called before a named mutex is created or opened. Returns the name to use instead.</summary>
    public virtual object? MutexName(object? name) => name;

    /// <summary>Called before the process is ended by <c>Environment.Exit</c>.</summary>
    public virtual int Exiting(int code) => Passes;

    /// <summary>Called when an HTTP client is given its handler. Returns the handler to use instead.</summary>
    public virtual object? HttpHandler(object? handler) => handler;

    /// <summary>Called before a thread is started.</summary>
    public virtual int Starting(object thread) => Passes;

    /// <summary>Called on a new thread when it begins. Any result but <see cref="Passes"/> ends it at once.</summary>
    public virtual int Began() => Passes;

    /// <summary>Called on a thread when it ends.</summary>
    public virtual int Ended() => Passes;

    /// <summary>Called before the thread runs a class constructor, or waits for the thread that runs it.</summary>
    public virtual int EnteringClass(nint methodTable) => Passes;

    /// <summary>Called when the class constructor has returned or thrown.</summary>
    public virtual int LeftClass(nint methodTable) => Passes;
}
