using System.Collections.Concurrent;

namespace Vigil.Sim.Coyote;

/// <summary>A thread that runs one operation of an execution, and is then reused by another execution.</summary>
/// <remarks>Operations block most of the time, so they would starve the thread pool.</remarks>
internal sealed class OperationThread
{
    private static readonly ConcurrentStack<OperationThread> Idle = new();

    /// <summary>Guards changes of <see cref="_work"/>, and signals them.</summary>
    private readonly object _gate = new();
    private Action? _work;

#pragma warning disable RS0030 // Coyote controls when the work of this thread runs.
    private OperationThread() => new Thread(Serve) { IsBackground = true, Name = "operation" }.UnsafeStart();
#pragma warning restore RS0030

    /// <summary>Starts work on an idle or a new thread, without the caller's execution context. Thread-safe.</summary>
    /// <param name="work">The work, which must not throw.</param>
    public static OperationThread Start(Action work)
    {
        var thread = Idle.TryPop(out var idle) ? idle : new OperationThread();
        thread.SetWork(work);
        return thread;
    }

    /// <summary>Waits until the work has ended, and makes the thread available again. Call it once.</summary>
    public void Release()
    {
        WaitUntil(hasWork: false);
        Idle.Push(this);
    }

    private void Serve()
    {
        while (true)
        {
            WaitUntil(hasWork: true);
            RunWork();
            SetWork(null);
        }
    }

    /// <summary>A separate method, so that the stack of an idle thread keeps no execution alive.</summary>
    private void RunWork() => _work?.Invoke();

    private void SetWork(Action? work)
    {
        lock (_gate)
        {
            _work = work;
            Monitor.PulseAll(_gate);
        }
    }

    private void WaitUntil(bool hasWork)
    {
        lock (_gate)
        {
            while (hasWork ? _work is null : _work is not null)
            {
                Monitor.Wait(_gate);
            }
        }
    }
}
