using Vigil.Sim.Coyote;
using Vigil.Sim.Engine;
using Vigil.Sim.Harness;
using Vigil.Sim.Strategies;
using Vigil.Sim.Suites;
using Vigil.Sim.Sweeps;
using Vigil.Sim.Testing;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Sim.Coyote;

/// <summary>Coyote schedules the processes of an execution, and their mistakes are reported as ever.</summary>
[Trait("Category", "Slow")]
public sealed class CoyoteSchedulingTests
{
    private const int Yields = 30;

    private static readonly SimulationOptions Few =
        new() { Strategy = Strategy.CoyoteRandom, Executions = 20, ShrinkExecutionsMax = 20 };

    public static TheoryData<Strategy> Strategies => [.. Searches.OfCoyote];

    [Theory]
    [MemberData(nameof(Strategies))]
    public void All_processes_run_on_the_thread_of_the_simulation(Strategy strategy) =>
        CoyoteSimulation.Search(Few with { Strategy = strategy }, async world =>
        {
            var thread = Environment.CurrentManagedThreadId;
            Assert.All(await TakeTurnsAsync(world), step => Assert.Equal(thread, step.Thread));
        }).ThrowIfFailed();

    [Theory]
    [MemberData(nameof(Strategies))]
    public void Coyote_chooses_among_the_steps_of_one_process(Strategy strategy)
    {
        var firsts = new HashSet<char>();
        CoyoteSimulation.Search(Few with { Strategy = strategy, Executions = 50 }, async world =>
        {
            var order = "";
            await world.Start("shop", process => Task.WhenAll(
                "abc".Select(name => process.Spawn($"{name}", () => Task.FromResult(order += name))))).Completion;
            firsts.Add(order[0]);
        }).ThrowIfFailed();
        Assert.Equal(3, firsts.Count);
    }

    [Fact]
    public void A_search_keeps_no_execution_alive()
    {
        var first = new WeakReference(null);
        CoyoteSimulation.Search(Few with { Strategy = Strategy.CoyotePct }, world =>
        {
            first.Target ??= world;
            return TakeTurnsAsync(world);
        }).ThrowIfFailed();
        GC.Collect();
        Assert.False(first.IsAlive);
    }

    /// <summary>If all operations were in one group, these strategies would choose at random, and not say so.</summary>
    [Theory]
    [InlineData(Strategy.CoyoteRandom, Yields, int.MaxValue)]
    [InlineData(Strategy.CoyotePct, 2, 13)]
    [InlineData(Strategy.CoyoteFairPct, 2, 13)]
    [InlineData(Strategy.CoyoteDelayBounding, 2, 13)]
    public void The_strategy_decides_how_often_processes_take_turns(Strategy strategy, int min, int max) =>
        CoyoteSimulation.Search(Few with { Strategy = strategy }, async world =>
        {
            var steps = await TakeTurnsAsync(world);
            Assert.InRange(steps.Zip(steps.Skip(1)).Count(pair => pair.First != pair.Second), min, max);
        }).ThrowIfFailed();

    /// <summary>Without a priority change or a delay, three processes switch only twice.</summary>
    [Theory]
    [InlineData(Strategy.CoyotePct)]
    [InlineData(Strategy.CoyoteFairPct)]
    [InlineData(Strategy.CoyoteDelayBounding)]
    public void The_first_execution_of_a_search_preempts_processes(Strategy strategy)
    {
        var preempted = 0;
        for (var seed = 1UL; seed <= 10; seed++)
        {
            CoyoteSimulation.Search(Few with { Strategy = strategy, Seed = seed, Executions = 1 }, async world =>
            {
                var steps = await TakeTurnsAsync(world);
                preempted += steps.Zip(steps.Skip(1)).Count(pair => pair.First != pair.Second) > 2 ? 1 : 0;
            }).ThrowIfFailed();
        }

        Assert.InRange(preempted, 5, 10);
    }

    [Fact]
    public void Fair_PCT_lets_no_process_starve()
    {
        Assert.Null(CoyoteSimulation.Search(Few with { Strategy = Strategy.CoyoteFairPct }, SpinAsync).Failure);
        Assert.NotNull(CoyoteSimulation.Search(Few with { Strategy = Strategy.CoyotePct }, SpinAsync).Failure);

        static Task SpinAsync(SimWorld world)
        {
            var isSet = false;
            var waiter = world.Start("waiter", async _ =>
            {
                while (!isSet)
                {
                    await Task.Yield();
                }
            });
            world.Start("setter", async _ =>
            {
                for (var i = 0; i < Yields; i++)
                {
                    await Task.Yield();
                }

                isSet = true;
            });
            return waiter.Completion;
        }
    }

