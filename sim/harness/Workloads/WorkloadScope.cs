using Vigil.Sim.Harness.Workloads.Faults;

namespace Vigil.Sim.Harness.Workloads;

/// <summary>The limits and probabilities for drawing workloads.</summary>
public sealed record WorkloadScope
{
    /// <summary>The maximum number of clients; at least 1.</summary>
    public int MaxClients { get; init; } = 3;

    /// <summary>The maximum number of steps per client; at least 1.</summary>
    public int StepsMax { get; init; } = 14;

    /// <summary>The faults that may occur.</summary>
    public FaultOptions Faults { get; init; } = new();

    /// <summary>
    /// The percentage chance that a client's next steps follow a lease from its grant to its end, in workloads with
    /// leases.
    /// </summary>
    public int LivesPercent { get; init; } = 6;

    /// <summary>
    /// The candidate think times after each step of a cluster's clients, in milliseconds of virtual time.
    /// </summary>
    public IReadOnlyList<int> ThinksMs { get; init; } = [300, 30, 0];

    /// <summary>See <see cref="WorldOptions.HasLongTicks"/>.</summary>
    public bool HasLongTicks { get; init; }

    /// <summary>The percentage chance that each client of a cluster knows only one member.</summary>
    public int KnowsOnePercent { get; init; } = 25;

    /// <summary>The percentage chance that the members of a cluster share a secret.</summary>
    public int PeerSecretPercent { get; init; } = 40;

    /// <summary>The candidate log sizes in bytes after which members take a snapshot.</summary>
    public IReadOnlyList<int> SnapshotSizes { get; init; } = [1024 * 1024, 300, 1500];

    /// <summary>The candidate numbers of log entries that members keep after a snapshot.</summary>
    public IReadOnlyList<int> Kept { get; init; } = [1000, 0, 4];

    /// <summary>The percentage of workloads to which each rarer feature is added.</summary>
    public AdditionShares Added { get; init; } = new();

    /// <summary>The candidate cluster sizes; empty for a single in-memory server.</summary>
    public IReadOnlyList<int> Members { get; init; } = [];

    /// <summary>Clusters of one, three and five members.</summary>
    public static readonly WorkloadScope Clusters = OfCluster(3, 1, 5);

    /// <summary>Clusters of the given sizes, with suitable clients and faults.</summary>
    public static WorkloadScope OfCluster(params IReadOnlyList<int> members) =>
        new() { Members = members, MaxClients = 8, Faults = FaultOptions.Cluster };

    /// <summary>
    /// The same scope at a slow pace: clients write occasionally, and the cluster recovers from each fault
    /// before the next.
    /// </summary>
    public WorkloadScope Slowly() => this with
    {
        StepsMax = 2 * StepsMax,
        ThinksMs = [20_000, 5_000, 60_000],
        HasLongTicks = true,
        Faults = Faults with { StepsMax = 4 * Faults.StepsMax, WaitsMs = [20_000, 0, 5_000, 60_000, 120_000] },
    };
}
