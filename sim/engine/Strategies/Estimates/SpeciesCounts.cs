namespace Vigil.Sim.Engine;

/// <summary>Counts how often each kind of execution was seen. Not thread-safe.</summary>
/// <remarks>Takes about 50 bytes of memory for each kind.</remarks>
internal sealed class SpeciesCounts
{
    private readonly Dictionary<ulong, long> _times = [];

    /// <summary>How often each kind was seen.</summary>
    public IReadOnlyDictionary<ulong, long> Times => _times;

    /// <summary>The number of executions.</summary>
    public long Executions { get; private set; }

    /// <summary>The number of kinds that were seen.</summary>
    public int Seen => _times.Count;

    /// <summary>The number of kinds that were seen once.</summary>
    public int Singletons { get; private set; }

    /// <summary>The number of kinds that were seen twice.</summary>
    public int Doubletons { get; private set; }

    /// <summary>Counts one or more executions of a kind.</summary>
    /// <returns>True when the kind is new.</returns>
    public bool Add(ulong kind, long times = 1)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(times, 1);
        var before = _times.GetValueOrDefault(kind);
        var after = before + times;
        _times[kind] = after;
        Executions += times;
        Singletons += (after == 1 ? 1 : 0) - (before == 1 ? 1 : 0);
        Doubletons += (after == 2 ? 1 : 0) - (before == 2 ? 1 : 0);
        return before == 0;
    }

    /// <summary>Adds other counts.</summary>
    public void Add(SpeciesCounts other)
    {
        foreach (var (kind, times) in other._times)
        {
            Add(kind, times);
        }
    }

    /// <summary>Whether a kind was seen.</summary>
    public bool Contains(ulong kind) => _times.ContainsKey(kind);
}
