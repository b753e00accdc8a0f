namespace Vigil.Sim.Sweeps;

/// <summary>The results of all searches for one bug with one strategy.</summary>
/// <param name="Mutant">The bug that was searched for.</param>
/// <param name="Strategy">The strategy that was used.</param>
/// <param name="Finds">The results, one for each seed; at least one.</param>
internal sealed record MutantRow(MutantCase Mutant, string Strategy, IReadOnlyList<Find> Finds)
{
    /// <summary>The number of searches that found the bug.</summary>
    public int Found => Finds.Count(find => find.IsFound);

    /// <summary>The number of executions until a law was broken; infinity when none was.</summary>
    public MedianInterval Executions { get; } = MedianInterval.Of(
        Finds.Select(find => find.IsFound ? find.Executions : double.PositiveInfinity));

    /// <summary>The laws that detected the bug, most frequent first.</summary>
    public IReadOnlyList<string> Laws { get; } =
    [
        .. Finds.Where(find => find.IsFound).CountBy(find => find.Law)
            .OrderByDescending(pair => pair.Value).ThenBy(pair => pair.Key, StringComparer.Ordinal)
            .Select(pair => pair.Key),
    ];
}