    [Theory]
    [MemberData(nameof(Strategies))]
    public void Coyote_reports_an_operation_for_each_task_and_stream_of_a_sweep(Strategy strategy)
    {
        var setup = new Setup(SuiteCatalog.Server) { Workload = FixedWorkloads.Reconnects };
        var result = SuiteSearch.Of(setup, executions: 2, strategy).Run();
        Assert.Null(result.Failure);
        Assert.NotNull(result.Coyote);

        // The execution has only about five processes.
        Assert.InRange(result.Coyote.Operations, 2 * 20, 2 * 500);
        Assert.InRange(result.Coyote.MaxConcurrency, 4, 50);
    }

    [Fact]
    public void The_seed_alone_repeats_an_execution_of_the_random_strategy()
    {
        var failure = CoyoteSimulation.Search(Few with { Executions = 500 }, RarelyAsync).Failure;
        Assert.NotNull(failure);
        Assert.NotEqual(1, failure.Execution);
        var again = CoyoteSimulation.Search(Few with { Seed = failure.Seed, Executions = 1 }, RarelyAsync).Failure;
        Assert.Equal(failure.Hash, again?.Hash);

        static async Task RarelyAsync(SimWorld world) =>
            Assert.NotEqual("cba", string.Concat((await TakeTurnsAsync(world)).Take(3).Select(step => step.Name)));
    }

    [Theory]
    [InlineData("Task.Run", "leaves the simulation through Task.Run")]
    [InlineData("thread", "runs on its own thread")]
    [InlineData("unobserved", "nothing awaited the failed task")]
    [InlineData("timer", "The mail server is away.")]
    [InlineData("deadlock", "The test is deadlocked")]
    [InlineData("blocks", " does not end: ")]
    public void A_mistake_in_a_process_is_reported(string mistake, string words)
    {
        using var released = new ManualResetEventSlim();
        var options = mistake == "blocks" ? Few with { StepTimeMax = TimeSpan.FromSeconds(2), Executions = 1 } : Few;
        var failure = CoyoteSimulation.Search(options, world => world.Start("shop", async process =>
        {
            switch (mistake)
            {
                case "Task.Run":
                    _ = Task.Run(static () => { });
                    break;
                case "thread":
                    var thread = new Thread(static () => { });
                    thread.Start();
                    thread.Join();
                    break;
                case "unobserved":
                    _ = SendMailAsync();
                    break;
                case "timer":
                    process.Clock.CreateTimer(static _ => SendMail(), null, TimeSpan.Zero, Timeout.InfiniteTimeSpan);
                    break;
                case "deadlock":
                    await new TaskCompletionSource().Task;
                    break;
                default:
                    released.Wait();
                    break;
            }

            await process.Delay(TimeSpan.FromSeconds(1));
        }).Completion).Failure;
        released.Set();
        Assert.Contains(words, failure?.Message, StringComparison.Ordinal);
    }

    /// <summary>Hash codes differ between processes, so the state for Q-learning must not use them.</summary>
    [Fact]
    public void A_search_that_learns_is_the_same_in_another_process()
    {
        var here = "";
        SuiteSearch.Of(new(SuiteCatalog.Server), executions: 20, Strategy.CoyoteQLearning).RunWhile(
            (report, seed) => (here += $"0x{seed:x} 0x{report.Hash:x16}\n").Length > 0);
        Assert.Equal(here, SimProcessRun.Run("run", "--hash", "-n", "20", "--strategy", "CoyoteQLearning").Output);
    }

    [Fact]
    public void The_command_ends_with_the_report_of_Coyote() => Assert.Matches(
        @"\nCoyote: Controlled \d+ operations: .*\nCoyote: Degree of concurrency: (.*\n){2}"
            + @"All properties passed in 3 .*\n$",
        SimProcessRun.Run("run", "-n", "3", "--strategy", "CoyotePct").Output);

    /// <summary>Three processes yield many times. Returns who ran, and on which thread.</summary>
    private static async Task<List<(char Name, int Thread)>> TakeTurnsAsync(SimWorld world)
    {
        var steps = new List<(char, int)>();
        await Task.WhenAll("abc".Select(name => world.Start($"{name}", async _ =>
        {
            for (var i = 0; i < Yields; i++)
            {
                steps.Add((name, Environment.CurrentManagedThreadId));
                await Task.Yield();
            }
        }).Completion));
        return steps;
    }

    private static async Task SendMailAsync()
    {
        await Task.Yield();
        SendMail();
    }

    private static void SendMail() => throw new InvalidOperationException("The mail server is away.");
}
