using Grpc.Core;
using Vigil.Samples.Locks;
using Vigil.Sim.Testing;
using Xunit;

namespace Vigil.Tests.Sim.Testing;

/// <summary>Network and machine faults look to programs as they do on real machines.</summary>
[Trait("Category", "Slow")]
public sealed class FaultTests
{
    [Fact]
    public void A_reset_fails_the_call_and_cancels_it_at_the_server() => Passes(async world =>
    {
        var wasCanceled = false;
        await ServeAsync(world, async context =>
        {
            var canceled = new TaskCompletionSource();
            await using var registration = context.CancellationToken.Register(canceled.SetResult);
            await canceled.Task;
            wasCanceled = true;
        });
        var call = CallAsync(world, deadline: null);
        await world.Delay(TimeSpan.FromSeconds(1));
        world.Reset("client", "server");
        Assert.Equal(StatusCode.Unavailable, await call);
        await world.Delay(TimeSpan.FromSeconds(1));
        Assert.True(wasCanceled);
    });

    [Theory]
    [InlineData("client", "server")]
    [InlineData("server", "client")]
    public void A_blocked_link_breaks_the_connection_after_the_ping_time_out(
        string from, string to) => Passes(async world =>
    {
        await ServeAsync(world, _ => Task.CompletedTask);
        world.Block(from, to);
        var before = world.Clock.GetTimestamp();
        // .NET's transport reports unanswered pings as Internal; retries that check for Unavailable miss it.
        Assert.Equal(StatusCode.Internal, await CallAsync(world, deadline: null));
        Assert.InRange(world.Clock.GetElapsedTime(before).TotalSeconds, 10, 11);
    });

    [Fact]
    public void Messages_delayed_by_a_short_block_arrive() => Passes(async world =>
    {
        await ServeAsync(world, _ => Task.CompletedTask);
        world.Block("client", "server");
        var call = CallAsync(world, deadline: null);
        await world.Delay(TimeSpan.FromSeconds(5));
        Assert.False(call.IsCompleted);
        world.Unblock("client", "server");
        Assert.Equal(StatusCode.OK, await call);
    });

    [Theory]
    [InlineData(1, StatusCode.DeadlineExceeded)]
    [InlineData(3, StatusCode.OK)]
    [InlineData(-1, StatusCode.DeadlineExceeded)]
    public void A_deadline_ends_a_call(int seconds, StatusCode expected) => Passes(async world =>
    {
        var server = await ServeAsync(world, _ => world.Delay(TimeSpan.FromSeconds(2)));
        Assert.True(server.IsAlive);
        Assert.Equal(expected, await CallAsync(world, TimeSpan.FromSeconds(seconds)));
    });

    [Fact]
    public void A_slow_link_delays_calls_until_it_is_restored() => Passes(async world =>
    {
        await ServeAsync(world, _ => Task.CompletedTask);
        world.Slow("server", "client", TimeSpan.FromSeconds(3));
        var before = world.Clock.GetTimestamp();
        Assert.Equal(StatusCode.OK, await CallAsync(world, deadline: null));
        Assert.InRange(world.Clock.GetElapsedTime(before).TotalSeconds, 3, 4);
        world.Slow("server", "client", TimeSpan.Zero);
        Assert.Equal(StatusCode.OK, await CallAsync(world, TimeSpan.FromSeconds(1), "other"));
    });

    [Fact]
    public void A_restart_loses_memory_and_breaks_connections() => Passes(async world =>
    {
        var lives = 0;
        var server = world.Start("server", process =>
        {
            var life = ++lives;
            process.Serve(binder => Locks.BindService(binder, new Handlers(async _ =>
            {
                if (life == 1)
                {
                    await process.Delay(TimeSpan.FromMinutes(1));
                }
            })));
        });
        await server.Completion;
        var call = CallAsync(world, deadline: null);
        await world.Delay(TimeSpan.FromSeconds(1));
        server.Restart();
        Assert.Equal(StatusCode.Unavailable, await call);
        await world.Delay(TimeSpan.FromSeconds(1));
        Assert.Equal(StatusCode.OK, await CallAsync(world, deadline: null, "other"));
        Assert.Equal(2, lives);
    });

    [Fact]
    public void A_killed_machine_stops_and_refuses_connections() => Passes(async world =>
    {
        var server = await ServeAsync(world, _ => Task.CompletedTask);
        var idle = world.Start("idle", process => process.Delay(TimeSpan.FromDays(1)));
        server.Kill();
        idle.Kill();
        await idle.Completion;
        Assert.False(server.IsAlive);
        Assert.Equal(StatusCode.Unavailable, await CallAsync(world, deadline: null));
    });

    [Fact]
    public void A_paused_machine_resumes_where_it_stopped() => Passes(async world =>
    {
        var ticks = 0;
        var machine = world.Start("ticker", async process =>
        {
            for (; ticks < 10; ticks++)
            {
                await process.Delay(TimeSpan.FromSeconds(1));
            }
        });
        await world.Delay(TimeSpan.FromSeconds(3.5));
        machine.Pause();
        await world.Delay(TimeSpan.FromMinutes(1));
        Assert.Equal(3, ticks);
        machine.Resume();
        await machine.Completion;
    });

