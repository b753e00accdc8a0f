namespace Vigil.Sim.Concurrency;

/// <summary>Makes the calls of a scenario on one instance, and records their history.</summary>
internal sealed class InstanceRun
{
    private readonly IScenarioHost _host;
    private readonly bool _isModel;
    private readonly HistoryEntry[] _history;
    private readonly CancellationTokenSource?[] _cancellations;
    private readonly object?[][] _arguments;
    private int _clock;

    /// <param name="instance">A new instance.</param>
    /// <param name="isModel">Whether the instance is the user's model.</param>
    /// <param name="entries">The entries of the scenario, none of which has started.</param>
    /// <param name="host">Runs the calls.</param>
    public InstanceRun(object instance, bool isModel, HistoryEntry[] entries, IScenarioHost host)
    {
        (Instance, _isModel, _host, _history) = (instance, isModel, host, [.. entries]);
        _cancellations = Array.ConvertAll(
            entries, static entry => entry.Call.Operation.IsCancelable ? new CancellationTokenSource() : null);
        _arguments = [.. entries.Select(ArgumentsOf)];
    }

    /// <summary>The instance.</summary>
    public object Instance { get; }

    /// <summary>The entries of the scenario, with what has happened so far.</summary>
    public IReadOnlyList<HistoryEntry> History => _history;

    /// <summary>Whether any call has started but not ended.</summary>
    public bool IsPending() => Array.Exists(_history, static entry => entry.IsPending);

    /// <summary>Starts an entry alone, and waits until it has ended or is blocked.</summary>
    public Task RunAloneAsync(int index) => _host.RunAsync(() => ExecuteAsync(index), IsPending);

    /// <summary>Runs an entry on the current thread. An exception becomes its result.</summary>
    public async Task ExecuteAsync(int index)
    {
        var entry = _history[index] = _history[index] with { Start = Interlocked.Increment(ref _clock) };
        CallResult result;
        try
        {
            result = _host.Capture(await InvokeAsync(entry, _arguments[index]));
        }
        catch (Exception exception)
        {
            result = CallResult.Threw(exception);
        }

        if (!_host.IsOver)
        {
            _history[index] = entry with { End = Interlocked.Increment(ref _clock), Result = result };
        }
    }

    /// <summary>Cancels pending calls and disposes the instance, so that its threads and timers end.</summary>
    public Task CloseAsync() => IsPending() || Instance is IDisposable or IAsyncDisposable
        ? _host.RunAsync(CleanUpAsync, static () => false)
        : Task.CompletedTask;

    private object?[] ArgumentsOf(HistoryEntry entry, int index)
    {
        var values = entry.Call.Arguments.Select(static argument => argument.NewValue());
        return [Instance, .. values, _cancellations[index]?.Token];
    }

    private ValueTask<object?> InvokeAsync(HistoryEntry entry, object?[] arguments)
    {
        if (entry.Cancels is { } target)
        {
            _cancellations[target]?.Cancel();
            return new ValueTask<object?>(Function.Void);
        }

        var operation = entry.Call.Operation;
        return (_isModel ? operation.Model ?? operation.Function : operation.Function).InvokeAsync(arguments);
    }

    private async Task CleanUpAsync()
    {
        try
        {
            Array.ForEach(_cancellations, static source => source?.Cancel());
            if (Instance is IAsyncDisposable disposable)
            {
                await disposable.DisposeAsync();
            }
            else
            {
                (Instance as IDisposable)?.Dispose();
            }
        }
        catch (Exception exception)
        {
            // A scenario can end in any state, such as with a lock held. Declare Dispose as an operation to test it.
            Console.WriteLine($"The cleanup after a scenario failed: {exception.GetType().Name}: {exception.Message}");
        }
    }
}
