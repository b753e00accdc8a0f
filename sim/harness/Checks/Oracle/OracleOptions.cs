namespace Vigil.Sim.Harness;

/// <summary>How strictly and how long the oracle checks.</summary>
internal sealed record OracleOptions
{
    /// <summary>
    /// True when a single member serves everything, so that a watch never observes a state older than an acknowledged
    /// write. False for a cluster, where a lagging member may serve a watch.
    /// </summary>
    public bool SingleMember { get; init; } = true;

    /// <summary>
    /// The maximum number of model steps to spend on wrong guesses, in addition to ten per operation. Beyond it the
    /// verdict is undecided. Not negative.
    /// </summary>
    public long MaxSearchSteps { get; init; } = 2_000_000;
}
