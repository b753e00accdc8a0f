using Vigil.Sim.Concurrency.Results;

namespace Vigil.Sim.Concurrency;

/// <summary>Checks that some sequential order explains a concurrent history.</summary>
/// <remarks>
/// Some differences also occur in correct classes. For example, a pool can create a spare object, and a timer's
/// callback need not be atomic. Unless the test is strict, such a difference is only a warning.
/// </remarks>
/// <param name="specification">The declaration.</param>
/// <param name="history">The concurrent history.</param>
/// <param name="newRun">Creates a sequential run on a new instance.</param>
internal sealed class HistoryCheck(Specification specification, HistoryEntry[] history, Func<InstanceRun> newRun)
{
    /// <summary>How often a sequential order must give the same results before a race is reported.</summary>
    private const int DeterminismRuns = 12;

    private readonly Comparison _strictest = specification.ComparesValues ? Comparison.Identity : Comparison.AnyValue;

    /// <summary>Getters can block or have side effects, so they only run to confirm a failure.</summary>
    private bool _callsGetters;

    /// <summary>Checks the history.</summary>
    /// <returns>Describes a difference that the test tolerates; null if there is none.</returns>
    /// <exception cref="ConcurrencyException">No order explains the history.</exception>
    /// <exception cref="InvalidOperationException">The class is not deterministic.</exception>
    public async Task<string?> RunAsync()
    {
        var allReturned = !Array.Exists(history, static entry => entry.IsPending || entry.Result.Exception is not null);
        if (!specification.ComparesValues && allReturned)
        {
            return null;
        }

        var strict = Array.ConvertAll(history, _ => _strictest);
        var isTolerant = specification is { IsStrict: false, ComparesValues: true };
        var rules = isTolerant ? Array.ConvertAll(history, RuleOf) : strict;
        var search = NewSearch(rules);
        if (await search.FindAsync())
        {
            return search.AlsoExplains(strict) ? null : await FindToleratedAsync(strict);
        }

        if (!_callsGetters && Array.Exists(history, static entry => entry.Result.Snapshot is { HasHiddenData: true }))
        {
            // Equal values can have different private fields, as two slices of a buffer do.
            _callsGetters = true;
            return await RunAsync();
        }

        if (isTolerant && await ExcuseUnstableValuesAsync(rules) is { } operation)
        {
            return $"`{operation}` returns objects that change or differ between runs, so only their public fields, "
                + "auto-properties or text were compared; return a copy of their data";
        }

        await CheckDeterminismAsync(search.Closest.Order, rules);
        throw Describe(search);
    }

    private OrderSearch NewSearch(Comparison[] rules) => new(history, newRun, rules, _callsGetters);

    private Comparison RuleOf(HistoryEntry entry)
    {
        var isInterleaved = Array.Exists(
            history, other => entry.Overlaps(other) && (entry.Result.IsInterrupted || other.Duration > TimeSpan.Zero));
        return isInterleaved ? Comparison.AnyValue : Comparison.Structure;
    }

    private async Task<string?> FindToleratedAsync(Comparison[] strict)
    {
        var search = NewSearch(strict);
        try
        {
            if (await search.FindAsync())
            {
                return null;
            }
        }
        catch (TooManyOrdersException)
        {
            // The history is already explained. This search could only have added a warning.
            return null;
        }

        var entry = history[search.Closest.Entry];
        var difference = search.DiffersInIdentity ? "returned other instances than in any sequential order"
            : entry.Result.IsInterrupted ? "returned a sequence that changed while it was enumerated"
            : "saw a state between the steps of a timer's callback";
        return $"`{entry.Call.Operation.Source}` {difference}; call Strict if that is a bug";
    }

    /// <summary>Compares only the text of values whose further data is live or random.</summary>
    /// <returns>The operation of such a value, if an order then explains the history; otherwise null.</returns>
    private async Task<string?> ExcuseUnstableValuesAsync(Comparison[] rules)
    {
        if (!Array.Exists(history, static entry => entry.Result.Structure != entry.Result.Text))
        {
            return null;
        }

        var byText = NewSearch(Array.ConvertAll(rules, AtMostText));
        if (!await byText.FindAsync())
        {
            return null;
        }

        var (first, second) = (await RunInOrderAsync(byText.Order), await RunInOrderAsync(byText.Order));
        var unstable = Array.FindAll(byText.Order, entry => first[entry].HasChanged || history[entry].Result.HasChanged
            || first[entry].Properties != second[entry].Properties
            || (specification.CreateModel is not null && history[entry].Result.Snapshot is { HasCustomText: true }));
        Comparison[] relaxed = [.. rules.Select((rule, entry) => unstable.Contains(entry) ? AtMostText(rule) : rule)];
        return unstable is [var excused, ..] && await NewSearch(relaxed).FindAsync()
            ? history[excused].Call.Operation.Source
            : null;

        static Comparison AtMostText(Comparison rule) => rule > Comparison.Text ? Comparison.Text : rule;
    }

    private ConcurrencyException Describe(OrderSearch search)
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
            + $"In the closest order{(specification.CreateModel is null ? "" : " on the model")}: {difference}",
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
