namespace Vigil.Sim.Sweeps;

/// <summary>The results of all searches for one bug with one strategy.</summary>
/// <param name="Mutant">The bug that was searched for.</param>
/// <param name="Strategy">The strategy that was used.</param>
/// <param name="Finds">The results, one for each seed; at least one.</param>
internal sealed record MutantRow(MutantCase Mutant, string Strategy, IReadOnlyList<Find> Finds)
{
    /// <summary>The goal for the number of executions that a search takes.</summary>
    public const int ExecutionsGoal = 1_000;

    /// <summary>The goal for the CPU time that a search takes, in seconds.</summary>
    public const double SecondsGoal = 10;

    /// <summary>The name of the mutant, or the key of its bug of etcd.</summary>
    public string Key => Finds[0].Key;

    /// <summary>The number of searches that found the bug.</summary>
    public int Found => Finds.Count(find => find.IsFound);

    /// <summary>The number of executions until a law was broken; infinity when none was.</summary>
    public MedianInterval Executions { get; } = MedianInterval.Of(
        Finds.Select(find => find.IsFound ? find.Executions : double.PositiveInfinity));

    /// <summary>The CPU time in seconds until a law was broken; infinity when none was.</summary>
    public MedianInterval Seconds { get; } = MedianInterval.Of(
        Finds.Select(find => find.IsFound ? find.CpuSeconds : double.PositiveInfinity));

    /// <summary>The laws that detected the bug, most frequent first.</summary>
    public IReadOnlyList<string> Laws { get; } =
    [
        .. Finds.Where(find => find.IsFound).CountBy(find => find.Law)
            .OrderByDescending(pair => pair.Value).ThenBy(pair => pair.Key, StringComparer.Ordinal)
            .Select(pair => pair.Key),
    ];

    /// <summary>The smallest shrunk result; null when none was shrunk.</summary>
    public Find? Shrunk { get; } = Finds.Where(find => find.Steps > 0).MinBy(find => (find.Steps, find.StoryLines));

    /// <summary>Whether every search found the bug within the goals.</summary>
    public bool IsWithinGoals =>
        Found == Finds.Count && Executions.Worst <= ExecutionsGoal && Seconds.Worst <= SecondsGoal;
}
