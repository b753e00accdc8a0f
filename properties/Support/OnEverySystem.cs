using FsCheck;
using FsCheck.Fluent;
using Vigil.Properties.Sequential;
using Vigil.Sim.Harness;
using Vigil.Sim.Strategies;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Properties.Support;

/// <summary>Repeats a main property under Vigil's scheduler, on a cluster, and on the embedded store.</summary>
[Trait("Category", "Main")]
public abstract class OnEverySystem
{
    private static readonly RequiredOptions StepOptions =
        new(typeof(PutStep), typeof(GetStep), typeof(WatchStep), typeof(StreamStep));

    /// <summary>The concurrent cases, for one server.</summary>
    private protected abstract Gen<Case> Cases { get; }

    /// <summary>How often each kind of step occurs in the sequential cases.</summary>
    private protected abstract StepWeights SequentialSteps { get; }

    private Gen<Case> WithLongBursts => Cases.WithVariations(Bursts.MaxWrites);

    private Gen<Case> OfCluster => Cases.WithFeatures(ThreeMembers.MaxBurst).OnThreeMembers();

    [SeededProperty(MaxTest = 800)]
    public Property Under_Vigils_scheduler() => Prop.ForAll(WithLongBursts.WithShrinking(), test =>
    {
        StepOptions.Count(test.Workload.Clients.SelectMany(client => client.Steps).SelectMany(WithNestedSteps));
        return Holds(test.Simulate(Schedulers.Vigil));
    });

    [SeededProperty(MaxTest = 80)]
    public Property On_three_members() => ForAll(OfCluster, Schedulers.Vigil, schedules: 1);

    [SeededProperty(MaxTest = 80)]
    public Property On_three_members_under_Coyote() => ForAll(OfCluster, Schedulers.Coyote, schedules: 1);

    [SeededProperty(MaxTest = 300)]
    public Property With_every_pair_of_features() => Prop.ForAll(
        Cases.WithEveryFeature().WithShrinking(),
        test => Holds(test.Simulate(Schedulers.Both).RequireEveryPair(percent: 1)));

    [SeededProperty(MaxTest = 240)]
    public Property Embedded_in_memory() => ForAll(Cases.WithFeatures().InMemory(), Schedulers.Both, schedules: 2);

    [SeededProperty(MaxTest = 240)]
    public Property Embedded_on_disk() => ForAll(Cases.WithFeatures().OnDisk(), Schedulers.Both, schedules: 2);

    [SeededProperty(MaxTest = 400)]
    public Property With_every_option() => SequentialProperties.WithEveryOption(SequentialSteps);

    [SeededProperty(MaxTest = 100)]
    public Property In_large_cases() => SequentialProperties.InLargeCases(SequentialSteps);

    [SeededProperty(MaxTest = 3_000)]
    [Trait("Category", "Long")]
    public Property In_a_long_search_under_Coyote() => ForAll(WithLongBursts, Schedulers.Coyote, schedules: 5);

    [SeededProperty(MaxTest = 400)]
    [Trait("Category", "Long")]
    public Property On_three_members_in_a_long_search() => ForAll(OfCluster, Schedulers.Vigil, schedules: 5);

    [SeededProperty(MaxTest = 2_000)]
    [Trait("Category", "Long")]
    public Property With_every_pair_in_a_long_search() => With_every_pair_of_features();

    [SeededProperty(MaxTest = 2_000)]
    [Trait("Category", "Long")]
    public Property In_large_cases_in_a_long_search() => In_large_cases();

    /// <summary>States what must hold in the executions of a case, and which situations must occur.</summary>
    private protected abstract Property Holds(Executions executions);

    private static IEnumerable<ScriptStep> WithNestedSteps(ScriptStep step) => step switch
    {
        StreamStep stream => [stream, .. stream.Watches],
        TxnStep txn => txn.Then.Concat(txn.Else).SelectMany(WithNestedSteps),
        _ => [step],
    };

    private Property ForAll(Gen<Case> cases, IReadOnlyList<Strategy> scheduler, int schedules) =>
        Prop.ForAll(cases.WithShrinking(), test => Holds(test.Simulate(scheduler, schedules)));
}
