using System.Collections.Concurrent;

namespace Vigil.Sim.RaceFinder;

/// <summary>A real thread that runs the steps of one execution after another.</summary>
/// <remarks>
/// Starting and ending its threads would be a quarter of a short execution. A thread that serves another execution
/// must not differ from a new one, or that execution wouldn't replay.
/// </remarks>
internal sealed class WorkerThread
{
    private static readonly ConcurrentStack<WorkerThread> Idle = new();

    private static volatile bool s_usesMutexes;

    private readonly Turn _assigned = new();
    private Action? _work;
    private int? _cpu = CpuAffinity.Current;
    private volatile SystemThread? _exiting;

    private WorkerThread()
    {
        Thread = new Thread(Serve) { IsBackground = true };
        ThreadPoolInternals.IsOfPool(Thread, true);
        Thread.UnsafeStart();
    }

    /// <summary>The .NET thread.</summary>
    public Thread Thread { get; }

    /// <summary>Returns a thread that has no work.</summary>
    public static WorkerThread Take() => Idle.TryPop(out var idle) ? idle : new WorkerThread();

    /// <summary>Ends the threads with their executions from now on.</summary>
    /// <remarks>A test can end while it owns a mutex. Only the end of the owning thread releases that mutex.</remarks>
    public static void NoteMutex() => s_usesMutexes = true;

    /// <summary>Gives the thread its work for one execution.</summary>
    public void Start(Action work)
    {
        _work = work;
        _assigned.Give();
    }

    /// <summary>Decides after an execution what the thread does when its work returns.</summary>
    /// <param name="isIdle">False if the thread is still in a step.</param>
    /// <returns>True if the thread waits for another execution; false if it ends.</returns>
    public bool Release(bool isIdle)
    {
        if (isIdle && !s_usesMutexes)
        {
            Idle.Push(this);
            return true;
        }

        _assigned.Give();
        return false;
    }

    /// <summary>Waits until a thread that has ended has abandoned its mutexes, which is later than a join.</summary>
    public void AwaitMutexes() => _exiting?.AwaitExit();

    private void Serve()
    {
        while (TryRunWork())
        {
            // A thread has a finalizer, so its contexts would keep the execution alive even after its end.
            ThreadPoolInternals.ResetThread(Thread);
            ThreadStaticStorage.Clear();
        }

        _exiting = s_usesMutexes ? SystemThread.GetCurrent() : null;
    }

    private bool TryRunWork()
    {
        _assigned.Take();
        (var work, _work) = (_work, null);
        if (work is null)
        {
            return false;
        }

        _cpu = CpuAffinity.Follow(_cpu);
        work();
        return true;
    }
}
