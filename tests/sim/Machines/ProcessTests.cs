using System.Diagnostics.Metrics;
using System.Net;
using System.Reflection;
using System.Runtime.InteropServices;
using System.Threading.Channels;
using Microsoft.Extensions.DependencyInjection;
using Vigil.Sim.Testing;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Sim.Machines;

/// <summary>The process of a simulated machine that runs unmodified code. All waits are in virtual time.</summary>
[Trait("Category", "Slow")]
public sealed class ProcessTests
{
    [Fact]
    public Task A_pause_and_a_kill_stop_all_work_of_one_machine() => OnMachines.CheckAsync(static async world =>
    {
        List<string> ran = [];
        var (victim, other) = (world.Start("victim", WorkAsync), world.Start("other", WorkAsync));
        Assert.Equal(["other task", "other thread", "other timer"], await RanAfterAsync(victim.Pause));
        Assert.Equal(6, (await RanAfterAsync(victim.Resume)).Length);
        Assert.Equal(["other task", "other thread", "other timer"], await RanAfterAsync(victim.Kill));
        Assert.Empty(await RanAfterAsync(other.Kill));
        Assert.Equal(["victim task", "victim thread", "victim timer"], await RanAfterAsync(() => victim.Restart()));

        async Task<string[]> RanAfterAsync(Action fault)
        {
            ran.Clear();
            fault();
            await Task.Delay(100);
            return [.. ran.Distinct().Order(StringComparer.Ordinal)];
        }

        async Task WorkAsync(MachineProcess process)
        {
            await using var timer = new Timer(_ => ran.Add($"{Environment.MachineName} timer"), null, 10, 10);
            new Thread(Loop).Start();
            while (true)
            {
                await Task.Delay(10).ConfigureAwait(false);
                await Task.Run(() => ran.Add($"{Environment.MachineName} task")).ConfigureAwait(false);
            }
        }

        void Loop()
        {
            try
            {
                for (; ; Thread.Sleep(10))
                {
                    ran.Add($"{Environment.MachineName} thread");
                }
            }
            finally
            {
                ran.Add("finally");
            }
        }
    });

    [Fact]
    public Task The_locks_of_a_killed_process_block_nobody() => OnMachines.CheckAsync(static async world =>
    {
        var (monitor, gate) = (new object(), new Lock());
        var holder = world.Start("holder", _ => Hold(Timeout.Infinite));
        await Task.Delay(10);
        var waiter = world.Start("waiter", _ => Hold(0));
        await Task.Delay(world.Choose("waits first", 2));
        holder.Kill();
        await waiter.Completion;

        void Hold(int milliseconds)
        {
            lock (gate)
            {
                lock (monitor)
                {
                    Thread.Sleep(milliseconds);
                }
            }
        }
    });

    [Fact]
    public Task Each_machine_has_its_name_clock_variables_and_files() => OnMachines.CheckAsync(static async world =>
    {
        var shared = Channel.CreateUnbounded<int>(new() { AllowSynchronousContinuations = true });
        var begin = DateTime.UtcNow;
        SimMachine[] machines = [world.Start("early", RunAsync), world.Start("late", RunAsync)];
        machines[1].JumpClock(TimeSpan.FromHours(1));
        await Task.Delay(10);
        shared.Writer.Complete();
        await Task.WhenAll(machines.Select(static machine => machine.Completion));
        Assert.Equal(("test", null), (Environment.MachineName, Environment.GetEnvironmentVariable("OWNER")));
        Assert.Equal("late", await File.ReadAllTextAsync(Path.Combine(machines[1].Folder, "owner")));

        async Task RunAsync(MachineProcess process)
        {
            Environment.SetEnvironmentVariable("OWNER", process.Name);
            await File.WriteAllTextAsync("owner", process.Name);

            // The test resumes this method, which must stay on its machine.
            await shared.Reader.WaitToReadAsync();
            var address = Assert.Single(await Dns.GetHostAddressesAsync(process.Name));
            object?[] names =
            [
                Dns.GetHostName(), Environment.GetEnvironmentVariable("OWNER"), await File.ReadAllTextAsync("owner"),
                Environment.GetEnvironmentVariables()["OWNER"], (await Dns.GetHostEntryAsync(address)).HostName,
            ];
            Assert.All(names, name => Assert.Equal(process.Name, name));
            Assert.Equal(process.Name == "late" ? 1 : 0, (DateTime.UtcNow - begin).Hours);
        }
    });

