using Vigil.Sim.Audit;
using Vigil.Sim.Harness;
using Xunit;

namespace Vigil.Tests.Sim.Audit;

/// <summary>A story is made smaller as long as the rest still fails often enough.</summary>
public sealed class StoryShrinkerTests
{
    private static readonly AuditPlan Large = AuditPlanGenerator.Draw(11, 1, 3, Focus.Members, 3, isOurs: true) with
    {
        Clients =
        [
            new AuditClient([Step(new PutStep(0, false)), Step(new CompactStep(3)), Step(new PutStep(1, true))]),
            new AuditClient(
            [
                Step(new DeleteStep(0, 9, true)), Step(new SleepStep(5)),
                Step(new WatchStep(2, 1, 4)) with { Times = 9 },
            ]),
        ],
        Faults =
        [
            new AuditFault(AuditFaultKind.Pause, 1, 400, 100) { Client = 0, Step = 1 },
            new AuditFault(AuditFaultKind.Kill, AuditFault.Leader, 50, 100) { Client = 1, Step = 2 },
        ],
    };

    [Fact]
    public async Task Only_the_steps_and_faults_needed_for_the_failure_remain()
    {
        var shrinker = new StoryShrinker(
            story => Task.FromResult(Has<CompactStep>(story) && Has<WatchStep>(story)
                && story.Faults.Any(fault => fault.Kind == AuditFaultKind.Kill)),
            new StoryShrinkerOptions { MaxRuns = 10_000 });
        var smallest = await shrinker.ShrinkAsync(Large);
        Assert.Equal(3, smallest.Size);
        Assert.Equal(1, smallest.Members);
        Assert.Empty(smallest.Settings);
        Assert.Equal(0, Assert.Single(smallest.Faults).AtMs);
        Assert.All(smallest.Clients.SelectMany(client => client.Steps), step => Assert.Equal(1, step.Times));
    }

    [Fact]
    public void A_fault_stays_attached_to_its_step_when_others_are_removed()
    {
        var withoutFirst = StoryShrinks.Of(Large).First(
            story => story.Clients.Count == 2 && story.Clients[1].Steps is [{ Do: SleepStep }, { Do: WatchStep }]);
        Assert.Equal((1, 1), (withoutFirst.Faults[1].Client, withoutFirst.Faults[1].Step));
        Assert.Equal((0, 1), (withoutFirst.Faults[0].Client, withoutFirst.Faults[0].Step));
        var withoutClient = StoryShrinks.Of(Large).First(story => story.Clients.Count == 1);
        Assert.Null(withoutClient.Faults[0].Client);
        Assert.Equal((0, 2), (withoutClient.Faults[1].Client, withoutClient.Faults[1].Step));
    }

    [Fact]
    public void The_end_of_a_fault_moves_when_its_step_is_removed()
    {
        var until = Large with { Faults = [Large.Faults[0] with { Step = 1, UntilStep = 2 }] };
        var withoutFirst = StoryShrinks.Of(until).First(
            story => story.Clients.Count == 2 && story.Clients[0].Steps is [{ Do: CompactStep }, { Do: PutStep }]);
        Assert.Equal((0, 1), (withoutFirst.Faults[0].Step, withoutFirst.Faults[0].UntilStep));
        var merged = StoryShrinks.Merged(until).Last();
        Assert.Equal((1, 4, 5), (merged.Faults[0].Client + 1, merged.Faults[0].Step, merged.Faults[0].UntilStep));
        var withoutClient = StoryShrinks.Of(until).First(story => story.Clients.Count == 1);
        Assert.Null(withoutClient.Faults[0].UntilStep);
    }

    [Fact]
    public async Task A_flaky_failure_is_not_accepted()
    {
        var run = 0;
        var shrinker = new StoryShrinker(
            _ => Task.FromResult(run++ % 2 == 0), new StoryShrinkerOptions { MaxRuns = 10_000, Tries = 3, Needed = 3 });
        Assert.Same(Large, await shrinker.ShrinkAsync(Large));
    }

    [Fact]
    public async Task Shrinking_stops_when_its_runs_are_used_up()
    {
        var shrinker = new StoryShrinker(
            _ => Task.FromResult(true), new StoryShrinkerOptions { MaxRuns = 6, Tries = 2, Needed = 2 });
        await shrinker.ShrinkAsync(Large);
        Assert.InRange(shrinker.Runs, 6, 7);
    }

    private static AuditStep Step(ScriptStep step) => new(step);

    private static bool Has<T>(AuditPlan story) => story.Clients.Any(client => client.Steps.Any(step => step.Do is T));
}
