using Vigil.Sim.Concurrency.Results;
using Vigil.Sim.RaceFinder;

namespace Vigil.Sim.Concurrency;

/// <summary>Makes the calls of a scenario on one instance, and records their history.</summary>
internal sealed class InstanceRun
{
    private readonly IScenarioHost _host;
    private readonly bool _isModel;
    private readonly ResultReader _results;
    private readonly HistoryEntry[] _entries;
    private readonly HistoryEntry[] _history;
    private readonly ScenarioCall?[] _calls;
    private readonly CancellationTokenSource?[] _cancellations;
    private readonly object?[][] _arguments;
    private int _clock;

    /// <param name="specification">The declaration.</param>
    /// <param name="isModel">Whether the calls are made on the user's model.</param>
    /// <param name="entries">The entries of the scenario. The first run adds the durations of time steps.</param>
    /// <param name="host">Runs the calls.</param>
    public InstanceRun(Specification specification, bool isModel, HistoryEntry[] entries, IScenarioHost host)
    {
        Instance = host.Create((isModel ? specification.CreateModel : null) ?? specification.Create);
        (_isModel, _host, _entries, _history) = (isModel, host, entries, [.. entries]);
        _results = new ResultReader(host, Instance, hasTypes: specification.CreateModel is null);
        _calls = new ScenarioCall?[entries.Length];
        _cancellations = Array.ConvertAll(
            entries, static entry => entry.Call.Operation.IsCancelable ? new CancellationTokenSource() : null);
        _arguments = [.. entries.Select(ArgumentsOf)];
    }

    /// <summary>The instance.</summary>
    public object Instance { get; }

    /// <summary>The entries of the scenario, with what has happened so far.</summary>
    public IReadOnlyList<HistoryEntry> History => _history;

    /// <summary>Copies the history, with the locations of endless loops.</summary>
    public HistoryEntry[] CopyHistory() =>
        [.. _history.Select((entry, index) => entry.IsPending ? entry with { Loop = _calls[index]?.Loop } : entry)];

    /// <summary>Whether any call has started but not ended.</summary>
    public bool IsPending() =>
        Array.Exists(_history, static entry => entry is { IsPending: true, Duration: null });

    /// <summary>Starts an entry alone, and waits until it has ended or is blocked.</summary>
    public Task RunAloneAsync(int index) => _host.RunAsync(() => ExecuteAsync(index), IsPending);

    /// <summary>Runs an entry on the current thread. An exception becomes its result.</summary>
    public async Task ExecuteAsync(int index)
    {
        if (_history[index].Call.Operation.IsTimeStep)
        {
            BeginTimeStep(index);
            End(index, CallResult.Void);
            return;
        }

        var entry = _history[index] = _history[index] with { Start = Interlocked.Increment(ref _clock) };
        _calls[index] = _host.Enter(index);
        var taken = entry.Producer is { } producer ? _history[producer].Result.Value : null;
        var arguments = taken is null ? _arguments[index] : [Instance, taken];
        CallResult result;
        try
        {
            result = entry.Producer is not null && taken is null
                ? CallResult.Skipped
                : await _results.ReadAsync(await InvokeAsync(entry, arguments));
        }
        catch (Exception exception)
        {
            result = CallResult.Threw(exception);
        }

        End(index, result);
    }

    /// <summary>Advances the clocks. The step lasts until the caller ends it, after the callbacks of timers.</summary>
    public void BeginTimeStep(int index)
    {
        var withoutTimer = TimeSpan.FromMilliseconds(Convert.ToInt32(_arguments[index][1], provider: null));
        var duration = _host.PassTime(_entries[index].Duration, withoutTimer);
        _entries[index] = _entries[index] with { Duration = duration };
        _history[index] = _entries[index] with { Start = Interlocked.Increment(ref _clock) };
    }

    /// <summary>Records the end of an entry.</summary>
    public void End(int index, CallResult result)
    {
        if (!_host.IsOver)
        {
            _history[index] = _history[index] with { End = Interlocked.Increment(ref _clock), Result = result };
        }
    }

    /// <summary>Cancels pending calls and disposes the instance, so that its threads and timers end.</summary>
    public async Task CloseAsync()
    {
        if (IsPending() || Instance is IDisposable or IAsyncDisposable)
        {
            await _host.RunAsync(CleanUpAsync, static () => false);
        }

        Array.ForEach(_calls, static call => call?.IsAbandoned = true);
    }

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
