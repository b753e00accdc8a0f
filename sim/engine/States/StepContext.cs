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

    /// <summary>The tracked tasks that haven't ended.</summary>
    public IReadOnlyList<TrackedTask> Tasks => _tracked;

    /// <inheritdoc/>
    public override void Post(SendOrPostCallback d, object? state) => _pending.Add((d, state));

    /// <inheritdoc/>
    public Task Spawn(string name, Func<Task> body)
    {
        var task = RunLaterAsync();
        Track(task, name);
        return task;

        async Task RunLaterAsync()
        {
            await Task.Yield();
            await body();
        }
    }

    /// <summary>Makes <see cref="Run"/> throw the exception of a task, if the task ever fails.</summary>
    /// <param name="task">The task.</param>
    /// <param name="name">Its name in traces.</param>
    /// <param name="mustFinish">Whether it is a deadlock if the task can't finish.</param>
    public void Track(Task task, string name = "", bool mustFinish = false) =>
        _tracked.Add(new(task, name, mustFinish));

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

        while (_tracked.Find(static tracked => tracked.Task.IsCompleted) is { } ended)
        {
            _tracked.Remove(ended);
            ended.Task.GetAwaiter().GetResult();
        }
    }

    /// <summary>Runs a continuation, by its index from the oldest.</summary>
    public void RunNext(int index = 0) => Run(() => Continue(index));

    /// <summary>Names the task or the method that a continuation resumes.</summary>
    public string NameOf(int index) =>
        FindTask(_pending[index].State is Delegate next ? next.Target : _pending[index].State)
        ?? (CodeNames.OfContinuation(_pending[index].State) is [_, ..] method ? method : "a callback");

    /// <summary>Names the tracked task that is an object or awaits it; null if there is none.</summary>
    public string? FindTask(object? awaited) =>
        _tracked.Find(tracked => WaitDescription.ChainOf(tracked.Task).Contains(awaited))?.ToString();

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
    private sealed class TrackedTasks : List<TrackedTask>, IInterned
    {
        public long Number => this.Sum(static tracked => tracked.MustFinish ? 1L << 32 : 1);
    }
}

/// <summary>A task of a <see cref="StepContext"/>. See <see cref="StepContext.Track"/>.</summary>
internal sealed record TrackedTask(Task Task, string Name, bool MustFinish)
{
    /// <summary>Returns the name in quotes.</summary>
    public override string ToString() => $"\"{Name}\"";
}
