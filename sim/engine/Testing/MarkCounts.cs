namespace Vigil.Sim.Engine;

/// <summary>How often each mark was reached. Equal when all counts are, so that results can be compared.</summary>
internal sealed record MarkCounts
{
    private readonly SortedDictionary<string, long> _times = new(StringComparer.Ordinal);

    public long this[string mark] => _times.GetValueOrDefault(mark);

    /// <summary>All marks with their counts, in ordinal order.</summary>
    public IReadOnlyDictionary<string, long> All => _times;

    /// <summary>The marks that were only added with a count of 0.</summary>
    public IEnumerable<string> Missing => _times.Where(static mark => mark.Value == 0).Select(static mark => mark.Key);

    public void Add(string mark, long times) => _times[mark] = this[mark] + times;

    public void Add(MarkCounts other)
    {
        foreach (var (mark, times) in other._times)
        {
            Add(mark, times);
        }
    }

    public bool Equals(MarkCounts? other) => other is not null && _times.SequenceEqual(other._times);

    public override int GetHashCode() => _times.Count;
}
