using Vigil.Sim.Concurrency.Results;

namespace Vigil.Sim.Concurrency;

/// <summary>Formats a history as a table with a column for each thread.</summary>
internal static class HistoryTable
{
    private const int MaxResultLength = 200;

    /// <summary>Formats the started calls. A parallel call shows the logical times of its start and end.</summary>
    /// <param name="history">The history.</param>
    /// <param name="pending">The text for a call that has not returned; null if it never returns.</param>
    /// <param name="format">Formats a result; null for its text.</param>
    public static string Of(
        IReadOnlyList<HistoryEntry> history, string? pending = null, Func<CallResult, string>? format = null)
    {
        var legend = history.Where(static entry => entry.HasStarted).Select(static entry => entry.Call.Legend);
        var loops = history.Where(static entry => entry is { IsPending: true, Loop: not null })
            .Select(static entry => $"{entry} loops in {entry.Loop}");
        var phases = history.Where(static entry => entry.HasStarted).ToLookup(static entry => entry.Phase);
        var threads = phases[Phase.Parallel].GroupBy(static entry => entry.Thread).ToList();
        var origin = phases[Phase.Parallel].Select(static entry => entry.Start - 1).DefaultIfEmpty().Min();
        var columns = threads.ConvertAll(thread => thread.Select(Timed).Prepend($"thread {thread.Key}").ToList());
        var height = columns.Select(static column => column.Count).DefaultIfEmpty().Max();
        return string.Join(
            '\n',
            [
                .. Section("before", phases[Phase.Before].Select(Cell)),
                .. Section("parallel", Enumerable.Range(0, height).Select(Row)),
                .. Section("after", phases[Phase.After].Select(Cell)),
                .. Section("where", legend.OfType<string>().Concat(loops).Distinct()),
            ]);

        string Row(int row) => string.Join(" | ", columns.Select(column =>
            (column.ElementAtOrDefault(row) ?? "").PadRight(column.Max(static cell => cell.Length))));

        string Timed(HistoryEntry entry) =>
            $"[{entry.Start - origin}-{(entry.IsPending ? "" : entry.End - origin)}] {Cell(entry)}";

        string Cell(HistoryEntry entry)
        {
            var call = entry.Cancels is { } target && history[target].Phase == Phase.Parallel
                ? $"{entry} of thread {history[target].Thread}"
                : $"{entry}";
            var waited = entry.Phase != Phase.Parallel && !entry.IsPending
                && history.Any(other => other.Start > entry.Start && other.Start < entry.End);
            var text = format?.Invoke(entry.Result) ?? entry.Result.Text;
            var result = Shorten(entry.IsPending ? pending ?? text : text);
            return waited ? $"{call} → waits, then {result}"
                : entry.Result.Kind == ResultKind.Void ? call
                : $"{call} → {result}";
        }
    }

    private static IEnumerable<string> Section(string heading, IEnumerable<string> rows) =>
        rows.Select((row, i) => $"  {(i == 0 ? heading : ""),-8} | {row}".TrimEnd());

    private static string Shorten(string text) =>
        text.Length <= MaxResultLength ? text : $"{string.Concat(text.EnumerateRunes().Take(MaxResultLength))}…";
}