    [Fact]
    public Task A_process_ends_by_a_signal_or_by_itself() => OnMachines.CheckAsync(static async world =>
    {
        List<string> done = [];
        var graceful = world.Start("graceful", async _ =>
        {
            var stop = new TaskCompletionSource();
            using var handler = PosixSignalRegistration.Create(
                PosixSignal.SIGTERM, signal => signal.Cancel = stop.TrySetResult());
            await stop.Task;
            await Task.Delay(1000);
            done.Add("cleanup");
        });
        var plain = world.Start("plain", void (_) =>
        {
            // Like the loop of a service, it goes on after any exception.
            while (true)
            {
                done.Add($"{Record.Exception(static () => Thread.Sleep(Timeout.Infinite))}");
            }
        });
        world.Start("exits", _ =>
        {
            Environment.Exit(3);
            done.Add("after the exit");
        });
        await Task.Delay(10);
        await plain.StopAsync();
        Assert.True(graceful.IsAlive);
        await graceful.StopAsync();
        Assert.Equal(["cleanup"], done);
        Assert.DoesNotContain(world.Machines, static machine => machine.IsAlive);
    });

    [Fact]
    [Trait("Category", "Long")]
    public Task A_program_has_its_own_statics_if_the_test_asks() => OnMachines.CheckAsync(
        static async world =>
        {
            var program = typeof(Vigil.Cli.VigilCommand).Assembly;
            List<Assembly?> loaded = [program];
            foreach (var hasOwnStatics in (bool[])[false, true, true])
            {
                await world.Start($"machine-{loaded.Count}", async process =>
                {
                    Assert.Equal(0, await process.RunMainAsync(program, ["version"], hasOwnStatics));
                    loaded.Add(Assembly.GetEntryAssembly());
                }).Completion;
            }

            Assert.Equal([0, 0, 2, 3], loaded.Select(one => loaded.IndexOf(one)));
            Assert.DoesNotContain(world.Machines, static machine => machine.IsAlive);
        },
        executions: 1);

    /// <summary>These tests bring a later version of the assembly of metrics than the runtime has.</summary>
    [Fact]
    public Task A_host_that_is_killed_leaves_no_meter_behind() => OnMachines.CheckAsync(
        static world => world.Start("machine", static _ =>
        {
            var services = new ServiceCollection().AddMetrics().BuildServiceProvider();
            var meters = services.GetRequiredService<IMeterFactory>();
            using var handler = new SocketsHttpHandler { MeterFactory = meters };
            meters.Create("host").CreateCounter<int>("starts");
            List<string> names = [];
            using var listener = new MeterListener { InstrumentPublished = (one, _) => names.Add(one.Name) };
            listener.Start();
            Assert.Single(names, "starts");
        }).Completion,
        executions: 2);

    [Fact]
    public async Task A_deadlock_names_its_machine() => Assert.Contains(
        "stuck: a thread waits in ManualResetEventSlim.Wait",
        await OnMachines.FailAsync(
            static world => world.Start("stuck", static _ => new ManualResetEventSlim().Wait()).Completion),
        StringComparison.Ordinal);

    [Fact]
    public async Task What_only_the_other_mode_has_is_refused()
    {
        var refusal = await Assert.ThrowsAsync<Vigil.Sim.Control.ControlledTestException>(() => OnMachines.CheckAsync(
            static world => world.Start("machine", static process => process.Disk.SyncAsync().AsTask()).Completion));
        Assert.Contains("only under Simulation.Check", refusal.Message, StringComparison.Ordinal);

        var fast = Vigil.Sim.Testing.Simulation.Search(
            new SimulationOptions(), static world => world.Start("machine", static _ => Task.Delay(1)).Completion);
        Assert.Contains("[Simulated] test that takes a SimWorld", fast.Failure?.Message, StringComparison.Ordinal);
    }
}
