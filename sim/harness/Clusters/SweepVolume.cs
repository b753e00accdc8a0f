namespace Vigil.Sim.Harness;

/// <summary>The amount of work done in the virtual time of executions.</summary>
/// <param name="Busy">
/// The time in which clients and faults were active; the rest is spent settling and checking.
/// </param>
/// <param name="Acknowledged">The number of requests that succeeded.</param>
/// <param name="Elections">The number of terms in which there was a leader or candidate.</param>
/// <param name="BytesSynced">The number of bytes synced to disks.</param>
internal readonly record struct SweepVolume(TimeSpan Busy, long Acknowledged, long Elections, long BytesSynced)
{
    /// <summary>An upper bound for real terms; a forged message may contain the maximum term.</summary>
    private const long MaxTerms = 1_000_000;

    /// <summary>The amounts of one execution.</summary>
    /// <param name="history">What the clients saw.</param>
    /// <param name="servers">The servers.</param>
    /// <param name="busy">See <see cref="Busy"/>.</param>
    public static SweepVolume Of(ExecutionHistory history, SimCluster servers, TimeSpan busy) => new(
        busy,
        history.Operations.Count(operation => operation is { IsOfClient: true, Outcome.IsOk: true }),
        Math.Min(MaxTerms, servers.Members.Max(member => member.Node?.Status.Term) ?? 0),
        servers.Members.Sum(member => member.Disk.BytesSynced));

    /// <summary>Adds two amounts.</summary>
    public SweepVolume Plus(SweepVolume other) => new(
        Busy + other.Busy,
        Acknowledged + other.Acknowledged,
        Elections + other.Elections,
        BytesSynced + other.BytesSynced);
}
