namespace Vigil.Sim.FsCheck;

/// <summary>Counts the inputs in each class that must have a minimum share. Not thread-safe.</summary>
internal sealed class RequiredShares
{
    private readonly SortedDictionary<string, Share> _classes = new(StringComparer.Ordinal);

    /// <summary>Counts one input.</summary>
    public void Count(string name, bool isIn, int atLeastPercent)
    {
        var before = _classes.GetValueOrDefault(name);
        _classes[name] = new Share(before.In + (isIn ? 1 : 0), before.All + 1, atLeastPercent);
    }

    /// <summary>Describes the first class with too few inputs; null if there is none.</summary>
    public string? FindMissed() => _classes
        .Where(static pair => pair.Value.Percent < pair.Value.AtLeastPercent)
        .Select(static pair => $"The property passed, but only {pair.Value.Percent}% of the inputs are in the class "
            + $"'{pair.Key}'. At least {pair.Value.AtLeastPercent}% are required.")
        .FirstOrDefault();

    private readonly record struct Share(int In, int All, int AtLeastPercent)
    {
        public int Percent => 100 * In / All;
    }
}