    [Fact]
    public void A_clock_jump_does_not_affect_timers() => Passes(async world =>
    {
        var elapsed = TimeSpan.Zero;
        var wall = TimeSpan.Zero;
        var machine = world.Start("jumper", async process =>
        {
            var (stamp, now) = (process.Clock.GetTimestamp(), process.Clock.GetUtcNow());
            await process.Delay(TimeSpan.FromSeconds(10));
            (elapsed, wall) = (process.Clock.GetElapsedTime(stamp), process.Clock.GetUtcNow() - now);
        });
        await world.Delay(TimeSpan.FromSeconds(1));
        machine.JumpClock(TimeSpan.FromHours(-1));
        await machine.Completion;
        Assert.Equal(10, elapsed.TotalSeconds);
        Assert.Equal(10 - 3600, wall.TotalSeconds);
    });

    [Fact]
    public void Every_kind_of_disturbance_occurs_and_ends()
    {
        var kinds = new SortedSet<string>(StringComparer.Ordinal);
        var options = new SimulationOptions { Executions = 1, ShrinkExecutionsMax = 0 };
        for (var seed = 1UL; seed <= 150; seed++)
        {
            var failure = Simulation.Run(seed, options, async world =>
            {
                await ServeAsync(world, _ => Task.CompletedTask);
                world.Start("client", process => Task.CompletedTask);
                await world.Disturb(new() { Kinds = (Disturbances)127, Patterns = FaultPatterns.None, FaultsMax = 3 });
                Assert.All(world.Machines, machine => Assert.True(machine.IsAlive && !machine.IsPaused));
                await world.Delay(TimeSpan.FromSeconds(1));
                world.Check(await CallAsync(world, deadline: null, "other") != StatusCode.OK, "The story is wanted.");
            }).Failure;
            Assert.Equal("The story is wanted.", failure?.Message);
            kinds.UnionWith(failure?.Story.Where(line => line.Contains("FAULT")).Select(Kind) ?? []);
        }

        Assert.Equal(
            [
                "fails silently and", "killed and restarted", "messages to X", "messages to and", "paused", "resumed",
                "the connections to", "wall clock jumps",
            ],
            kinds);
    }

    [Fact]
    public void A_disturbance_does_not_lift_a_block_that_the_test_set() => Passes(async world =>
    {
        StartPair(world);
        world.Block("a", "b");
        await PartitionAsync(world, seconds: 1);
        Assert.True(world.Network.LinkBetween("a", "b").IsBlocked);
        Assert.False(world.Network.LinkBetween("b", "a").IsBlocked);
    });

    [Fact]
    public void A_partition_outlasts_a_shorter_one_that_overlaps_it() =>
        PartitionOutlasts(world => PartitionAsync(world, seconds: 1));

    [Fact]
    public void Unblock_does_not_end_a_disturbance() => PartitionOutlasts(world =>
    {
        world.Unblock("a", "b");
        return Task.CompletedTask;
    });

    private static void PartitionOutlasts(Func<SimWorld, Task> interference) => Passes(async world =>
    {
        StartPair(world);
        var link = world.Network.LinkBetween("a", "b");
        var partition = PartitionAsync(world, seconds: 30);
        await world.Delay(TimeSpan.FromSeconds(2));
        await interference(world);

        // The search may also choose to inject no fault.
        Assert.Equal(!partition.IsCompleted, link.IsBlocked);
        await partition;
        Assert.False(link.IsBlocked);
    });

    private static void StartPair(SimWorld world)
    {
        world.Start("a", _ => Task.CompletedTask);
        world.Start("b", _ => Task.CompletedTask);
    }

    private static Task PartitionAsync(SimWorld world, int seconds) => world.Disturb(new DisturbanceOptions
    {
        Kinds = Disturbances.Partition,
        Patterns = FaultPatterns.None,
        FaultsMax = 1,
        QuietMax = TimeSpan.FromSeconds(1),
        Durations = [TimeSpan.FromSeconds(seconds)],
    });

    private static string Kind(string line)
    {
        var fault = line[(line.IndexOf("FAULT ", StringComparison.Ordinal) + 6)..];
        return string.Join(' ', fault.Replace("server", "X").Replace("client", "X").Split(' ').Take(3));
    }

    private static async Task<SimMachine> ServeAsync(SimWorld world, Func<ServerCallContext, Task> handle)
    {
        var server = world.Start(
            "server", process => process.Serve(server => Locks.BindService(server, new Handlers(handle))));
        await server.Completion;
        return server;
    }

    private static async Task<StatusCode> CallAsync(SimWorld world, TimeSpan? deadline, string from = "client")
    {
        var status = StatusCode.OK;
        await world.Start(from, async process =>
        {
            try
            {
                var locks = new Locks.LocksClient(process.Connect("server"));
                await locks.KeepAliveAsync(new Grant(), deadline: process.Clock.GetUtcNow().UtcDateTime + deadline);
            }
            catch (RpcException refusal)
            {
                status = refusal.StatusCode;
            }
        }).Completion;
        return status;
    }

    private static void Passes(Func<SimWorld, Task> test) =>
        Simulation.Search(new SimulationOptions { Executions = 30, ShrinkExecutionsMax = 100 }, test).ThrowIfFailed();
}
