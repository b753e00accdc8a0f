using System.Security.Cryptography;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Vigil.Sim.Control;
using Vigil.Sim.Testing;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Sim.Machines;

/// <summary>State that machines share must not falsify a result or a trace.</summary>
[Trait("Category", "Long")]
public sealed class StaticStateTests
{
    private static int s_executions;
    private static int s_ticks;
    private static Timer? s_timer;

    [Fact]
    public Task A_shared_HttpClient_has_a_pool_for_each_process() => OnMachines.CheckAsync(
        static async world =>
        {
            world.Start("server", static _ =>
            {
                var app = WebApplication.CreateSlimBuilder(["--urls", "http://*:80"]).Build();
                app.MapGet("/", static (HttpContext context) => $"{context.Connection.RemoteIpAddress}");
                return app.RunAsync();
            });
            await Task.Delay(1000);
            using var shared = new HttpClient();
            var addresses = new HashSet<string>();
            foreach (var name in (string[])["a", "b"])
            {
                await world.Start(name, async _ => addresses.Add(await shared.GetStringAsync(new Uri("http://server"))))
                    .Completion;
            }

            Assert.Equal(2, addresses.Count);
        },
        executions: 2);

    [Fact]
    public Task A_pooled_token_source_times_out_in_the_process_that_reuses_it() => OnMachines.CheckAsync(
        static async world =>
        {
            using var source = new CancellationTokenSource();
            var first = world.Start("first", _ =>
            {
                source.CancelAfter(1000);
                Assert.True(source.TryReset());
            });
            await first.Completion;
            Action fault = world.Choose("fault", 2) == 0 ? first.Kill : first.Pause;
            fault();

            world.Start("second", _ => source.CancelAfter(1000));
            await Task.Delay(2000);
            Assert.True(source.IsCancellationRequested);
        },
        executions: 10);

    [Fact]
    public Task A_static_timer_does_not_revive_the_timers_of_an_earlier_execution() => OnMachines.CheckAsync(
        static async world =>
        {
            var (execution, ticks) = (++s_executions, s_ticks);
            world.Start(
                "machine",
                async _ =>
                {
                    s_timer ??= new Timer(static _ => s_ticks++);
                    s_timer.Change(1500, Timeout.Infinite);
                    await using var own = new Timer(_ => Assert.Equal(s_executions, execution), null, 1000, 1000);
                    await Task.Delay(Timeout.Infinite);
                },
                new MachineOptions { SharesStatics = true });
            await Task.Delay(1000 * (3 + (execution % 5)));

            Assert.Equal(ticks + 1, s_ticks);
        },
        executions: 10);

    [Fact]
    public Task Each_machine_has_its_own_key_ring() => OnMachines.CheckAsync(
        static async world =>
        {
            var cookie = "";
            await world.Start("a", void (_) => cookie = CreateProtector().Protect("user")).Completion;
            await world.Start(
                "b", void (_) => Assert.Throws<CryptographicException>(() => CreateProtector().Unprotect(cookie)))
                .Completion;
        },
        executions: 2);

    [Fact]
    public async Task The_trace_is_complete_although_a_static_field_changes_the_steps()
    {
        var failure = await Assert.ThrowsAsync<ControlledTestFailedException>(
            () => OnMachines.CheckAsync(LoseMountedFileAsync));

        string[] lines = ["writes 3 bytes to /var/lib/vigil-sim-test/order", "FAULT loses power"];
        Assert.All(lines, line => Assert.Contains(line, failure.Message, StringComparison.Ordinal));
    }

    private static async Task LoseMountedFileAsync(SimWorld world)
    {
        const string Order = "/var/lib/vigil-sim-test/order";
        var taskCount = 2 + (s_executions++ % 7);
        await Task.WhenAll(Enumerable.Range(0, taskCount).Select(static _ => Task.Run(static () => { })));

        var options = new MachineOptions { Mounts = ["/var/lib/vigil-sim-test"] };
        var machine = world.Start("machine", static _ => File.WriteAllText(Order, "tea"), options);
        await machine.Completion;
        machine.PowerOff();
        world.Check(new FileInfo(machine.PathOf(Order)) is { Exists: true, Length: 3 }, "The order is lost.");
    }

    private static IDataProtector CreateProtector() =>
        new ServiceCollection().AddDataProtection().SetApplicationName("shop").Services.BuildServiceProvider()
            .GetDataProtector("cookie");
}
