namespace Vigil.Sim.RaceFinder;

/// <summary>
/// Detects when an <c>async void</c> method ends, and what it throws: .NET reports that only to the synchronization
/// context in which the method begins.
/// </summary>
/// <remarks>Thread-safe.</remarks>
internal sealed class AsyncVoidContext : SynchronizationContext
{
    private readonly TaskCompletionSource _end = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>The number of running methods. The call itself counts as one.</summary>
    private int _running = 1;

    private Exception? _failure;

    private AsyncVoidContext()
    {
    }

    /// <summary>
    /// Calls a method, and waits for its end and that of all <c>async void</c> methods that it calls.
    /// </summary>
    public static async Task RunAsync(Action method)
    {
        var context = new AsyncVoidContext();
        context.Run(static method => ((Action?)method)?.Invoke(), method);
        await context._end.Task;
    }

    /// <inheritdoc/>
    public override void OperationStarted() => Interlocked.Increment(ref _running);

    /// <inheritdoc/>
    public override void OperationCompleted()
    {
        if (Interlocked.Decrement(ref _running) > 0)
        {
            return;
        }

        if (_failure is { } failure)
        {
            _end.TrySetException(failure);
        }
        else
        {
            _end.TrySetResult();
        }
    }

    /// <inheritdoc/>
    public override void Post(SendOrPostCallback d, object? state)
    {
        OperationStarted();
        ThreadPool.QueueUserWorkItem(_ => Run(d, state));
    }

    /// <inheritdoc/>
    public override SynchronizationContext CreateCopy() => this;

    private void Run(SendOrPostCallback what, object? state)
    {
        var before = Current;
        SetSynchronizationContext(this);
        try
        {
            what(state);
        }
        catch (Exception failure)
        {
            Interlocked.CompareExchange(ref _failure, failure, null);
        }
        finally
        {
            SetSynchronizationContext(before);
            OperationCompleted();
        }
    }
}
