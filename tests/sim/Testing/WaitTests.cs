using Vigil.Samples.Locks;
using Vigil.Sim.Testing;
using Xunit;

namespace Vigil.Tests.Sim.Testing;

/// <summary>When nothing can run any more, the failure names what each task is waiting for, and where.</summary>
public sealed class WaitTests
{
    private static readonly SimulationOptions One = new() { Executions = 1, ShrinkExecutionsMax = 0 };

    [Fact]
    public void A_deadlock_is_reported_with_the_waits_of_both_tasks()
    {
        var (first, second) = (new SemaphoreSlim(1), new SemaphoreSlim(1));
        var message = MessageOf(world => Task.WhenAll(
        [
            world.Start("left", process => TakeBothAsync(process, first, second)).Completion,
            world.Start("right", process => TakeBothAsync(process, second, first)).Completion,
        ]));
        Assert.Equal(
            "The test is deadlocked: left runs main, which waits in WaitTests.TakeBothAsync for "
                + "SemaphoreSlim.WaitAsync; right runs main, which waits in WaitTests.TakeBothAsync for "
                + "SemaphoreSlim.WaitAsync. These tasks wait for one another, "
                + "or for something that never happens; no code "
                + "left the simulation.",
            message);
    }

    private static async Task TakeBothAsync(MachineProcess process, SemaphoreSlim one, SemaphoreSlim other)
    {
        await one.WaitAsync();
        await process.Delay(TimeSpan.FromSeconds(1));
        await other.WaitAsync();
    }

    [Fact]
    public void An_unanswered_call_is_reported_with_client_and_server_methods()
    {
        var message = MessageOf(async world =>
        {
            await world.Start("server", process => process.Serve(binder => Locks.BindService(
                binder, new Handlers(_ => new TaskCompletionSource().Task)))).Completion;
            await world.Start("client", CallAsync).Completion;
        });
        Assert.Contains(
            "server runs /locks.Locks/Acquire, which waits in", message, StringComparison.Ordinal);
        Assert.Contains("Handlers.Acquire", message, StringComparison.Ordinal);
        Assert.Contains(
            "client runs main, which waits in WaitTests.CallAsync for", message, StringComparison.Ordinal);
    }

    private static async Task CallAsync(MachineProcess process) =>
        await new Locks.LocksClient(process.Connect("server")).AcquireAsync(new AcquireRequest { Name = "a" });

    private static string MessageOf(Func<SimWorld, Task> test)
    {
        var failure = Simulation.Search(One, test).Failure;
        Assert.NotNull(failure);
        return failure.Message;
    }
}
