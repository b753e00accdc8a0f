using System.Globalization;

namespace Vigil.Sim.Engine;

/// <summary>What the <see cref="Watchdog"/> knows about an execution, which it polls from another thread.</summary>
internal sealed class GuardedExecution(ExecutionLimits limits)
{
    private ChoiceStream? _stream;
    private ulong? _seed;
    private int _marks;
    private bool _isInMarkedStep;
    private int? _step;
    private int _choices;
    private long? _heapAtStart;
    private long _heapAtStep;
    private TimeSpan _stalled;
    private long _allocatedBefore;
    private bool _hasUsedUpHeap;

    /// <summary>The limits of the execution.</summary>
    public ExecutionLimits Limits => limits;

    /// <summary>The scheduler of the execution. Without one, the whole execution counts as one step.</summary>
    public Scheduler? Scheduler { get; private set; }

    /// <summary>Whether <see cref="MarkStep"/> counts the steps, in place of a scheduler.</summary>
    public bool MarksSteps { get; init; }

    /// <summary>The failure of an execution that has used up the heap; null for any other execution.</summary>
    public RunawayException? Exhaustion => _hasUsedUpHeap ? Fail(DescribeExcess(), keepsAllocating: true) : null;

    /// <summary>The race finder's process has a heap limit, and is terminated after a step that doesn't end.</summary>
    private static bool HasThreads => Scheduler.Threads is not null;

    /// <summary>Notes what is running. The parameters are those of <see cref="Watchdog.Guard"/>.</summary>
    public void Watch(Scheduler? scheduler, ChoiceStream? choices, ulong? seed)
    {
        // The race finder's executions follow each other, and their steps have the same numbers.
        _step = null;
        Scheduler = scheduler ?? Scheduler;
        _stream = choices ?? _stream;
        _seed = HasThreads ? seed : seed ?? _seed;
    }

    /// <summary>Notes that the calling thread begins the execution.</summary>
    public void Begin() => _allocatedBefore = GC.GetAllocatedBytesForCurrentThread();

    /// <summary>Notes that a step begins or ends.</summary>
    public void MarkStep(bool isRunning)
    {
        (_marks, _isInMarkedStep) = (unchecked(_marks + 1), isRunning);
        Begin();
    }

    /// <summary>Notes that an allocation of the execution has failed. This method allocates nothing.</summary>
    public void NoteLackOfMemory() => _hasUsedUpHeap |= !HasThreads
        && (_isInMarkedStep || !MarksSteps)
        && GC.GetAllocatedBytesForCurrentThread() - _allocatedBefore > limits.Bytes
        && GC.GetTotalMemory(forceFullCollection: false) > limits.Bytes;

    /// <summary>Checks the limits.</summary>
    /// <param name="waited">The time since the last poll, as far as it counts.</param>
    /// <returns>The failure; null while the execution is within its limits.</returns>
    public RunawayException? Poll(TimeSpan waited)
    {
        var heap = HasThreads ? 0 : GC.GetTotalMemory(forceFullCollection: false);
        var isBetweenSteps = MarksSteps ? !_isInMarkedStep : HasThreads && Scheduler?.Current is null;
        int? step = isBetweenSteps ? null : Scheduler?.Steps ?? _marks;
        _heapAtStart ??= heap;
        _stalled += waited;
        if (step is null || step != _step)
        {
            _step = step;
            _choices = _stream?.Made.Count ?? 0;
            _heapAtStep = heap;
            _stalled = TimeSpan.Zero;
        }

        // All threads share the heap. Its growth counts if it spans one step, or if these steps have allocated as much.
        var isInOneStep = !(Scheduler?.AllocatedBytes > limits.Bytes) || heap - _heapAtStep > limits.Bytes;
        var maxHeap = (isInOneStep ? _heapAtStep : _heapAtStart) + limits.Bytes;
        if (heap > maxHeap && HeapAfterCollection() > maxHeap)
        {
            return Fail(DescribeExcess(), keepsAllocating: isInOneStep);
        }

        return _stalled < limits.StepTime ? null : Fail(DescribeStall(limits.StepTime), keepsAllocating: false);
    }

    private static string DescribeStall(TimeSpan time) =>
        string.Create(CultureInfo.InvariantCulture, $"It has run for {time.TotalSeconds:0.###} s of real time. ")
        + (HasThreads
            ? "Look for a loop that never waits, or a blocking call to native code. The test process was terminated."
            : "Look for a blocking call (Wait, Result, a sleep, a lock that is held), or a loop that only awaits "
                + "completed tasks, such as Task.Delay(0). Its thread can't be stopped, and has the lowest priority: "
                + $"`dotnet-stack report -p {Environment.ProcessId}` shows where it is.");

    /// <summary>Collects once. <c>GetTotalMemory(true)</c> would repeat until the heap stops changing.</summary>
    private static long HeapAfterCollection()
    {
        GC.Collect();
        return GC.GetTotalMemory(forceFullCollection: false);
    }

    private string DescribeExcess() => string.Create(
        CultureInfo.InvariantCulture,
        $"It holds more than {limits.Bytes >> 20:n0} MiB of memory. Look for a loop that allocates.");

    private RunawayException Fail(string excess, bool keepsAllocating)
    {
        var what = Scheduler is { Current: not null } scheduler
            ? $"Step {scheduler.Steps} does not end: {scheduler.DescribeStep()}."
            : "The execution does not end.";
        return new RunawayException($"{what} {excess}", _stream?.Made.CopySoFar(_choices) ?? [], _seed)
        {
            KeepsAllocating = keepsAllocating,
        };
    }
}
