namespace Vigil.Sim.FsCheck;

/// <summary>Makes a property run more, fewer or other inputs than its attribute says.</summary>
/// <remarks>
/// Inputs run in rounds of <c>MaxTest</c>. FsCheck's size grows in each round, so a long search has all sizes early.
/// </remarks>
internal sealed record InputPlan
{
    /// <summary>Gets the number of rounds, which can be a fraction. At least one input runs.</summary>
    public double Rounds { get; init; } = 1;

    /// <summary>Gets the index of the shard, from 0. Each shard has its own inputs.</summary>
    public int Shard { get; init; }

    /// <summary>Gets a function that returns whether the time is up, so that no further round starts.</summary>
    public Func<bool> IsOver { get; init; } = static () => false;

    /// <summary>Gets a value indicating whether the required shares apply to a complete first round.</summary>
    public bool RequiresShares { get; init; } = true;
}
