namespace Vigil.Sim.Harness;

/// <summary>The time limits of an execution's phases, in virtual time.</summary>
/// <param name="Healing">
/// The time to recover after the last fault. A cluster never stops ticking, so it gets no more than it needs to elect
/// a leader and catch up.
/// </param>
/// <param name="Quiet">
/// A phase without writes, in which slow readers stay slow and idle watches receive progress notifications. In a
/// cluster it is shorter than one notification interval.
/// </param>
internal sealed record PhaseTimes(TimeSpan Healing, TimeSpan Quiet)
{
    /// <summary>
    /// The time for the clients' scripts and the concurrent faults, not counting the clients' think time.
    /// </summary>
    private static readonly TimeSpan Work = TimeSpan.FromMinutes(10);

    /// <summary>
    /// How long a cluster must be idle until every client has been served: clients back off between retries.
    /// </summary>
    public static readonly TimeSpan CalmWithClients = TimeSpan.FromSeconds(10);

    /// <summary>How long a cluster must be idle when no client has anything left to do.</summary>
    public static readonly TimeSpan CalmAlone = TimeSpan.FromSeconds(2);

    /// <summary>
    /// The time limit for checking the servers' responses, which includes following a lease until it expires.
    /// </summary>
    public static readonly TimeSpan Probing = TimeSpan.FromMinutes(2);

    private static readonly PhaseTimes OneServer = new(TimeSpan.FromMinutes(1), TimeSpan.FromSeconds(50));
    private static readonly PhaseTimes Cluster = new(TimeSpan.FromSeconds(35), TimeSpan.FromSeconds(20));

    /// <summary>The time for the clients' scripts and the concurrent faults.</summary>
    public TimeSpan Script { get; private init; } = Work;

    /// <summary>
    /// An upper bound on the steps of a correct execution. It grows with the script time, because a cluster keeps
    /// ticking while its clients think.
    /// </summary>
    public int StepsMax => (int)(200_000 * (Script / Work));

    /// <summary>Without elections, a client's first retry succeeds. Its backoff lasts at most 3 seconds.</summary>
    public static TimeSpan CalmOfOneServer(TimeSpan calm) => calm == CalmWithClients ? TimeSpan.FromSeconds(4) : calm;

    /// <summary>Returns the time limits for a workload.</summary>
    public static PhaseTimes Of(Workload workload)
    {
        var times = workload.World.Members == 0 ? OneServer
            : workload.LongestRest > Cluster.Quiet ? Cluster with { Quiet = OneServer.Quiet }
            : Cluster;

        if (workload.World.HasLongTicks)
        {
            times = times with { Healing = 2 * times.Healing };
        }

        // Doubled, because a client's clock may run slow.
        var thinks = TimeSpan.FromMilliseconds(
            2.0 * workload.Clients.Max(client => client.Steps.Sum(workload.World.IdleMsOf)));
        return thinks > Work ? times with { Script = Work + thinks } : times;
    }
}
