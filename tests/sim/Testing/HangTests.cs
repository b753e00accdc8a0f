using Vigil.Samples.Locks;
using Vigil.Sim.Engine;
using Vigil.Sim.Testing;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Sim.Testing;

/// <summary>An execution that never ends fails in bounded time, and the failure names the code that hangs.</summary>
[Trait("Category", "Slow")]
public sealed class HangTests
{
    private static readonly SimulationOptions Short = new() { Executions = 100, ShrinkExecutionsMax = 20 };
    private static readonly SimulationOptions Impatient = Short with { StepTimeMax = Hang.StepTime };

    /// <summary>Ways in which a step can hang; each hangs until the test releases it.</summary>
    public static TheoryData<string> Kinds => ["blocks", "loops", "loops in a handler"];

    [Theory]
    [MemberData(nameof(Kinds))]
    public void A_hanging_step_fails_with_its_seed_and_location(string kind)
    {
        var released = new ManualResetEventSlim();
        try
        {
            var found = Simulation.Search(Impatient, world => RunAsync(world, kind, released));
            var failure = found.Failure;
            Assert.NotNull(failure);
            Assert.Contains(" does not end: ", failure.Message, StringComparison.Ordinal);
            Assert.Contains(
                kind == "loops in a handler"
                    ? "server, /locks.Locks/Acquire, in HangTests.PollAsync. "
                    : $"shop, main, in HangTests.{(kind == "blocks" ? "Block" : "Poll")}Async. ",
                failure.Message,
                StringComparison.Ordinal);
            Assert.Equal(1UL, failure.Seed);
            Assert.Equal(1, found.Executions);
            Assert.Equal(kind == "loops in a handler", failure.Schedule.Choices.Count > 0);
            Assert.Contains("seed      0x1", failure.ToString(), StringComparison.Ordinal);
        }
        finally
        {
            released.Set();
        }
    }

    [Fact]
    [Trait("Category", "Linux")]
    public async Task An_abandoned_step_leaves_its_core_to_other_work()
    {
        using var released = new ManualResetEventSlim();
        var status = new TaskCompletionSource<string>();
        var failure = Simulation.Search(Impatient, _ =>
        {
            released.Wait();
            status.SetResult(File.ReadAllText("/proc/thread-self/stat"));
            return Task.CompletedTask;
        }).Failure;
        released.Set();

        Assert.NotNull(failure);
        var fieldsAfterName = (await status.Task.WaitAsync(Hang.Timeout)).Split(") ")[^1].Split(' ');
        Assert.Equal($"{ThreadDemotion.MaxNice}", fieldsAfterName[16]);
    }

    private static async Task RunAsync(SimWorld world, string kind, ManualResetEventSlim released)
    {
        if (kind != "loops in a handler")
        {
            await world.Start("shop", process =>
                kind == "blocks" ? BlockAsync(process, released) : PollAsync(process, released)).Completion;
            return;
        }

        await world.Start("server", process => process.Serve(binder => Locks.BindService(
            binder, new Handlers(_ => PollAsync(process, released))))).Completion;
        await world.Start("client", async process =>
            await new Locks.LocksClient(process.Connect("server")).AcquireAsync(new AcquireRequest())).Completion;
    }

    private static async Task BlockAsync(MachineProcess process, ManualResetEventSlim released)
    {
        await process.Delay(TimeSpan.FromSeconds(1));
        released.Wait();
    }

    private static async Task PollAsync(MachineProcess process, ManualResetEventSlim released)
    {
        await process.Delay(TimeSpan.FromSeconds(1));
        while (!released.IsSet)
        {
            await process.Delay(TimeSpan.Zero);
        }
    }

    [Fact]
    public void An_execution_whose_steps_keep_too_much_memory_fails()
    {
        SimulationFailure? failure = null;
        Watchdog.Within(ExecutionLimits.Default with { Bytes = 512 << 20 }, () => failure = Simulation.Search(
            Short with { Executions = 1 },
            world => world.Start("shop", async process =>
            {
                for (var kept = new List<byte[]>(); kept.Count < 30_000; kept.Add(new byte[100_000]))
                {
                    await process.Delay(TimeSpan.FromMilliseconds(1));
                }
            }).Completion).Failure);
        Assert.Contains("It holds more than 512 MiB of memory.", failure?.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_step_that_hangs_during_shrinking_does_not_replace_the_failure()
    {
        var released = new TaskCompletionSource();
        var failure = Simulation.Search(Impatient, world =>
        {
            var isLarge = world.Choose("number", 1_000) > 0;
            (isLarge ? Task.CompletedTask : released.Task).Wait();
            world.Check(!isLarge, "It is large.");
            return Task.CompletedTask;
        }).Failure;
        released.SetResult();
        Assert.Contains("It is large.", failure?.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void An_endless_loop_of_yields_fails_with_its_task()
    {
        var failure = Simulation.Search(
            Short with { StepsAtOneTimeMax = 500 },
            world => world.Start("shop", SpinAsync).Completion).Failure;
        Assert.NotNull(failure);
        Assert.StartsWith(
            "Virtual time did not advance for 500 steps, at 1 s. The last step was in shop, main, in "
                + "HangTests.SpinAsync.",
            failure.Message,
            StringComparison.Ordinal);
        Assert.True(failure.IsDeterministic);
        Assert.True(Simulation.Replay(SimulationSchedule.Read(failure.Schedule.Write()), world =>
            world.Start("shop", SpinAsync).Completion).IsExact);
    }

    private static async Task SpinAsync(MachineProcess process)
    {
        await process.Delay(TimeSpan.FromSeconds(1));
        while (true)
        {
            await Task.Yield();
        }
    }

    /// <summary>
    /// Slow executions don't count as hanging: neither many steps that each take some time, nor a long search.
    /// </summary>
    [Fact]
    public void Slow_steps_do_not_count_as_hanging()
    {
        var result = Simulation.Search(
            Short with { StepTimeMax = TimeSpan.FromSeconds(2), Executions = 300 },
            world => world.Start("shop", async process =>
            {
                for (var i = 0; i < 100; i++)
                {
                    SpinWait.SpinUntil(static () => false, TimeSpan.Zero);
                    await process.Delay(TimeSpan.FromSeconds(1));
                }
            }).Completion);
        Assert.Null(result.Failure);
    }
}
