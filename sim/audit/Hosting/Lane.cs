using System.Collections.Concurrent;
using Vigil.Seams;
using Vigil.Sim.Harness;

namespace Vigil.Sim.Audit;

/// <summary>A single thread that runs all asynchronous code of a round.</summary>
/// <remarks>
/// The history recorder and the simulator's clients are not thread-safe. Running on one thread also makes the
/// recorded order consistent with real time: a call is recorded before it is sent, and its end after the response has
/// arrived. The client library stays on it, as in a simulation, since it reports to the recorder too.
/// </remarks>
internal sealed class Lane : SynchronizationContext, IControlledContext, ISpawner, IDisposable
{
    private readonly BlockingCollection<(SendOrPostCallback Callback, object? State)> _steps = [];
    private readonly Thread _thread;
    private bool _isOver;

    public Lane()
    {
        _thread = new Thread(Run) { IsBackground = true, Name = "clients" };
        _thread.Start();
    }

    /// <summary>Creates a history in real time, which throws when another thread records in it.</summary>
    public HistoryRecorder NewHistory() => new(TimeProvider.System)
    {
        OnRecorded = _ =>
            Invariant.Holds(Thread.CurrentThread == _thread, "Only the logical thread records the history."),
    };

    /// <inheritdoc/>
    public Task Spawn(string name, Func<Task> body)
    {
        var end = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        Post(_ => _ = RunAsync(body, end), null);
        return end.Task;
    }

    public override void Post(SendOrPostCallback d, object? state)
    {
        // Continuations posted after the end are never run. They belong to abandoned calls that nobody awaits.
        _steps.Add((d, state));
    }

    public override void Send(SendOrPostCallback d, object? state) =>
        throw new NotSupportedException("Nothing waits for the lane from outside.");

    public void Dispose()
    {
        Post(_ => _isOver = true, null);
        _thread.Join();
    }

    private static async Task RunAsync(Func<Task> body, TaskCompletionSource end)
    {
        try
        {
            await body();
            end.TrySetResult();
        }
        catch (Exception failure)
        {
            end.TrySetException(failure);
        }
    }

    private void Run()
    {
        SetSynchronizationContext(this);
        while (!_isOver)
        {
            var (callback, state) = _steps.Take();
            callback(state);
        }
    }
}
