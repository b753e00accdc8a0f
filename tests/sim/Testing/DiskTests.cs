using System.Text;
using Vigil.Seams;
using Vigil.Sim.Testing;
using Xunit;

namespace Vigil.Tests.Sim.Testing;

/// <summary>Programs on simulated machines have disks, and can be tested for what they lose in a power cut.</summary>
[Trait("Category", "Slow")]
public sealed class DiskTests
{
    private static readonly SimulationOptions Options = new() { Executions = 300 };

    [Fact]
    public void A_program_that_syncs_before_it_acknowledges_loses_nothing() =>
        Simulation.Search(Options, world => CountAsync(world, syncs: true)).ThrowIfFailed();

    [Fact]
    public void A_program_that_acknowledges_before_it_syncs_is_found()
    {
        var result = Simulation.Search(Options, world => CountAsync(world, syncs: false));
        Assert.Contains("acknowledged", result.Failure?.Message, StringComparison.Ordinal);
        Assert.Contains("loses power", result.Failure?.ToString(), StringComparison.Ordinal);
    }

    /// <summary>A program that is killed loses nothing that it wrote, synced or not.</summary>
    [Fact]
    public void A_restart_alone_loses_nothing() => Simulation.Search(Options, async world =>
    {
        var runs = new List<int>();
        var machine = world.Start("counter", async process =>
        {
            runs.Add(await ReadAsync(process.Disk) + 1);
            await WriteAsync(process.Disk, runs[^1], syncs: false);
        });
        await world.Delay(TimeSpan.FromSeconds(1));
        machine.Restart();
        await world.Delay(TimeSpan.FromSeconds(1));
        Assert.Equal([1, 2], runs);
    }).ThrowIfFailed();

    private static async Task CountAsync(SimWorld world, bool syncs)
    {
        var acknowledged = 0;
        var machine = world.Start("counter", async process =>
        {
            var count = await ReadAsync(process.Disk);
            world.Check(count >= acknowledged, "A number that was acknowledged is gone.");
            for (; count < 3; acknowledged = count)
            {
                await WriteAsync(process.Disk, ++count, syncs);
                await process.Delay(TimeSpan.FromSeconds(1));
            }
        });
        await world.Disturb(new DisturbanceOptions { Kinds = Disturbances.PowerCut });
        await machine.Completion;
    }

    private static async Task<int> ReadAsync(IDisk disk)
    {
        if (!(await disk.ListAsync()).Contains("count"))
        {
            return 0;
        }

        using var file = await disk.OpenAsync("count", create: false);
        var bytes = new byte[1];
        return await file.ReadAsync(0, bytes) == 1 ? int.Parse(Encoding.ASCII.GetString(bytes)) : 0;
    }

    private static async Task WriteAsync(IDisk disk, int count, bool syncs)
    {
        using (var file = await disk.OpenAsync("new", create: true))
        {
            await file.WriteAsync(0, Encoding.ASCII.GetBytes($"{count}"));
            if (syncs)
            {
                await file.SyncAsync();
            }
        }

        await disk.RenameAsync("new", "count");
        if (syncs)
        {
            await disk.SyncAsync();
        }
    }
}
