using Vigil.Sim.Control.Tests;

namespace Vigil.Sim.Concurrency;

/// <summary>Runs a scenario concurrently, and checks its history.</summary>
internal sealed class ScenarioCheck
{
    /// <summary>How often a sequential order must give the same results before a race is reported.</summary>
    private const int DeterminismRuns = 12;

    private readonly Specification _specification;
    private readonly IScenarioHost _host;
    private readonly HistoryEntry[] _entries;
    private readonly Lazy<InstanceRun> _run;
    private bool _isParallel;

    public ScenarioCheck(Specification specification, Scenario scenario, IScenarioHost host)
    {
        (_specification, _host, _entries) = (specification, host, HistoryEntry.AllOf(scenario));
        _run = new Lazy<InstanceRun>(NewRun, isThreadSafe: false);
    }

    /// <summary>The calls that have ended so far.</summary>
    public IEnumerable<HistoryEntry> EndedCalls =>
        Run.History.Where(static entry => entry is { Cancels: null, End: not HistoryEntry.Never });

    private InstanceRun Run => _run.Value;

    /// <summary>The calls so far, as a table.</summary>
    public string Describe() => _run.IsValueCreated ? HistoryTable.Of(Run.History, pending: "running") : "";

    /// <summary>Runs and checks the scenario.</summary>
    /// <exception cref="ConcurrencyException">The check failed.</exception>
    /// <exception cref="InvalidOperationException">The class is not deterministic.</exception>
    public async Task RunAsync()
    {
        await RunAloneAsync(Phase.Before);
        await RunThreadsAsync();

        // A later call could hide a lost wake-up.
        HistoryEntry[]? blocked = Run.IsPending() ? [.. Run.History] : null;
        CheckInvariant();
        await RunAloneAsync(Phase.After);
        HistoryEntry[] history = [.. Run.History];
        CheckInvariant();
        await Run.CloseAsync();
        CheckAssertions(history);
        if (blocked is not null)
        {
            await CheckOrderAsync(blocked);
        }

        await CheckOrderAsync(history);
    }

    /// <summary>A failed assertion is not a result, even if it fails in a sequential order too.</summary>
    private static void CheckAssertions(HistoryEntry[] history)
    {
        var failed = history.Select(static entry => entry.Result.Exception).OfType<Exception>()
            .FirstOrDefault(static exception => TestFrameworks.Contain(exception.GetType().Module.ScopeName));
        if (failed is not null)
        {
            throw new ConcurrencyException($"An assertion failed in these calls:\n{HistoryTable.Of(history)}", failed);
        }
    }

    private InstanceRun NewRun()
    {
        var instance = _specification.Create();
        if (_run.IsValueCreated && instance == Run.Instance)
        {
            throw new InvalidOperationException(
                "The factory returned the same instance twice. Create a new instance on every call.");
        }

        return new InstanceRun(instance, isModel: false, _entries, _host);
    }

    private InstanceRun NewSequentialRun() =>
        _specification.CreateModel is { } create ? new(create(), isModel: true, _entries, _host) : NewRun();

    private IEnumerable<int> Find(Func<HistoryEntry, bool> matches) =>
        Enumerable.Range(0, _entries.Length).Where(index => matches(_entries[index]));

    /// <summary>An operation that is restricted to a thread cannot start while that thread is blocked.</summary>
    private bool MayStart(int index) => _entries[index].Call.Operation.Thread is not { } thread
        || !Run.History.Any(other => other.IsPending && other.Cancels is null && other.Call.Operation.Thread == thread);

    private async Task RunAloneAsync(Phase phase)
    {
        foreach (var index in Find(entry => entry.Phase == phase).Where(MayStart))
        {
            await Run.RunAloneAsync(index);
        }
    }

    /// <summary>Runs the threads, and cancels the calls that are blocked from before.</summary>
    private async Task RunThreadsAsync()
    {
        var history = Run.History;
        var parallel = Find(
            entry => entry.Cancels is { } call ? history[call].IsPending : entry.Phase == Phase.Parallel);
        var threads = parallel.GroupBy(index => _entries[index].Thread)
            .Select(Func<Task> (calls) => () => RunThreadAsync([.. calls]));
        _isParallel = true;
        await _host.RunParallelAsync([.. threads], Run.IsPending);
        _isParallel = false;
    }

    private async Task RunThreadAsync(int[] calls)
    {
        foreach (var index in calls)
        {
            if (index != calls[0])
            {
                await _host.BetweenCallsAsync();
            }

            var entry = _entries[index];
            if (!_isParallel || (entry.Cancels is null && !MayStart(index)))
            {
                continue;
            }

            if (entry is { Call.IsCanceled: true, Cancels: null })
            {
                _host.Start(() => RunThreadAsync([.. Find(other => other.Cancels == index)]));
            }

            _host.Announce(entry);
            await Run.ExecuteAsync(index);
        }
    }

    private void CheckInvariant()
    {
        if (_specification.Invariant is not var (source, holds))
        {
            return;
        }

        bool isValid;
        try
        {
            isValid = holds(Run.Instance);
        }
        catch (Exception exception) when (!_host.IsOver)
        {
            throw Violation(exception);
        }

        if (!isValid)
        {
            throw Violation(cause: null);
        }

        ConcurrencyException Violation(Exception? cause) =>
            new($"The invariant `{source}` is violated after these calls:\n{HistoryTable.Of(Run.History)}", cause);
    }

    private async Task CheckOrderAsync(HistoryEntry[] history)
    {
        var comparesValues = _specification.Invariant is null;
        var allReturned = !Array.Exists(history, static entry => entry.IsPending || entry.Result.Exception is not null);
        if (!comparesValues && allReturned)
        {
            return;
        }

        var search = new OrderSearch(history, NewSequentialRun, comparesValues);
        if (await search.FindAsync())
        {
            return;
        }

        var (order, differing, expected) = search.Closest;
        await CheckDeterminismAsync(order, comparesValues);
        var observed = history[differing];
        throw new ConcurrencyException(
            $"No sequential order of these calls has the same results:\n{HistoryTable.Of(history)}\n"
            + $"In the closest order{(_specification.CreateModel is null ? "" : " on the model")}: "
            + $"{observed} → {expected.Text} (observed: {observed.Result.Text})",
            observed.Result.Exception);
    }

    private async Task CheckDeterminismAsync(int[] order, bool comparesValues)
    {
        var first = await RunInOrderAsync(order);
        for (var run = 1; run < DeterminismRuns; run++)
        {
            var again = await RunInOrderAsync(order);
            var index = Array.FindIndex(order, entry => !first[entry].Matches(again[entry], comparesValues));
            if (index >= 0)
            {
                var calls = string.Join("; ", order.Take(index + 1).Select(entry => _entries[entry]));
                throw new InvalidOperationException(
                    "The operations are not deterministic when they run sequentially, so their results cannot be "
                    + $"compared. On two new instances, the last call of `{calls}` gave {first[order[index]].Text} and "
                    + $"{again[order[index]].Text}. Keep times, random values and static state out of the results, "
                    + "or use CheckInvariantAsync.");
            }
        }
    }

    private async Task<CallResult[]> RunInOrderAsync(int[] order)
    {
        var run = NewSequentialRun();
        foreach (var index in order)
        {
            await run.RunAloneAsync(index);
        }

        CallResult[] results = [.. run.History.Select(static entry => entry.Result)];
        await run.CloseAsync();
        return results;
    }
}
