using Vigil.Sim.Concurrency.Results;

namespace Vigil.Sim.Concurrency;

/// <summary>Thrown when a history has too many sequential orders to try them all.</summary>
internal sealed class TooManyOrdersException(int maxOrders) : Exception(
    $"A scenario has more than {maxOrders} sequential orders. Use WithMaxCalls to make scenarios smaller.");

/// <summary>Searches for a sequential order of calls that explains a concurrent history.</summary>
/// <remarks>
/// This is the depth-first search of Wing and Gong (1993). An instance cannot be copied, so backtracking repeats the
/// calls on a new instance. A call that blocks stays pending, and a later call may complete it.
/// </remarks>
/// <param name="history">The concurrent history.</param>
/// <param name="newRun">Creates a run on a new instance.</param>
/// <param name="comparisons">How the value of each entry is compared.</param>
/// <param name="callsGetters">Whether different private fields match if the properties are equal.</param>
internal sealed class OrderSearch(
    HistoryEntry[] history, Func<InstanceRun> newRun, Comparison[] comparisons, bool callsGetters)
{
    private const int MaxRuns = 50_000;

    /// <summary>The started entries. Calls most often take effect in the order in which they end.</summary>
    private readonly int[] _started =
        [.. Enumerable.Range(0, history.Length).Where(i => history[i].HasStarted).OrderBy(i => history[i].End)];

    private readonly List<int> _order = [];
    private InstanceRun _run = newRun();

    /// <summary>The history of the last run, before its cleanup ended the pending calls; null until then.</summary>
    private HistoryEntry[]? _results;
    private bool _hasBacktracked;
    private int _runs = 1;

    /// <summary>The longest order that was tried, and the entry whose result differed at its end.</summary>
    public (int[] Order, int Entry, CallResult Result) Closest { get; private set; } = ([], 0, CallResult.Pending);

    /// <summary>The order that explains the history, after it was found.</summary>
    public int[] Order => [.. _order];

    /// <summary>Whether the values of <see cref="Closest"/> differ only in which objects they share.</summary>
    public bool DiffersInIdentity { get; private set; }

    /// <summary>Returns whether some order explains the history.</summary>
    /// <exception cref="TooManyOrdersException">The search has reached its limit.</exception>
    public async Task<bool> FindAsync()
    {
        var isFound = await ExtendAsync();
        _results = [.. _run.History];
        await _run.CloseAsync();
        return isFound;
    }

    private async Task<bool> ExtendAsync()
    {
        if (_order.Count == _started.Length)
        {
            return Agrees(mustHaveEnded: static _ => true);
        }

        foreach (var next in Array.FindAll(_started, MayBeNext))
        {
            await RestoreAsync();
            if (!Agrees(mustHaveEnded: earlier => Precedes(earlier, next)))
            {
                continue;
            }

            _order.Add(next);
            await _run.RunAloneAsync(next);
            if (Agrees(mustHaveEnded: static _ => false) && await ExtendAsync())
            {
                return true;
            }

            _order.RemoveAt(_order.Count - 1);
            _hasBacktracked = true;
        }

        return false;
    }

    private bool MayBeNext(int entry) =>
        !_order.Contains(entry) && !Array.Exists(_started, other => Precedes(other, entry) && !_order.Contains(other));

    /// <summary>Cancellation is cooperative, so it may take effect until the canceled call ends.</summary>
    private bool Precedes(int first, int second)
    {
        var end = Math.Max(history[first].End, history[history[first].Cancels ?? first].End);
        return end < history[second].Start;
    }

    /// <summary>Compares the results of the entries that have ended, or that must have ended by now.</summary>
    private bool Agrees(Func<int, bool> mustHaveEnded)
    {
        if (FindDifference(comparisons, mustHaveEnded) is not var (entry, isIdentity))
        {
            return true;
        }

        if (_order.Count > Closest.Order.Length)
        {
            (Closest, DiffersInIdentity) = (([.. _order], entry, _run.History[entry].Result), isIdentity);
        }

        return false;
    }

    private (int Entry, bool IsIdentity)? FindDifference(Comparison[] rules, Func<int, bool> mustHaveEnded)
    {
        (ObjectNumbers Observed, ObjectNumbers Sequential)? numbers = null;
        foreach (var entry in _order)
        {
            var (observed, sequential) = (history[entry].Result, (_results ?? _run.History)[entry]);
            if (sequential.IsPending && !mustHaveEnded(entry))
            {
                continue;
            }

            if (!observed.Matches(sequential.Result, rules[entry], callsGetters))
            {
                return (entry, IsIdentity: false);
            }

            if (rules[entry] == Comparison.Identity && observed.Snapshot is { Objects.Count: > 0 })
            {
                var (ofObserved, ofSequential) = numbers ??= (new(), new());
                if (!ofObserved.Of(observed).SequenceEqual(ofSequential.Of(sequential.Result)))
                {
                    return (entry, IsIdentity: true);
                }
            }
        }

        return null;
    }

    /// <summary>After backtracking, repeats the current order on a new instance.</summary>
    private async Task RestoreAsync()
    {
        if (!_hasBacktracked)
        {
            return;
        }

        await _run.CloseAsync();
        _run = ++_runs <= MaxRuns ? newRun() : throw new TooManyOrdersException(MaxRuns);
        _hasBacktracked = false;
        foreach (var entry in _order)
        {
            await _run.RunAloneAsync(entry);
        }
    }
}
