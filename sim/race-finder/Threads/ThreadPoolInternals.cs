using System.Reflection;
using System.Runtime.CompilerServices;

namespace Vigil.Sim.RaceFinder;

/// <summary>Internals of .NET's threads and thread pool that have no public API.</summary>
internal static class ThreadPoolInternals
{
    private const BindingFlags Statics = BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic;

    private const string PoolName = "System.Threading.PortableThreadPool";

    private static readonly bool IsSince11 = Environment.Version.Major >= 11;

    private static readonly Type PoolType = typeof(object).Assembly.GetType(PoolName)
        ?? throw new MissingMemberException(PoolName);

    private static readonly Type TimerQueue = typeof(object).Assembly.GetType("System.Threading.TimerQueue")
        ?? throw new MissingMemberException("System.Threading.TimerQueue");

    private static readonly Array TimerQueues =
        (Array)(TimerQueue.GetProperty("Instances", Statics)?.GetValue(null)
            ?? throw new MissingMemberException("System.Threading.TimerQueue.Instances"));

    /// <summary>
    /// The runtime's own thread pool, of which only the threads that wait for registered handles are used.
    /// </summary>
    private static readonly object Pool =
        Member(PoolType.GetField("ThreadPoolInstance", Statics), "ThreadPoolInstance").GetValue(null)
            ?? throw new MissingMemberException(PoolName);

    private static readonly FieldInfo WaitThreads = Member(
        PoolType.GetField("_waitThreadsHead", BindingFlags.Instance | BindingFlags.NonPublic), "_waitThreadsHead");

    private static readonly FieldInfo StartHelper = RequireField(typeof(Thread), "_startHelper");

    /// <summary>The queue that the new timers of controlled code join.</summary>
    public static object? CurrentTimerQueue => TimerQueues.GetValue(0);

    /// <summary>Runs a work item as a pool thread does.</summary>
    public static void Execute(object item, Thread thread)
    {
        try
        {
            if (item is not Task task)
            {
                ((IThreadPoolWorkItem)item).Execute();
            }
            else if (IsSince11)
            {
                ExecuteSince11(task, thread);
            }
            else
            {
                Execute(task, thread);
            }
        }
        finally
        {
            // The thread serves other machines after a crash.
            ResetThread(thread);
        }
    }

    /// <summary>Removes the contexts, the name and the priority that work has left on the calling thread.</summary>
    public static void ResetThread(Thread thread)
    {
        ResetContext(null, thread);
        Reset(thread);
    }

    /// <summary>
    /// Stops the pool from starting extra threads when a worker blocks: the scheduler provides all workers.
    /// </summary>
    public static void KeepPoolAsItIs() =>
        AppContext.SetSwitch("System.Threading.ThreadPool.Blocking.CooperativeBlocking", false);

    /// <summary>
    /// Discards the timers and registered waits of earlier executions, whose threads have ended, and restarts the
    /// numbering of tasks.
    /// </summary>
    public static void Reset()
    {
        WaitThreads.SetValue(Pool, null);
        for (var i = 0; i < TimerQueues.Length; i++)
        {
            TimerQueues.SetValue(NewTimerQueue(i), i);
        }

        TaskIds(null) = 0;
    }

    /// <summary>Replaces the queue that new timers join, and the threads that serve registered waits.</summary>
    /// <param name="next">What an earlier call has returned; nulls for new ones.</param>
    /// <returns>Those that were in use.</returns>
    public static (object? Timers, object? Waits) Exchange((object? Timers, object? Waits) next)
    {
        // Controlled code always runs on processor 0.
        var before = (TimerQueues.GetValue(0), WaitThreads.GetValue(Pool));
        TimerQueues.SetValue(next.Timers ?? NewTimerQueue(0), 0);
        WaitThreads.SetValue(Pool, next.Waits);
        return before;
    }

    /// <summary>The state of a task; for an async method, the execution context in which it resumes.</summary>
    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "m_stateObject")]
    public static extern ref object? StateOf(Task task);

    /// <summary>
    /// Takes the signal of a handle if there is one; returns 258, .NET's code for a timeout, otherwise.
    /// </summary>
    public static int TryWait(nint handle) => WaitOne(null, handle, 0, false);

    /// <summary>The same for one or all of several handles.</summary>
    public static int TryWait(nint[] handles, bool forAll) => WaitMany(null, handles, forAll, 0);

    /// <summary>Marks a thread as one of the pool's.</summary>
    [UnsafeAccessor(UnsafeAccessorKind.Method, Name = "set_IsThreadPoolThread")]
    public static extern void IsOfPool(Thread thread, bool value);

    /// <summary>The delegate that a thread will run which has not started yet.</summary>
    public static Delegate? StartOf(Thread thread) => FieldOf(StartHelper.GetValue(thread), "_start") as Delegate;

    /// <summary>The argument of that delegate.</summary>
    public static object? ArgumentOf(Thread thread) => FieldOf(StartHelper.GetValue(thread), "_startArg");

    /// <summary>Removes the delegate and the argument from a thread that will never start.</summary>
    /// <remarks>Otherwise, the thread's finalizer would keep them alive.</remarks>
    public static void ForgetStart(Thread thread) => StartHelper.SetValue(thread, null);

    /// <summary>The value of a private field; null if the object is null.</summary>
    /// <exception cref="MissingFieldException">The object has no such field.</exception>
    public static object? FieldOf(object? one, string name) =>
        one is null ? null : RequireField(one.GetType(), name).GetValue(one);

    /// <summary>Finds a private field of a type or of one of its base classes.</summary>
    /// <exception cref="MissingFieldException">There is no such field.</exception>
    public static FieldInfo RequireField(Type type, string name)
    {
        for (var owner = type; owner is not null; owner = owner.BaseType)
        {
            if (owner.GetField(name, BindingFlags.Instance | BindingFlags.Static | BindingFlags.NonPublic) is { } field)
            {
                return field;
            }
        }

        throw new MissingFieldException(type.FullName, name);
    }

    [UnsafeAccessor(UnsafeAccessorKind.Method, Name = "ExecuteFromThreadPool")]
    private static extern void Execute(Task task, Thread thread);

    [UnsafeAccessor(UnsafeAccessorKind.Method, Name = "ExecuteDirectly")]
    private static extern void ExecuteSince11(Task task, Thread thread);

    [UnsafeAccessor(UnsafeAccessorKind.StaticMethod, Name = "ResetThreadPoolThread")]
    private static extern void ResetContext(ExecutionContext? type, Thread thread);

    [UnsafeAccessor(UnsafeAccessorKind.Method, Name = "ResetThreadPoolThread")]
    private static extern void Reset(Thread thread);

    [UnsafeAccessor(UnsafeAccessorKind.StaticField, Name = "s_taskIdCounter")]
    private static extern ref int TaskIds(Task? type);

    [UnsafeAccessor(UnsafeAccessorKind.StaticMethod, Name = "WaitOneCore")]
    private static extern int WaitOne(WaitHandle? type, nint handle, int milliseconds, bool isTrivial);

    [UnsafeAccessor(UnsafeAccessorKind.StaticMethod, Name = "WaitMultipleIgnoringSyncContextCore")]
    private static extern int WaitMany(WaitHandle? type, ReadOnlySpan<nint> handles, bool forAll, int milliseconds);

    private static object? NewTimerQueue(int number) => Activator.CreateInstance(
        TimerQueue, BindingFlags.Instance | BindingFlags.NonPublic | BindingFlags.Public, null, [number], null);

    private static FieldInfo Member(FieldInfo? field, string name) =>
        field ?? throw new MissingMemberException(PoolName, name);
}
