namespace Vigil.Sim.Harness;

/// <summary>The faults that may occur in drawn workloads.</summary>
internal sealed record FaultOptions
{
    /// <summary>No faults.</summary>
    public static readonly FaultOptions None = new() { StepsMax = 0, MaxDrift = 0 };

    /// <summary>The faults for clusters.</summary>
    public static readonly FaultOptions Cluster = new()
    {
        Kinds = FaultKinds.In(FaultScope.Server, FaultScope.Cluster),
        StepsMax = 6,
        MaxAfter = 250,
        WaitsMs = [0, 500, 2_500, 4_000, 8_000],
        DurationsMs = [500, 3_000, 6_000, 20_000],
    };

    /// <summary>
    /// The kinds that may be enabled. Each execution first draws which of them are: omitting some leaves more room
    /// for the others.
    /// </summary>
    public IReadOnlyList<FaultKind> Kinds { get; init; } = FaultKinds.In(FaultScope.Server);

    /// <summary>The percentage chance that each kind is enabled in an execution.</summary>
    public int OnPercent { get; init; } = 50;

    /// <summary>The minimum number of faults in an execution that has an enabled kind.</summary>
    public int StepsMin { get; init; }

    /// <summary>The maximum number of faults in an execution; 0 for none.</summary>
    public int StepsMax { get; init; } = 4;

    /// <summary>The exclusive maximum of the number of steps to yield before each fault; at least 1.</summary>
    public int MaxAfter { get; init; } = 60;

    /// <summary>The candidate delays before the next fault, in milliseconds of virtual time.</summary>
    public IReadOnlyList<int> WaitsMs { get; init; } = [0];

    /// <summary>The candidate durations of faults, in milliseconds of virtual time.</summary>
    public IReadOnlyList<int> DurationsMs { get; init; } = [5, 500, 20_000];

    /// <summary>
    /// The percentage chance that a member fault affects the current leader instead of a random member.
    /// </summary>
    public int LeaderPercent { get; init; } = 40;

    /// <summary>The percentage chance that a fault of a process affects a server instead of a client.</summary>
    public int ServerPercent { get; init; } = 75;

    /// <summary>The percentage chance that later faults may start while a fault lasts.</summary>
    public int OverlapPercent { get; init; } = 25;

    /// <summary>The candidate distances by which clocks jump, forward or backward, in milliseconds.</summary>
    public IReadOnlyList<int> JumpsMs { get; init; } = [1_500, 3_600_000];

    /// <summary>The maximum clock drift, in parts per thousand; 0 for synchronous clocks. Below 1000.</summary>
    public int MaxDrift { get; init; } = 100;
}
