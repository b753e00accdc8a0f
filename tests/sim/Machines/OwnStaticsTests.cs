using Vigil.Sim.Testing;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Sim.Machines;

/// <summary>Each start of a process has its own static fields, and runs the class constructors again.</summary>
[Trait("Category", "Slow")]
public sealed class OwnStaticsTests
{
    private static readonly List<string> Log = [];

    [Fact]
    public Task Each_start_has_its_own_fields() => OnMachines.CheckAsync(
        static async world =>
        {
            List<string> seen = [];
            var machines = Array.ConvertAll(["a", "b"], name => world.Start(name, async _ =>
            {
                Plugin.Load();
                Shop.Orders.Add(name);
                Shop.Totals.Count += await Task.Delay(100).ContinueWith(static _ => 1, TaskScheduler.Default);
                Shelf<string>.Item += name;
                seen.Add($"{string.Join('+', Shop.Orders)} {Shop.Totals.Count} {Shelf<string>.Item} {Shelf<int>.Item}");
            }));
            await Task.Delay(1000);
            machines[0].Restart();
            await Task.Delay(1000);

            Assert.Equal(["plugin+a 1 a 0", "plugin+a 1 a 0", "plugin+b 1 b 0"], seen.Order());
            Assert.Empty(Shop.Orders);
        },
        executions: 5);

    /// <summary>One real thread runs the steps of all machines.</summary>
    [Fact]
    public Task Each_start_has_its_own_thread_static_fields() => OnMachines.CheckAsync(
        static async world =>
        {
            var machines = Array.ConvertAll(["a", "b"], name => world.Start(name, async process =>
            {
                for (var visit = 0; visit < 5; visit++)
                {
                    Assert.Same(process, Counter.Visitor ??= process);
                    await Task.Delay(100);
                }
            }));
            await Task.Delay(200);
            machines[0].Restart();
            await Task.Delay(1000);

            Assert.Null(Counter.Visitor);
        },
        executions: 5);

    [Fact]
    [Trait("Category", "Long")]
    public async Task A_test_that_reads_the_field_of_a_machine_gets_advice() => Assert.Contains(
        "The test reads OwnStaticsTests.Log. The machine a has changed only its own copy",
        await OnMachines.FailAsync(static world => LogAsync(world, sharesStatics: false)),
        StringComparison.Ordinal);

    [Fact]
    [Trait("Category", "Long")]
    public Task A_machine_can_share_the_fields_of_the_test() =>
        OnMachines.CheckAsync(static world => LogAsync(world, sharesStatics: true), executions: 2);

    private static async Task LogAsync(SimWorld world, bool sharesStatics)
    {
        Log.Clear();
        await world.Start("a", static _ => Log.Add("line"), new() { SharesStatics = sharesStatics }).Completion;
        Assert.Equal(["line"], Log);
    }
}

file static class Shop
{
#pragma warning disable CA2211 // The address of this field is what is tested.
    public static (int Count, int Sum) Totals;
#pragma warning restore CA2211

    public static List<string> Orders { get; } = [];
}

file static class Counter
{
    [field: ThreadStatic]
    public static MachineProcess? Visitor { get; set; }
}

file static class Shelf<T>
{
    public static T? Item { get; set; }
}

file static class Plugin
{
    static Plugin() => Shop.Orders.Add("plugin");

    public static void Load() => Thread.Yield();
}
