using Vigil.Sim.Engine;

namespace Vigil.Sim.Harness;

/// <summary>A property that the history of every store must have.</summary>
/// <remarks>
/// The oracle applies the check of each derived class in this assembly to every history. The workloads and shares
/// are those of the conformance check, which has no FsCheck. The property tests have their own.
/// </remarks>
internal abstract class Guarantee
{
    /// <summary>All guarantees, ordered by name.</summary>
    public static IReadOnlyList<Guarantee> All { get; } =
    [
        .. typeof(Guarantee).Assembly.GetTypes()
            .Where(static type => type.IsSubclassOf(typeof(Guarantee)))
            .OrderBy(static type => type.Name, StringComparer.Ordinal)
            .Select(Activator.CreateInstance)
            .Cast<Guarantee>(),
    ];

    /// <summary>The guarantees that a state search can't check, each with the reason.</summary>
    public static IEnumerable<string> LeftOutOfStateSearch =>
        from guarantee in All
        where !guarantee.FollowsFromModel
        select $"{guarantee.Law}, because a state keeps no history";

    /// <summary>Whether the rules of the model imply it. The state search applies only those rules.</summary>
    public virtual bool FollowsFromModel => false;

    /// <summary>The property that a violation of <see cref="Check"/> is reported as.</summary>
    public abstract Law Law { get; }

    /// <summary>The situations that a share of the conformance check's cases must reach.</summary>
    public virtual IReadOnlyList<Share> Shares => [];

    /// <summary>Returns the first violation of each guarantee in a history.</summary>
    /// <inheritdoc cref="Check"/>
    public static IEnumerable<Violation> FindViolations(ExecutionHistory history, bool hasOneMember) =>
        from guarantee in All
        from message in guarantee.Check(history, hasOneMember).Take(1)
        select new Violation(guarantee.Law, message);

    /// <summary>Describes each violation in a history.</summary>
    /// <param name="history">What the clients did and observed.</param>
    /// <param name="hasOneMember">Whether no watch can be served by a member that lags behind.</param>
    public abstract IEnumerable<string> Check(ExecutionHistory history, bool hasOneMember);

    /// <summary>Draws a case of the conformance check, sometimes with all options or with a burst.</summary>
    /// <param name="choices">Makes the choices.</param>
    /// <param name="maxBurst">The most writes that a burst can have.</param>
    public Workload Draw(ChoiceStream choices, int maxBurst = Bursts.MaxWrites)
    {
        var random = new WorkloadRandom(choices);
        var workload = Generate(choices);
        workload = random.Chance("all options", 40) ? WorkloadGenerator.WithAllOptions(choices, workload) : workload;
        workload = random.Chance("burst", 6) ? Bursts.AddTo(workload, random, maxBurst) : workload;
        workload = workload with { World = workload.World with { Preempts = random.Chance("preempts", 40) } };
        return random.Chance("raw watches", 33) ? workload.Select(StreamStep.WithoutLibrary) : workload;
    }

    /// <summary>Draws short scripts and faults that aim at this guarantee.</summary>
    protected virtual Workload Generate(ChoiceStream choices) => WorkloadProfiles.AnyProperty.Draw(choices);
}
