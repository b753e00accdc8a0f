using Vigil.Sim.Engine;
using Vigil.Sim.Suites;
using Vigil.Sim.Sweeps;
using Vigil.Sim.Testing;
using Xunit;

namespace Vigil.Tests.Sim.Testing;

/// <summary>An exception that no await ever observes fails the execution that threw it, and no other.</summary>
[Trait("Category", "Slow")]
public sealed class UnobservedTests
{
    private static readonly SimulationOptions Few = new() { Executions = 300, ShrinkExecutionsMax = 100 };

    [Fact]
    public void A_failed_discarded_task_is_reported_with_machine_and_method()
    {
        var failure = Simulation.Search(Few, world => world.Start("shop", PlaceOrderAsync).Completion).Failure;
        Assert.NotNull(failure);
        Assert.Equal(
            "shop, main: InvalidOperationException: The mail server is away. It was thrown in "
                + "UnobservedTests.SendMailAsync, and nothing awaited the failed task.",
            failure.Message);
        Assert.Equal(1, failure.Execution);
        Assert.True(failure.IsDeterministic);
    }

    [Fact]
    public void The_search_of_a_suite_finds_it_too_and_its_schedule_replays()
    {
        var suite = new TestSuite("Shop", world => world.Start("shop", PlaceOrderAsync).Completion, ["Ordered"])
        {
            Cost = 1,
            Executions = 3,
            GuidedShare = 0,
        };
        var found = SuiteSearch.Of(new Setup(suite), executions: 3).Run();

        Assert.Equal((1, 1UL), (found.Executions, found.Seed));
        var replayed = Schedule.Of(found.Failure!, found.Seed, "Random").Run().Failure;
        Assert.EndsWith("nothing awaited the failed task.", replayed?.Message, StringComparison.Ordinal);
    }

    private static async Task PlaceOrderAsync(MachineProcess process)
    {
        _ = SendMailAsync(process);
        await process.Delay(TimeSpan.FromSeconds(2));
    }

    private static async Task SendMailAsync(MachineProcess process)
    {
        await process.Delay(TimeSpan.FromSeconds(1));
        throw new InvalidOperationException("The mail server is away.");
    }

    /// <summary>Only some executions fail: the right one is reported, with its seed, each time.</summary>
    [Fact]
    public void The_execution_that_threw_is_reported_with_its_seed()
    {
        var found = Simulation.Search(Few, RarelyAsync);
        Assert.NotNull(found.Failure);
        Assert.True(found.Failure.Execution > 1);
        Assert.Equal(found.Executions, found.Failure.Execution);
        var again = Simulation.Search(Few, RarelyAsync);
        Assert.Equal((found.Executions, found.Hash, found.Steps), (again.Executions, again.Hash, again.Steps));
        Assert.Equal(found.Failure.Seed, again.Failure?.Seed);
        Assert.Equal(found.Failure.Message, Simulation.Run(found.Failure.Seed, Few, RarelyAsync).Failure?.Message);
        var replay = Simulation.Replay(found.Failure.Schedule, RarelyAsync);
        Assert.True(replay.IsExact);
        Assert.Equal(found.Failure.Message, replay.Failure?.Message);
    }

    private static Task RarelyAsync(SimWorld world) =>
        world.Start("shop", process => process.Next("mail", 50) == 7 ? PlaceOrderAsync(process) : Task.CompletedTask)
            .Completion;

    /// <summary>
    /// The task is awaited late, is still being awaited when the test ends, or is lost with its machine.
    /// </summary>
    [Theory]
    [InlineData("late")]
    [InlineData("after the end")]
    [InlineData("killed")]
    [InlineData("looked at")]
    public void An_exception_that_will_be_observed_is_no_failure(
        string how) => Assert.Null(Simulation.Search(Few, async world =>
    {
        var machine = world.Start("shop", async process =>
        {
            var mail = SendMailAsync(process);
            await process.Delay(TimeSpan.FromSeconds(how == "late" || how == "looked at" ? 5 : 500));
            if (how == "looked at")
            {
                Assert.NotNull(mail.Exception);
                return;
            }

            await Assert.ThrowsAsync<InvalidOperationException>(() => mail);
        });
        await world.Delay(TimeSpan.FromSeconds(10));
        if (how == "killed")
        {
            machine.Kill();
            await world.Delay(TimeSpan.FromSeconds(10));
        }
    }).Failure);

    /// <summary>The machines start in turn, and each discards a task that fails. Some are killed at the end.</summary>
    [Theory]
    [InlineData(new[] { true }, "shop0")]
    [InlineData(new[] { true, false }, "shop0")]
    [InlineData(new[] { false, true }, "shop0")]
    [InlineData(new[] { false, false }, "shop0")]
    public void The_verdict_does_not_depend_on_when_garbage_is_collected(bool[] isKilled, string? reported)
    {
        for (var collectAt = 0; collectAt <= 4; collectAt++)
        {
            var result = Simulation.Run(seed: 1, Few, world => DiscardAndKillAsync(world, isKilled, collectAt));
            Assert.Equal(reported, result.Failure?.Message.Split(',')[0]);
        }
    }

    /// <summary>The finalizers of two tasks run in no specified order, so that order must not decide.</summary>
    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void The_first_exception_of_a_step_is_reported(int collectedFirst)
    {
        var failure = Simulation.Run(seed: 1, Few, async world =>
        {
            var tasks = FailTwice();
            await world.Delay(TimeSpan.FromSeconds(1));
            tasks.RemoveAt(collectedFirst);
            Findings.Collect();
            tasks.Clear();
        }).Failure;
        Assert.Contains("first", failure?.Message, StringComparison.Ordinal);
    }

    private static List<Task> FailTwice() => [FailAsync("first"), FailAsync("second")];

    private static async Task FailAsync(string message)
    {
        await Task.CompletedTask;
        throw new InvalidOperationException(message);
    }

    private static async Task DiscardAndKillAsync(SimWorld world, bool[] isKilled, int collectAt)
    {
        var killed = new List<SimMachine>();
        for (var second = 0; second <= 4; second++)
        {
            if (second < isKilled.Length)
            {
                var machine = world.Start($"shop{second}", PlaceOrderAsync);
                if (isKilled[second])
                {
                    killed.Add(machine);
                }
            }

            await world.Delay(TimeSpan.FromSeconds(1));
            if (second == collectAt)
            {
                Findings.Collect();
            }
        }

        killed.ForEach(static machine => machine.Kill());
    }
}
