namespace Vigil.Sim.Audit;

/// <summary>The scope and limits of an audit.</summary>
internal sealed record AuditOptions
{
    /// <summary>The random seed of the stories.</summary>
    public int Seed { get; init; } = 1;

    /// <summary>The maximum number of rounds.</summary>
    public int Rounds { get; init; } = int.MaxValue;

    /// <summary>The time after which no further round starts.</summary>
    public TimeSpan Time { get; init; } = TimeSpan.MaxValue;

    /// <summary>
    /// The approximate duration of the clients' scripts in a round, in seconds; 0 to choose it by the focus.
    /// </summary>
    public int RoundSeconds { get; init; }

    /// <summary>The number of members in each round; 0 to draw it at random.</summary>
    public int Members { get; init; }

    /// <summary>The area that rounds focus on.</summary>
    public Focus Focus { get; init; }

    /// <summary>The time limit for shrinking one story; zero for no shrinking.</summary>
    public TimeSpan ShrinkTime { get; init; }

    /// <summary>Whether to stop after the first round that fails.</summary>
    public bool StopsAtFailure { get; init; }
}
