using Vigil.Sim.Engine;

namespace Vigil.Sim.Harness;

/// <summary>The weights with which the steps, options and faults of workloads are drawn.</summary>
/// <remarks>
/// The items of a list of candidates are equally likely. <see cref="WorkloadProfiles"/> has the named profiles.
/// </remarks>
internal sealed record WorkloadProfile
{
    /// <summary>The candidate profiles that replace this one in each workload; empty for none.</summary>
    public IReadOnlyList<WorkloadProfile> Mix { get; init; } = [];

    /// <summary>The minimum and the maximum number of clients; at least 1.</summary>
    public (int Min, int Max) Clients { get; init; } = (1, 3);

    /// <summary>The shapes of the clients' scripts, in turn.</summary>
    public IReadOnlyList<ScriptShape> Scripts { get; init; } = [new(1, 14)];

    /// <summary>The kinds of steps. The first kind replaces the kinds that a workload omits.</summary>
    public IReadOnlyList<WeightedStep> Steps { get; init; } = StepDraws.All;

    /// <summary>
    /// The percentage chance that a workload has each further kind of step. Omitting some kinds leaves more room for
    /// the others (swarm testing, Groce et al. 2012).
    /// </summary>
    public int StepKindPercent { get; init; } = 75;

    /// <summary>The faults that may occur.</summary>
    public FaultOptions Faults { get; init; } = new();

    /// <summary>Returns the percentage chance of a feature.</summary>
    public Func<Feature, int> PercentOf { get; init; } = static feature => feature.Percent;

    /// <summary>The candidate environments; empty to draw each option separately.</summary>
    public IReadOnlyList<WorldOptions> Worlds { get; init; } = [];

    /// <summary>The candidate cluster sizes; empty for a single in-memory server.</summary>
    public IReadOnlyList<int> Members { get; init; } = [];

    /// <summary>The candidate think times of a cluster's clients, in milliseconds of virtual time.</summary>
    public IReadOnlyList<int> ThinksMs { get; init; } = [300, 30, 0];

    /// <summary>See <see cref="WorldOptions.HasLongTicks"/>.</summary>
    public bool HasLongTicks { get; init; }

    /// <summary>
    /// Whether members always snapshot often and keep few entries, so that a lagging follower is sent a snapshot.
    /// </summary>
    public bool HasSmallSnapshots { get; init; }

    /// <summary>See <see cref="WorldOptions.Preempts"/>.</summary>
    public bool Preempts { get; init; }

    /// <summary>Whether <see cref="WorkloadGenerator.WithAllOptions"/> widens each workload.</summary>
    public bool HasAllOptions { get; init; }

    /// <summary>Clusters of the given sizes, with suitable clients and faults.</summary>
    public static WorkloadProfile OfCluster(params IReadOnlyList<int> members) =>
        new() { Members = members, Clients = (1, 8), Faults = FaultOptions.Cluster };

    /// <summary>Draws a workload from the choices, so that it is searched, replayed and shrunk like them.</summary>
    public Workload Draw(ChoiceStream choices) => WorkloadGenerator.Draw(new WorkloadRandom(choices), this);

    /// <summary>The same profile with another percentage chance for a feature.</summary>
    public WorkloadProfile With(Feature feature, int percent) =>
        this with { PercentOf = other => other == feature ? percent : PercentOf(other) };

    /// <summary>The same profile with the <see cref="Feature.DensePercent"/> of each feature.</summary>
    public WorkloadProfile Densely() => this with { PercentOf = static feature => feature.DensePercent };

    /// <summary>
    /// The same profile at a slow pace: clients write occasionally, and the cluster recovers from each fault
    /// before the next.
    /// </summary>
    public WorkloadProfile Slowly() => this with
    {
        Scripts = [.. Scripts.Select(static script => script with { MaxSteps = 2 * script.MaxSteps })],
        ThinksMs = [20_000, 5_000, 60_000],
        HasLongTicks = true,
        Faults = Faults with
        {
            StepsMax = 4 * Faults.StepsMax,
            WaitsMs = Members is [] ? Faults.WaitsMs : [20_000, 0, 5_000, 60_000, 120_000],
        },
    };
}

/// <summary>The length and the beginning of a client's script.</summary>
/// <param name="MinSteps">The minimum number of steps that are drawn by weight.</param>
/// <param name="MaxSteps">Their maximum number.</param>
/// <param name="First">Draws a step that precedes them; null for none.</param>
internal sealed record ScriptShape(int MinSteps, int MaxSteps, StepDraw? First = null);

/// <summary>Draws a step for a first key and a number of keys.</summary>
internal delegate ScriptStep StepDraw(StepDraws draw, int key, int count);

/// <summary>A kind of step.</summary>
/// <param name="Weight">Its share of the steps, relative to the other kinds.</param>
/// <param name="Draw">Draws a step.</param>
internal sealed record WeightedStep(int Weight, StepDraw Draw);
