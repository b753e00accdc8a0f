using Vigil.Sim.Concurrency.Results;

namespace Vigil.Sim.Concurrency;

/// <summary>Checks that some sequential order explains a concurrent history.</summary>
/// <remarks>
/// Some differences also occur in correct classes. For example, a pool can create a spare object, and a timer's
/// callback need not be atomic. Such a difference fails the test unless the test allows it.
/// </remarks>
/// <param name="specification">The declaration.</param>
/// <param name="history">The concurrent history.</param>
/// <param name="newRun">Creates a sequential run on a new instance.</param>
internal sealed class HistoryCheck(Specification specification, HistoryEntry[] history, Func<InstanceRun> newRun)
{
    /// <summary>How often a sequential order must give the same results before a race is reported.</summary>
    private const int DeterminismRuns = 12;

    private static readonly Differences[] OfResults =
        [Differences.Instances, Differences.ChangingSequences, Differences.PartialCallbacks, Differences.LiveObjects];

    /// <summary>Getters can block or have side effects, so they only run to confirm a failure.</summary>
    private bool _callsGetters;

    /// <summary>Checks the history.</summary>
    /// <exception cref="ConcurrencyException">No order explains the history.</exception>
    /// <exception cref="InvalidOperationException">The class is not deterministic.</exception>
    public async Task RunAsync()
    {
        var allReturned = !Array.Exists(history, static entry => entry.IsPending || entry.Result.Exception is not null);
        if (!specification.ComparesValues && allReturned)
        {
            return;
        }

        var rules = RulesFor(specification.Allowed);
        var search = NewSearch(rules);
        if (await search.FindAsync())
        {
            return;
        }

        if (!_callsGetters && Array.Exists(history, static entry => entry.Result.Snapshot is { HasHiddenData: true }))
        {
            // Equal values can have different private fields, as two slices of a buffer do.
            _callsGetters = true;
            await RunAsync();
            return;
        }

        if (specification.Allowed.HasFlag(Differences.LiveObjects) && await ExcusesUnstableValuesAsync(rules))
        {
            return;
        }

        var advice = await FindExcuseAsync() is { } excuse
            ? $"\nIf the class allows this difference, call Allow(Differences.{excuse})."
            : "";
        if (advice.Length == 0)
        {
            await CheckDeterminismAsync(search.Closest.Order, rules);
        }

        throw Describe(search, advice);
    }

    private OrderSearch NewSearch(Comparison[] rules) => new(history, newRun, rules, _callsGetters);

    private Comparison[] RulesFor(Differences allowed) => Array.ConvertAll(history, entry =>
    {
        var isExcused = Array.Exists(history, other => entry.Overlaps(other)
            && ((entry.Result.IsInterrupted && allowed.HasFlag(Differences.ChangingSequences))
                || (other.Duration > TimeSpan.Zero && allowed.HasFlag(Differences.PartialCallbacks))));
        return isExcused || !specification.ComparesValues ? Comparison.AnyValue
            : allowed.HasFlag(Differences.Instances) ? Comparison.Structure
            : Comparison.Identity;
    });

    /// <summary>Finds a further difference with which an order explains the history; null for none.</summary>
    private async Task<Differences?> FindExcuseAsync()
    {
        var strictest = RulesFor(specification.Allowed);
        foreach (var difference in specification.ComparesValues ? OfResults : [])
        {
            var rules = RulesFor(specification.Allowed | difference);
            try
            {
                if (difference == Differences.LiveObjects
                    ? await ExcusesUnstableValuesAsync(rules)
                    : !rules.SequenceEqual(strictest) && await NewSearch(rules).FindAsync())
                {
                    return difference;
                }
            }
            catch (TooManyOrdersException)
            {
                // The failure is already certain. This search could only have added advice.
                return null;
            }
        }

        return null;
    }

    /// <summary>Compares only the text of values whose further data is live or random.</summary>
    /// <returns>Whether an order then explains the history.</returns>
    private async Task<bool> ExcusesUnstableValuesAsync(Comparison[] rules)
    {
        if (!Array.Exists(history, static entry => entry.Result.Structure != entry.Result.Text))
        {
            return false;
        }

        var byText = NewSearch(Array.ConvertAll(rules, AtMostText));
        if (!await byText.FindAsync())
        {
            return false;
        }

        var (first, second) = (await RunInOrderAsync(byText.Order), await RunInOrderAsync(byText.Order));
        var unstable = Array.FindAll(byText.Order, entry => first[entry].HasChanged || history[entry].Result.HasChanged
            || first[entry].Properties != second[entry].Properties
            || (specification.CreateModel is not null && history[entry].Result.Snapshot is { HasCustomText: true }));
        Comparison[] relaxed = [.. rules.Select((rule, entry) => unstable.Contains(entry) ? AtMostText(rule) : rule)];
        return unstable is [_, ..] && await NewSearch(relaxed).FindAsync();

        static Comparison AtMostText(Comparison rule) => rule > Comparison.Text ? Comparison.Text : rule;
    }

    private ConcurrencyException Describe(OrderSearch search, string advice)
    {
        var (_, differing, expected) = search.Closest;
        var observed = history[differing];
        var numbers = new ObjectNumbers();
        var showsStructure = observed.Result.Text == expected.Text;
        var difference = search.DiffersInIdentity
            ? $"{observed} shares other objects with the other calls. Each # is the number of an object."
            : $"{observed} → {Format(expected)} (observed: {Format(observed.Result)})";
        return new ConcurrencyException(
            $"No sequential order of these calls has the same results:\n{HistoryTable.Of(history, null, Format)}\n"
            + $"In the closest order{(specification.CreateModel is null ? "" : " on the model")}: {difference}{advice}",
            observed.Result.Exception);

        string Format(CallResult result) => search.DiffersInIdentity
            ? result.Text + string.Concat(numbers.Of(result).Select(static number => $" #{number}"))
            : showsStructure ? result.Properties : result.Text;
    }

    private async Task CheckDeterminismAsync(int[] order, Comparison[] rules)
    {
        var first = await RunInOrderAsync(order);
        for (var run = 1; run < DeterminismRuns; run++)
        {
            var again = await RunInOrderAsync(order);
            var index = Array.FindIndex(order, one => !first[one].Matches(again[one], rules[one], _callsGetters));
            if (index >= 0)
            {
                var calls = string.Join("; ", order.Take(index + 1).Select(entry => history[entry]));
                throw new InvalidOperationException(
                    "The operations are not deterministic when they run sequentially, so their results cannot be "
                    + $"compared. On two new instances, the last call of `{calls}` gave "
                    + $"{first[order[index]].Properties} and {again[order[index]].Properties}. Keep static state and "
                    + "values that the factory draws at random out of the results, or use CheckInvariantAsync.");
            }
        }
    }

    private async Task<CallResult[]> RunInOrderAsync(int[] order)
    {
        var run = newRun();
        foreach (var index in order)
        {
            await run.RunAloneAsync(index);
        }

        CallResult[] results = [.. run.History.Select(static entry => entry.Result)];
        await run.CloseAsync();
        return results;
    }
}
