using System.Globalization;
using System.Runtime;
using Vigil.Sim.Engine.Choices;
using Vigil.Sim.Engine.Scheduling;

namespace Vigil.Sim.Testing.Hosting;

/// <summary>One execution under the <see cref="Watchdog"/>, which polls it from another thread.</summary>
/// <param name="choices">The choices of the execution; null if it makes none.</param>
/// <param name="seed">Its seed; null if no seed determines it.</param>
/// <param name="limits">Its limits.</param>
internal sealed class GuardedExecution(ChoiceStream? choices, ulong? seed, ExecutionLimits limits)
{
    /// <summary>The time for an abort to take effect. It has none in native code or in a finally block.</summary>
    private static readonly TimeSpan AbortTime = TimeSpan.FromSeconds(5);

    private readonly long _allocatedBefore = GC.GetAllocatedBytesForCurrentThread();
    private Action? _abort;
    private volatile RunawayException? _verdict;

    // Only the polling thread uses the following fields.
    private int? _step;
    private int _choices;
    private long? _heapAtStart;
    private long _heapAtStep;
    private TimeSpan _stalled;

    /// <summary>The scheduler of the execution. Without one, the whole execution counts as one step.</summary>
    public Scheduler? Scheduler { get; set; }

    /// <summary>The race finder's threads can't be aborted. Its process has a heap limit, and is terminated.</summary>
    private static bool HasThreads => Scheduler.Threads is not null;

    /// <summary>Runs the execution on this thread.</summary>
    /// <exception cref="RunawayException">It exceeded a limit, and was aborted.</exception>
    public void Run(Action execution)
    {
        if (HasThreads)
        {
            execution();
            return;
        }

        var (flow, outside) = (ExecutionContext.Capture(), SynchronizationContext.Current);

#pragma warning disable CA2000 // Another thread may cancel it at any time, and it has no timer to release.
        var stop = new CancellationTokenSource();
#pragma warning restore CA2000
        _abort = stop.Cancel;
        try
        {
#pragma warning disable SYSLIB0046 // An abort can corrupt the objects of the execution, which are discarded.
            ControlledExecution.Run(execution, stop.Token);
#pragma warning restore SYSLIB0046
        }
        catch (Exception) when (_verdict is { } verdict)
        {
            // An aborted async method doesn't restore the contexts of its thread.
            SynchronizationContext.SetSynchronizationContext(outside);
            if (flow is not null)
            {
                ExecutionContext.Restore(flow);
            }

            throw verdict;
        }
    }

    /// <summary>Checks the limits, and aborts the execution if it exceeds one.</summary>
    /// <param name="waited">The time since the last poll, as far as it counts.</param>
    /// <returns>The failure of an execution that can't be aborted; otherwise null.</returns>
    public RunawayException? Poll(TimeSpan waited)
    {
        _stalled += waited;
        if (_verdict is { } verdict)
        {
            return _stalled < AbortTime ? null : new RunawayException(
                $"{verdict.Message} Its thread can't be stopped and keeps running: "
                    + $"`dotnet-stack report -p {Environment.ProcessId}` shows where it is.",
                verdict.Choices,
                seed);
        }

        if (FindExcess() is not { } excess)
        {
            return null;
        }

        var what = Scheduler is { Current: not null } scheduler
            ? $"Step {scheduler.Steps} does not end: {scheduler.DescribeStep()}."
            : "The execution does not end.";
        _verdict = new RunawayException($"{what} {excess}", choices?.Made.CopySoFar(_choices) ?? [], seed);
        _stalled = TimeSpan.Zero;
        if (HasThreads)
        {
            return _verdict;
        }

        // The call blocks until the abort has taken effect.
        new Thread(() => _abort?.Invoke()) { IsBackground = true, Name = "abort" }.UnsafeStart();
        return null;
    }

    private string? FindExcess()
    {
        var heap = HasThreads ? 0 : GC.GetTotalMemory(forceFullCollection: false);
        var step = Scheduler?.Steps ?? 0;
        _heapAtStart ??= heap;
        if (step != _step || (HasThreads && Scheduler?.Current is null))
        {
            _step = step;
            _choices = choices?.Made.Count ?? 0;
            _heapAtStep = heap;
            _stalled = TimeSpan.Zero;
        }

        // All threads share the heap. Its growth counts if it spans one step, or if this thread has allocated as much.
        var hasAllocated = Scheduler?.AllocatedBytes - _allocatedBefore > limits.Bytes;
        var maxHeap = (hasAllocated ? _heapAtStart : _heapAtStep) + limits.Bytes;
        if (heap > maxHeap && HeapAfterCollection() > maxHeap)
        {
            return string.Create(
                CultureInfo.InvariantCulture,
                $"It holds more than {limits.Bytes >> 20:n0} MiB of memory. Look for a loop that allocates.");
        }

        var advice = HasThreads
            ? "a loop that never waits, or a blocking call to native code. The test process was terminated."
            : "a blocking call (Wait, Result, a sleep, a lock that is held), or a loop that only awaits completed "
                + "tasks, such as Task.Delay(0).";
        return _stalled < limits.StepTime ? null : string.Create(
            CultureInfo.InvariantCulture,
            $"It has run for {limits.StepTime.TotalSeconds:0.###} s of real time. Look for {advice}");
    }

    /// <summary>Collects once. <c>GetTotalMemory(true)</c> would repeat until the heap stops changing.</summary>
    private static long HeapAfterCollection()
    {
        GC.Collect();
        return GC.GetTotalMemory(forceFullCollection: false);
    }
}
