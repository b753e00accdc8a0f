using System.Reflection;
using FsCheck;
using FsCheck.Fluent;
using Vigil.Properties.Sequential;
using Vigil.Sim.Engine;
using Vigil.Sim.Harness;
using Vigil.Sim.Strategies;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Properties.Support;

/// <summary>The tests that each of the three main guarantees must pass.</summary>
public abstract class GuaranteeTests
{
    /// <summary>Coyote's steps are expensive, so the default tests leave longer bursts to Vigil's scheduler.</summary>
    private const int ShortBurst = 70;

    private static readonly RequiredOptions StepOptions =
        new(typeof(PutStep), typeof(GetStep), typeof(WatchStep), typeof(StreamStep));

    /// <summary>The cases of the property that was created last; null if it has sequential cases.</summary>
    private Gen<Case>? _cases;

    /// <summary>Generates the concurrent cases, and states their shares.</summary>
    private protected abstract Guarantee Guarantee { get; }

    /// <summary>How often each kind of step occurs in the sequential cases.</summary>
    private protected virtual StepWeights Weights => new(Requests: 2, Watches: 2, Compactions: 2);

    private Gen<Case> Embedded => Cases(EmbeddedCases.Strategies, schedules: 2, ShortBurst);

    [SeededProperty(MaxTest = 800)]
    public Property Under_Coyote() => ForAll(Cases(Case.Coyote, schedules: 2, ShortBurst));

    [SeededProperty(MaxTest = 3_000)]
    [Trait("Category", "Long")]
    public Property In_a_long_search_under_Coyote() => ForAll(Cases(Case.Coyote, schedules: 5));

    [SeededProperty(MaxTest = 800)]
    public Property Under_Vigils_scheduler() => ForAll(Cases(Case.Vigil, schedules: 1), StepOptions);

    [SeededProperty(MaxTest = 80)]
    public Property On_three_members() => OnThreeMembers(Case.Vigil, schedules: 1);

    [SeededProperty(MaxTest = 80)]
    public Property On_three_members_under_Coyote() => OnThreeMembers(Case.Coyote, schedules: 1);

    [SeededProperty(MaxTest = 400)]
    [Trait("Category", "Long")]
    public Property On_three_members_in_a_long_search() => OnThreeMembers(Case.Vigil, schedules: 5);

    [SeededProperty(MaxTest = 240)]
    public Property Embedded_in_memory() => ForAll(Embedded.InMemory());

    [SeededProperty(MaxTest = 240)]
    public Property Embedded_on_disk() => ForAll(Embedded.OnDisk());

    [SeededProperty(MaxTest = 400)]
    public Property With_every_option() => SequentialProperties.WithEveryOption(Weights);

    [SeededProperty(MaxTest = 100)]
    public Property In_large_cases() => SequentialProperties.InLargeCases(Weights);

    [SeededProperty(MaxTest = 2_000)]
    [Trait("Category", "Long")]
    public Property In_large_cases_in_a_long_search() => In_large_cases();

    /// <summary>Generates the cases of the default tests. A sequential case counts as Vigil's.</summary>
    [Fact]
    public void Coyote_schedules_at_least_half_of_the_executions()
    {
        var executions = new List<(bool IsOfCoyote, bool IsOfCluster)>();
        foreach (var test in GetType().GetMethods().Where(static test => !test.IsDefined(typeof(TraitAttribute))))
        {
            if (test.GetCustomAttribute<SeededPropertyAttribute>() is { MaxTest: var count })
            {
                _cases = null;
                test.Invoke(this, parameters: null);
                var schedules = _cases?.Sample(count, new Rnd(1), size: 1).SelectMany(static one => Enumerable.Repeat(
                    (Searches.OfCoyote.Contains(one.Strategy), one.Workload.World.Members > 1), one.Schedules));
                executions.AddRange(schedules ?? Enumerable.Repeat((false, false), count));
            }
        }

        Assert.InRange(executions.Average(static one => one.IsOfCoyote ? 1 : 0), 0.5, 1);
        Assert.InRange(executions.Where(static one => one.IsOfCluster).Average(one => one.IsOfCoyote ? 1 : 0), 0.5, 1);
    }

    private Property ForAll(Gen<Case> cases, RequiredOptions? required = null)
    {
        _cases = cases;
        return Prop.ForAll(Arb.From(cases, Case.Shrink), test =>
        {
            required?.Count(test.Workload.Clients.SelectMany(client => client.Steps).SelectMany(WithNestedSteps));
            var executions = test.Run();
            var shares =
                from share in Guarantee.Shares
                let percent = test.Workload.World.Members > 1 ? share.ClusterPercent : share.Percent
                where percent > 0
                select (share.Name, IsReached: executions.Any(share.IsReached), Percent: percent);
            return shares.Aggregate(
                executions.KeepAllLaws(),
                (property, share) => property.Classify(share.IsReached, share.Name, atLeastPercent: share.Percent));
        });

        static IEnumerable<ScriptStep> WithNestedSteps(ScriptStep step) => step switch
        {
            StreamStep stream => [stream, .. stream.Watches],
            TxnStep txn => txn.Then.Concat(txn.Else).SelectMany(WithNestedSteps),
            _ => [step],
        };
    }

    private Property OnThreeMembers(Gen<Strategy> strategies, int schedules) =>
        ForAll(Cases(strategies, schedules, ThreeMembers.MaxBurst).OnThreeMembers());

    private Gen<Case> Cases(Gen<Strategy> strategies, int schedules, int maxBurst = Bursts.MaxWrites) =>
        from workload in Case.Generate(choices => Guarantee.Draw(choices, maxBurst))
        from strategy in strategies
        from seed in Case.Seeds
        select new Case(workload, strategy, seed, schedules);
}
