using System.Globalization;
using System.Text.Json;
using Vigil.Sim.Harness.Checks.History;

namespace Vigil.Interop.Soak;

/// <summary>Formats a result for people and for programs.</summary>
internal static class SoakTable
{
    /// <summary>The rows of the table.</summary>
    public static IReadOnlyList<(string Name, string Value)> Rows(SoakResult result)
    {
        var operations = result.Round.History.Operations.Where(one => one.Client != Operation.TheStore).ToList();
        var rows = new List<(string, string)>
        {
            ("members", Number(result.Round.Story.Members)),
            ("rounds", Number(result.Faults.Struck.Count)),
            ("kills", Number(result.Faults.Kills)),
            ("operations ok", Number(operations.Count(one => one.Outcome.IsOk))),
            ("operations rejected", Number(operations.Count(one => one.Outcome.Error is not null))),
            ("operations of unknown outcome", Number(operations.Count(one => one.Outcome.IsUnknown))),
            ("revisions", Number(result.Round.Verdict.LastRevision)),
            ("watches", Number(result.Round.History.Watches.Count)),
            ("watch events", Number(result.Round.Verdict.Events)),
            ("reconnects of watches", Number(result.Round.History.Watches.Sum(Reconnects))),
            ("acknowledged puts lost", result.LostPuts is { } lost ? Number(lost) : "no watch saw everything"),
            ("from SIGKILL or SIGSTOP to a write", Spread(result.Faults.Struck.Select(one => one.Downtime))),
        };
        foreach (var strike in result.Faults.Struck.GroupBy(one => one.Strike).OrderBy(group => group.Key))
        {
            rows.Add(($"  {strike.Key}, {strike.Count()} times", Spread(strike.Select(one => one.Downtime))));
        }

        rows.Add(("from the start of a process to serving", Spread(result.Faults.Starts)));
        rows.Add(("worked for", $"{Seconds(result.Worked)}; checked in {Seconds(result.Round.Time - result.Worked)}"));
        rows.Add(("verdict", result.Word));
        return rows;
    }

    /// <summary>Formats a result as a table.</summary>
    public static string Write(SoakResult result)
    {
        var rows = Rows(result);
        var width = rows.Max(row => row.Name.Length);
        return string.Concat(rows.Select(row => $"{row.Name.PadRight(width)}  {row.Value}\n"));
    }

    /// <summary>Formats a result as a JSON object.</summary>
    public static string WriteJson(SoakResult result) =>
        JsonSerializer.Serialize(Rows(result).ToDictionary(row => row.Name.Trim(), row => row.Value));

    private static int Reconnects(WatchRecord watch) => watch.Items.Count(item => item is WatchReconnected);

    private static string Number(long number) => number.ToString("n0", CultureInfo.InvariantCulture);

    private static string Seconds(TimeSpan time) =>
        string.Create(CultureInfo.InvariantCulture, $"{time.TotalSeconds:n1} s");

    private static string Milliseconds(TimeSpan time) =>
        string.Create(CultureInfo.InvariantCulture, $"{time.TotalMilliseconds:n0} ms");

    private static string Spread(IEnumerable<TimeSpan> times)
    {
        var all = times.ToList();
        return all.Count == 0
            ? "none"
            : $"median {Milliseconds(Downtime.Percentile(all, 50))}, 90 % within "
                + $"{Milliseconds(Downtime.Percentile(all, 90))}, longest "
                + $"{Milliseconds(Downtime.Percentile(all, 100))}";
    }
}
