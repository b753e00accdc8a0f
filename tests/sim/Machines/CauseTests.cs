using System.IO.MemoryMappedFiles;
using System.Threading.Channels;
using Vigil.Sim.Testing;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Sim.Machines;

/// <summary>The report of a failure on machines leads to its cause.</summary>
[Trait("Category", "Slow")]
public sealed class CauseTests
{
    [Fact]
    public async Task A_report_has_the_unsynced_rename_the_waiting_task_and_the_line()
    {
        var report = await OnMachines.FailAsync(LoseJobAsync);

        Assert.Matches("jobs is lost, because the rename of new to jobs wasn't synced", report);
        Assert.Matches(@"waiting +mail waits in CauseTests.PublishAsync \(CauseTests.cs:\d+\) for a channel", report);
        Assert.Matches(@"LoseJobAsync.*CauseTests.cs:line \d+", report);
    }

    [Fact]
    public async Task A_retry_loop_without_a_pause_is_a_livelock() => Assert.Matches(
        @"Livelock: client repeats this .*: HttpRequestException in CauseTests.RetryAsync \(CauseTests.cs:\d+\)",
        await OnMachines.FailAsync(static world =>
        {
            world.Start("server", static _ => { });
            return world.Start("client", RetryAsync).Completion;
        }));

    [Fact]
    public async Task A_power_cut_that_cannot_affect_a_file_fails_the_test() => Assert.StartsWith(
        "The test checked too little: a power cut of doubted can't affect data",
        await OnMachines.FailAsync(
            static async world =>
            {
                foreach (var name in (string[])["accepted", "doubted"])
                {
                    var options = new MachineOptions { TrustsNativeWrites = name == "accepted" };
                    var machine = world.Start(name, static _ => WriteMapped(), options);
                    await machine.Completion;
                    machine.PowerOff();
                }
            },
            executions: 1),
        StringComparison.Ordinal);

    private static async Task LoseJobAsync(SimWorld world)
    {
        world.Start("mail", PublishAsync);
        var store = world.Start("store", static _ =>
        {
            using (var file = File.Create("new"))
            {
                file.WriteByte(1);
                file.Flush(flushToDisk: true);
            }

            File.Move("new", "jobs");
        });
        await store.Completion;
        store.PowerOff();
        Assert.True(File.Exists(store.PathOf("jobs")));
    }

    private static async Task PublishAsync(MachineProcess process)
    {
        var full = Channel.CreateBounded<int>(1).Writer;
        await full.WriteAsync(1);
        await full.WriteAsync(2);
    }

    private static async Task RetryAsync(MachineProcess process)
    {
        using var http = new HttpClient();
        while (true)
        {
            try
            {
                await http.GetAsync("http://server/");
            }
            catch (HttpRequestException)
            {
                // The bug: no pause.
            }
        }
    }

    private static void WriteMapped()
    {
        using var file = MemoryMappedFile.CreateFromFile("data", FileMode.Create, mapName: null, capacity: 8);
        using var view = file.CreateViewAccessor();
        view.Write(0, 1);
    }
}
