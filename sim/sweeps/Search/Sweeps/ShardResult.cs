namespace Vigil.Sim.Sweeps;

/// <summary>The progress and results of a shard.</summary>
/// <param name="Plan">The plan of the sweep.</param>
/// <param name="Shard">The part that this is.</param>
/// <param name="Answer">The results of the executions so far.</param>
internal sealed record ShardResult(SweepPlan Plan, Shard Shard, SweepTotals Answer)
{
    /// <summary>The total number of executions in the shard.</summary>
    public long Executions => Shard.PartOf(Plan.Executions, Plan.Block).Count;

    /// <summary>True when no executions are left.</summary>
    public bool IsDone => Answer.Counts.Executions == Executions;

    /// <summary>The seed of the next execution.</summary>
    public ulong NextSeed => Plan.SeedOf(Next);

    /// <summary>The index of the next execution in the whole sweep, from 0.</summary>
    internal long Next => Shard.PartOf(Plan.Executions, Plan.Block).First + Answer.Counts.Executions;
}
