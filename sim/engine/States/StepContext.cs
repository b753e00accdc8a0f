using Vigil.Seams;

namespace Vigil.Sim.Engine;

/// <summary>Keeps the continuations of async code until an action runs them. They are part of the state.</summary>
internal sealed class StepContext : SynchronizationContext, IControlledContext, ISpawner
{
    /// <summary>Code that continues this often without an input is in an endless loop.</summary>
    private const int MaxContinuations = 10_000;

    private readonly List<(SendOrPostCallback Callback, object? State)> _pending = [];
    private readonly TrackedTasks _tracked = [];

    /// <summary>Whether a continuation can run.</summary>
    public bool HasWork => _pending.Count > 0;

    /// <summary>The number of continuations that can run.</summary>
    public int Pending => _pending.Count;

    /// <summary>Whether all tracked tasks have ended.</summary>
    public bool IsFinished => _tracked.Count == 0;

    /// <inheritdoc/>
    public override void Post(SendOrPostCallback d, object? state) => _pending.Add((d, state));

    /// <inheritdoc/>
    public Task Spawn(string name, Func<Task> body)
    {
        var task = RunLaterAsync();
        Track(task);
        return task;

        async Task RunLaterAsync()
        {
            await Task.Yield();
            await body();
        }
    }

    /// <summary>Makes <see cref="Run"/> throw the exception of a task, if the task ever fails.</summary>
    public void Track(Task task) => _tracked.Add(task);

    /// <summary>Runs code in this context. Continuations that the code posts stay pending.</summary>
    public void Run(Action code)
    {
        var previous = Current;
        SetSynchronizationContext(this);
        try
        {
            code();
        }
        finally
        {
            SetSynchronizationContext(previous);
        }

        while (_tracked.Find(static task => task.IsCompleted) is { } ended)
        {
            _tracked.Remove(ended);
            ended.GetAwaiter().GetResult();
        }
    }

    /// <summary>Runs a continuation, by its index from the oldest.</summary>
    public void RunNext(int index = 0) => Run(() => Continue(index));

    /// <summary>Returns the async method that a continuation resumes; empty if it resumes none.</summary>
    public string NameOf(int index) => CodeNames.OfContinuation(_pending[index].State);

    /// <summary>Runs code, and then runs continuations until every task waits for an input.</summary>
    public void RunUntilIdle(Action code) => Run(() =>
    {
        code();
        for (var count = 0; HasWork; count++)
        {
            Invariant.Holds(count < MaxContinuations, "Async code keeps running without an input.");
            Continue(index: 0);
        }
    });

    private void Continue(int index)
    {
        var (callback, state) = _pending[index];
        _pending.RemoveAt(index);
        callback(state);
    }

    /// <summary>The order of the tasks has no effect. The hash reaches each task through whatever it awaits.</summary>
    private sealed class TrackedTasks : List<Task>, IInterned
    {
        public long Number => Count;
    }
}
