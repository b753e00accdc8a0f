using Xunit;

namespace Vigil.Tests.Sim.Contracts;

/// <summary>What code may assume when it starts work.</summary>
public sealed class SpawnerTests
{
    /// <summary>So work may be started under a lock that it takes.</summary>
    [Theory]
    [BothSides]
    public Task Work_never_runs_inside_the_call_that_starts_it(Side side) => Machine.RunAsync(side, async machine =>
    {
        var gate = new object();
        Task work;
        var isInside = true;
        lock (gate)
        {
            work = machine.Spawner.Spawn("work", () =>
            {
                isInside = Monitor.IsEntered(gate);
                return Task.CompletedTask;
            });
        }

        await work;
        Assert.False(isInside);
    });

    [Theory]
    [BothSides]
    public Task An_exception_reaches_who_awaits_the_work(Side side) => Machine.RunAsync(side, async machine =>
    {
        var atOnce = machine.Spawner.Spawn("at once", static () => throw new FormatException("at once"));
        var later = machine.Spawner.Spawn("later", static async () =>
        {
            await Task.Yield();
            throw new FormatException("later");
        });
        Assert.Equal("at once", (await Assert.ThrowsAsync<FormatException>(() => atOnce)).Message);
        Assert.Equal("later", (await Assert.ThrowsAsync<FormatException>(() => later)).Message);
        Assert.Equal((TaskStatus.Faulted, TaskStatus.Faulted), (atOnce.Status, later.Status));
    });

    [Theory]
    [BothSides]
    public Task Canceled_work_is_canceled_and_not_failed(Side side) => Machine.RunAsync(side, async machine =>
    {
        var atOnce = machine.Spawner.Spawn("at once", static () => throw new OperationCanceledException());
        var later = machine.Spawner.Spawn("later", static async () =>
        {
            await Task.Yield();
            throw new OperationCanceledException();
        });
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => atOnce);
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => later);
        Assert.Equal((TaskStatus.Canceled, TaskStatus.Canceled), (atOnce.Status, later.Status));
    });

    [Theory]
    [BothSides]
    public Task Work_runs_in_the_context_of_who_started_it(Side side) => Machine.RunAsync(side, async machine =>
    {
        var user = new AsyncLocal<string> { Value = "alice" };
        string? seen = null;
        var work = machine.Spawner.Spawn("work", async () =>
        {
            seen = user.Value;
            user.Value = "carol";
            await Task.Yield();
            seen += $", {user.Value}";
        });
        user.Value = "bob";
        await work;
        Assert.Equal(("alice, carol", "bob"), (seen, user.Value));
    });
}
