using Vigil.Sim.Concurrency.Results;
using Vigil.Sim.Engine;
using Vigil.Sim.RaceFinder;

namespace Vigil.Sim.Concurrency;

/// <summary>Runs a scenario concurrently, and checks its history.</summary>
internal sealed class ScenarioCheck
{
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
    public IEnumerable<EndedCall> EndedCalls =>
        from entry in Run.History
        where entry is { Cancels: null, Duration: null, End: not HistoryEntry.Never }
        where !ReferenceEquals(entry.Result, CallResult.Skipped)
        let result = entry.Result
        let isTaken = _specification.Operations.Any(other => other.TakenResult?.IsInstanceOfType(result.Value) == true)
        select new EndedCall(entry.Call.Operation.Source, result.Structure, result.Exception?.GetType().Name)
        {
            HasData = result.Kind == ResultKind.Value && result.Structure != result.Snapshot?.OpaqueType,
            ExpectsValues = _specification.ComparesValues,
            OpaqueType = isTaken ? null : result.Snapshot?.OpaqueType,
        };

    /// <inheritdoc cref="GeneratedInput.Outcome"/>
    public string Outcome => string.Join(
        ' ',
        Run.History.Where(static entry => entry.Phase == Phase.Parallel).OrderBy(static entry => entry.Start)
            .Select(static entry => $"{entry.Call.Operation.Number}:{entry.Result.Class}"));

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
        var blocked = Run.IsPending() ? Run.CopyHistory() : null;
        CheckInvariant();
        await RunAloneAsync(Phase.After);
        var history = Run.CopyHistory();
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
        var run = new InstanceRun(_specification, isModel: false, _entries, _host);
        if (_run.IsValueCreated && run.Instance == Run.Instance)
        {
            throw new InvalidOperationException(
                "The factory returned the same instance twice. Create a new instance on every call.");
        }

        return run;
    }

    private InstanceRun NewSequentialRun() =>
        _specification.CreateModel is null ? NewRun() : new(_specification, isModel: true, _entries, _host);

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
        var byKind = parallel.ToLookup(index => _entries[index].Call.Operation.IsTimeStep);
        var threads = byKind[false].GroupBy(index => _entries[index].Thread)
            .Select(Func<Task> (calls) => () => RunThreadAsync([.. calls]));

        // Time passes before the threads start. The timers' callbacks race with the calls, but no call times out.
        var timeSteps = byKind[true].ToList();
        timeSteps.ForEach(Run.BeginTimeStep);
        _isParallel = true;
        await _host.RunParallelAsync([.. threads], Run.IsPending);
        _isParallel = false;
        timeSteps.ForEach(index => Run.End(index, CallResult.Void));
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

    private Task CheckOrderAsync(HistoryEntry[] history) =>
        new HistoryCheck(_specification, history, NewSequentialRun).RunAsync();
}
