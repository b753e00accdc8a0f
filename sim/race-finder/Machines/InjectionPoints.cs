using System.Globalization;

namespace Vigil.Sim.RaceFinder;

/// <summary>The injection points that a search has seen before the first fault of its executions.</summary>
/// <remarks>
/// Sites take turns, so that one rare call after hundreds of similar calls is tried early. A site with many calls gets
/// more turns, and begins with its first and last calls.
/// </remarks>
internal sealed class InjectionPoints
{
    private readonly OrderedDictionary<CallSite, Entry> _sites = [];

    /// <summary>A site that only one execution had, such as a file with a random name, can't be hit again.</summary>
    private IEnumerable<Entry> Repeatable => _sites.Values.Where(static entry => entry.Executions > 1);

    /// <summary>Records a call.</summary>
    public void Add(CallSite site, int occurrence)
    {
        if (!_sites.TryGetValue(site, out var entry))
        {
            _sites.Add(site, entry = new Entry(site));
        }

        entry.Executions += occurrence == 1 ? 1 : 0;
        entry.Calls = Math.Max(entry.Calls, occurrence);
    }

    /// <summary>Returns the next point to try; null if none is known.</summary>
    public InjectionPoint? Next()
    {
        if (Repeatable.MinBy(static entry => entry.Tries / Math.Sqrt(entry.Calls)) is not { } next)
        {
            return null;
        }

        var (distance, isFromEnd) = Math.DivRem(next.Tries++ % next.Calls, 2);
        return new InjectionPoint(next.Site, isFromEnd == 1 ? next.Calls - distance : 1 + distance);
    }

    /// <summary>Says how many points were tried, as a clause of a result line; nothing if there are none.</summary>
    public IEnumerable<string> Describe()
    {
        var tried = Repeatable.Sum(static entry => Math.Min(entry.Tries, entry.Calls));
        var all = Repeatable.Sum(static entry => entry.Calls);
        return all == 0
            ? []
            : [string.Create(CultureInfo.InvariantCulture, $"targeted {tried:n0} of {all:n0} injection points")];
    }

    private sealed class Entry(CallSite site)
    {
        public CallSite Site => site;

        public int Executions { get; set; }

        public int Calls { get; set; }

        public int Tries { get; set; }
    }
}
