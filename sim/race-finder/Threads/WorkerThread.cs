using System.Collections.Concurrent;

namespace Vigil.Sim.RaceFinder;

/// <summary>A real thread that runs the steps of one execution after another. Thread-safe.</summary>
/// <remarks>
/// Starting and ending its threads would be a quarter of a short execution. A thread that serves another execution
/// must not differ from a new one, or that execution wouldn't replay.
/// </remarks>
internal sealed class WorkerThread
{
    private static readonly ConcurrentStack<WorkerThread> Idle = new();

    private readonly Turn _assigned = new();
    private Func<bool>? _work;
    private int? _cpu = CpuAffinity.Current;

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

    /// <summary>Gives the thread its work.</summary>
    /// <param name="work">Returns whether the thread can be used again. Otherwise, the thread ends.</param>
    public void Start(Func<bool> work)
    {
        _work = work;
        _assigned.Give();
    }

    private void Serve()
    {
        for (_assigned.Take(); RunWork(); _assigned.Take())
        {
            ThreadStaticStorage.Clear();
            Idle.Push(this);
        }
    }

    private bool RunWork()
    {
        (var work, _work) = (_work, null);
        _cpu = CpuAffinity.Follow(_cpu);
        var isReusable = work?.Invoke() == true;

        // Even a thread that ends must not keep the execution alive, because it has a finalizer.
        ThreadPoolInternals.ResetThread(Thread);
        return isReusable;
    }
}
