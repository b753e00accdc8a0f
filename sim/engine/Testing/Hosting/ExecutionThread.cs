using System.Collections.Concurrent;
using System.Runtime.ExceptionServices;

namespace Vigil.Sim.Engine;

/// <summary>A thread that runs one execution at a time, while its caller waits and watches.</summary>
/// <remarks>.NET can't stop a thread, but a caller can abandon this one and go on to report the execution.</remarks>
#pragma warning disable CA1001 // The thread lives as long as the process, and it waits without handles.
internal sealed class ExecutionThread
#pragma warning restore CA1001
{
    private static readonly ConcurrentBag<ExecutionThread> Idle = [];

    private readonly SemaphoreSlim _begun = new(0);

    /// <summary>An execution takes too long for a caller to gain from spinning.</summary>
    private readonly ManualResetEventSlim _ended = new(initialState: false, spinCount: 0);
    private Action? _work;
    private ExceptionDispatchInfo? _failure;
    private volatile ThreadDemotion? _demotion;

    private ExecutionThread() => new Thread(Serve) { IsBackground = true, Name = "execution" }.UnsafeStart();

    /// <summary>Starts an execution in the caller's execution context, on an idle or a new thread.</summary>
    public static ExecutionThread Start(Action execution)
    {
        var thread = Idle.TryTake(out var idle) ? idle : new ExecutionThread();
        var context = ExecutionContext.Capture();
        thread._work = context is null ? execution : () => ExecutionContext.Run(context, _ => execution(), null);
        thread._begun.Release();
        return thread;
    }

    /// <summary>Waits for the execution, and rethrows its exception. Don't use the thread after its end.</summary>
    /// <returns>False if the execution is still running.</returns>
    public bool TryJoin(TimeSpan timeout)
    {
        if (!_ended.Wait(timeout))
        {
            return false;
        }

        _ended.Reset();
        var failure = _failure;
        _failure = null;
        Idle.Add(this);
        failure?.Throw();
        return true;
    }

    /// <summary>Leaves the execution running with the lowest priority. Don't use the thread again.</summary>
    public void Abandon() => _demotion?.Apply();

    private void Serve()
    {
        // The race finder terminates its process after a step that doesn't end.
        _demotion = Scheduler.Threads is null ? new ThreadDemotion() : null;
        while (true)
        {
            _begun.Wait();
            RunWork();
            _ended.Set();
        }
    }

    /// <summary>A separate method, so that the stack of an idle thread keeps no execution alive.</summary>
    private void RunWork()
    {
        try
        {
            _work?.Invoke();
        }
        catch (Exception thrown)
        {
            _failure = ExceptionDispatchInfo.Capture(thrown);
        }

        _work = null;
    }
}
