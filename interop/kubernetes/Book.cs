using System.Diagnostics;
using System.Globalization;

namespace Vigil.Interop.Kubernetes;

/// <summary>What the writers were told and what the watch saw, kept apart from any store. Thread-safe.</summary>
internal sealed class Book
{
    private readonly Lock _gate = new();
    private readonly List<(string Type, ConfigMap Map)> _written = [];
    private readonly List<(string Type, ConfigMap Map)> _seen = [];

    /// <summary>The times of the writes since the last report, and the longest time between two, in ms.</summary>
    private readonly List<double> _times = [];
    private double _gap;
    private int _retries;
    private long _last = Stopwatch.GetTimestamp();

    /// <summary>Whether the watch has seen as many events as there were writes.</summary>
    public bool IsComplete
    {
        get
        {
            lock (_gate)
            {
                return _seen.Count >= _written.Count;
            }
        }
    }

    /// <summary>Notes an acknowledged write, which began at a timestamp and was sent again so many times.</summary>
    public void Wrote(string type, ConfigMap map, long begin, int retries)
    {
        lock (_gate)
        {
            _written.Add((type, map));
            _times.Add(Stopwatch.GetElapsedTime(begin).TotalMilliseconds);
            _gap = Math.Max(_gap, Stopwatch.GetElapsedTime(_last).TotalMilliseconds);
            (_last, _retries) = (Stopwatch.GetTimestamp(), _retries + retries);
        }
    }

    public void Saw(string type, ConfigMap map)
    {
        lock (_gate)
        {
            _seen.Add((type, map));
        }
    }

    /// <summary>Describes the writes since the last report, as a row of a table.</summary>
    public string Report(string phase)
    {
        lock (_gate)
        {
            _times.Sort();
            _gap = Math.Max(_gap, Stopwatch.GetElapsedTime(_last).TotalMilliseconds);
            var (median, slow) =
                (_times.ElementAtOrDefault(_times.Count / 2), _times.ElementAtOrDefault(_times.Count * 99 / 100));
            var row = string.Create(
                CultureInfo.InvariantCulture,
                $"| {phase} | {_times.Count:n0} | {_retries} | {median:0.0} | {slow:0} | {_gap:n0} |");
            _times.Clear();
            (_gap, _retries) = (0, 0);
            return row;
        }
    }

    /// <summary>Compares the writes with the watch and with a list, after both have ended.</summary>
    /// <returns>What was compared.</returns>
    /// <exception cref="InvalidDataException">They differ.</exception>
    public string Check(IEnumerable<ConfigMap> listed)
    {
        Same("the watch", ByName(_written), ByName(_seen));
        var versions = _seen.Select(static one => $"{one.Map.Version:d12}").ToList();
        Same("the order of the watch", versions.Distinct().Order(StringComparer.Ordinal), versions);
        var left = _written.GroupBy(static one => one.Map.Name).Select(static writes => writes.Last())
            .Where(static last => last.Type != "DELETED").Select(static last => $"{last.Map}").ToList();
        Same(
            "the list",
            left.Order(StringComparer.Ordinal),
            listed.Select(static map => $"{map}").Order(StringComparer.Ordinal));
        return string.Create(
            CultureInfo.InvariantCulture,
            $"The watch saw each of {_written.Count:n0} writes once, and the list has the {left.Count:n0} objects.");
    }

    /// <remarks>The answer to a deletion has no version.</remarks>
    private static IEnumerable<string> ByName(List<(string Type, ConfigMap Map)> events) => events
        .OrderBy(static one => one.Map.Name, StringComparer.Ordinal)
        .Select(static one => $"{one.Type} {(one.Type == "DELETED" ? one.Map with { Version = 0 } : one.Map)}");

    private static void Same(string what, IEnumerable<string> expected, IEnumerable<string> actual)
    {
        foreach (var (ours, theirs) in expected.Append("the end").Zip(actual.Append("the end")))
        {
            if (ours != theirs)
            {
                throw new InvalidDataException($"{what} has {theirs} where the book has {ours}");
            }
        }
    }
}
