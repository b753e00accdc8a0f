using Grpc.Core;
using Vigil.Samples.Locks;
using Vigil.Sim.Testing;
using Xunit;

namespace Vigil.Tests.Sim.Testing;

/// <summary>Every way in which a test can fail is detected and reported with its location.</summary>
public sealed class FailureTests
{
    [Fact]
    public void A_failed_check_is_reported() => Assert.Equal("Two is one.", MessageOf(world =>
    {
        world.Check(world.Machines.Count == 1, "Two is one.");
        return Task.CompletedTask;
    }));

    [Fact]
    public void An_invariant_is_checked_after_each_step() => Assert.Equal("It is never three.", MessageOf(async world =>
    {
        var count = 0;
        world.Always("It is never three.", () => count != 3);
        for (; count < 6; count++)
        {
            await Task.Yield();
        }
    }));

    [Fact]
    public void A_failed_xunit_assertion_is_reported() => Assert.Contains("Assert.Equal() Failure", MessageOf(world =>
    {
        Assert.Equal(1, 2);
        return Task.CompletedTask;
    }));

    [Fact]
    public void An_exception_in_a_program_is_reported() => Assert.Equal(
        "client, main: InvalidOperationException: It can't.",
        MessageOf(world => world.Start("client", async process =>
        {
            await process.Delay(TimeSpan.FromSeconds(1));
            throw new InvalidOperationException("It can't.");
        }).Completion));

    [Fact]
    public void A_canceled_program_is_reported() => Assert.StartsWith(
        "client, main: TaskCanceledException",
        MessageOf(world => world.Start("client", async process =>
        {
            using var timeout = new CancellationTokenSource(TimeSpan.FromSeconds(1), process.Clock);
            await Task.Delay(TimeSpan.FromHours(1), process.Clock, timeout.Token);
        }).Completion),
        StringComparison.Ordinal);

    [Fact]
    public void An_exception_in_a_gRPC_handler_is_reported() => Assert.Equal(
        "server, /locks.Locks/Release: NotSupportedException: Not this one.",
        MessageOf(async world =>
        {
            await world.Start("server", process => process.Serve(
                server => Locks.BindService(
                    server, new Handlers(_ => throw new NotSupportedException("Not this one."))))).Completion;
            await world.Start("client", async process =>
            {
                await Assert.ThrowsAsync<RpcException>(
                    async () => await new Locks.LocksClient(process.Connect("server")).ReleaseAsync(new Grant()));
            }).Completion;
        }));

    [Fact]
    public void An_exception_in_a_timer_callback_is_reported() => Assert.Equal(
        "client, timer: InvalidOperationException: It can't.",
        MessageOf(world => world.Start("client", async process =>
        {
            await using var timer = process.Clock.CreateTimer(
                _ => throw new InvalidOperationException("It can't."), null, TimeSpan.FromSeconds(1),
                Timeout.InfiniteTimeSpan);
            await process.Delay(TimeSpan.FromSeconds(2));
        }).Completion));

    [Fact]
    public void A_wait_that_never_completes_is_reported() => Assert.StartsWith(
        "The test is deadlocked: client runs main, which waits for a TaskCompletionSource. "
        + "These tasks wait for one another, "
            + "or for something that never happens; no code left the simulation.",
        MessageOf(world => world.Start("client", _ => new TaskCompletionSource().Task).Completion),
        StringComparison.Ordinal);

    [Fact]
    public void A_program_that_never_terminates_is_reported() => Assert.StartsWith(
        "The test did not end within 1000 steps and ",
        MessageOf(world => world.Start("client", async process =>
        {
            while (true)
            {
                await process.Delay(TimeSpan.FromSeconds(1));
            }
        }).Completion),
        StringComparison.Ordinal);

    [Fact]
    public void Two_machines_with_the_same_name_are_refused() =>
        Assert.Contains("There is already a machine called twin.", MessageOf(world =>
        {
            world.Start("twin", _ => { });
            world.Start("twin", _ => { });
            return Task.CompletedTask;
        }));

    private static string MessageOf(Func<SimWorld, Task> test)
    {
        var options = new SimulationOptions { Executions = 1, StepsMax = 1000, ShrinkExecutionsMax = 20 };
        var failure = Simulation.Search(options, test).Failure;
        Assert.NotNull(failure);
        Assert.True(failure.IsDeterministic);
        Assert.True(Simulation.Replay(failure.Schedule, test).IsExact);
        return failure.Message;
    }
}
