using System.Runtime.CompilerServices;

namespace Vigil.Sim.Engine;

/// <summary>Waits for several tasks to end. What follows does not depend on which of them ends last.</summary>
/// <remarks>
/// The step that continues is identified by the step that began to wait, so executions that differ only in the order
/// in which the tasks end are equivalent. With <c>Task.WhenAll</c> it would be identified by the last task. Only one
/// caller may wait.
/// </remarks>
internal sealed class Join(Scheduler scheduler, int tasks) : INotifyCompletion
{
    private static readonly SendOrPostCallback RunStep =
        static next => ((Action)(next ?? throw new InvalidOperationException()))();

    private readonly int _resource = scheduler.Causality.NewObject();
    private int _left = tasks;
    private Action? _goOn;

    public bool IsCompleted => _left == 0;

    public Join GetAwaiter() => this;

    public void GetResult()
    {
    }

    /// <summary>Runs one of the tasks. Must be called once for each task that the constructor was told of.</summary>
    public async Task RunAsync(Func<Task> body)
    {
        try
        {
            await body();
        }
        finally
        {
            scheduler.Touch(_resource, writes: false);
            _left--;
            if (_left == 0)
            {
                _goOn?.Invoke();
            }
        }
    }

    public void OnCompleted(Action continuation)
    {
        var lane = scheduler.Current ?? throw new InvalidOperationException(
            "A join was awaited outside a logical thread.");
        var (id, _) = scheduler.NextId();
        _goOn = () => scheduler.Post(
            lane,
            RunStep,
            continuation,
            new Footprint(_resource, Writes: true, Waits: true),
            (id, scheduler.CurrentStep));
    }
}
