using Vigil.Seams;
using Vigil.Seams.Hosting;
using Vigil.Sim.Testing;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Impl.Storage.Disk;

/// <summary>The disk that a simulated machine has behind <c>System.IO</c> keeps the contract of the others.</summary>
[Trait("Category", "Slow")]
public sealed class MachineDiskTests
{
    [Fact]
    public Task The_laws_of_disks_hold() => OnMachines.CheckAsync(static async world =>
    {
        foreach (var law in DiskTests.OfDisks.Concat<string>(DiskTests.OfRoom))
        {
            var run = DiskTests.Find(law).CreateDelegate<Func<IDisk, IDiskTrouble, Task>>();
            await world.Start(law, _ => run(new FileDisk("data"), new SimulatedTrouble(world.Machines[^1].Disk)))
                .Completion;
        }

        await AcrossPowerCutAsync(
            world, () => CrashLaws.WriteAsync(new FileDisk("a/b")), () => CrashLaws.CheckAsync(new FileDisk("a/b")));
    });

    [Fact]
    public Task Each_way_to_write_is_durable_after_a_flush() => OnMachines.CheckAsync(static world =>
        AcrossPowerCutAsync(
            world,
            async () =>
            {
                Directory.CreateDirectory("old");
                using (var file = File.Create("old/through", bufferSize: 0, FileOptions.WriteThrough))
                {
                    await RandomAccess.WriteAsync(file.SafeFileHandle, ["a"u8.ToArray(), "b"u8.ToArray()], 0);
                }

                Directory.Move("old", "new");
                File.Copy("new/through", "copy");
                var locked = File.Open("copy", FileMode.Append, FileAccess.Write, FileShare.None);
                locked.Write("c"u8);
                locked.Flush(flushToDisk: true);
            },
            async () => Assert.Equal(
                ("ab", "abc"), (await File.ReadAllTextAsync("new/through"), await File.ReadAllTextAsync("copy")))));

    [Fact]
    public async Task A_file_that_is_renamed_without_a_flush_may_be_empty() => Assert.Contains(
        "machine: settings is damaged after 0 of 3 bytes",
        await OnMachines.FailAsync(static world => AcrossPowerCutAsync(
            world,
            async () =>
            {
                await File.WriteAllTextAsync("next", "new");
                File.Move("next", "settings");
            },
            async () => Assert.True(!File.Exists("settings") || await File.ReadAllTextAsync("settings") != ""))),
        StringComparison.Ordinal);

    [Fact]
    public Task A_disk_can_be_full_and_slow() => OnMachines.CheckAsync(static world => world.Start("machine", _ =>
    {
        using var file = File.Create("file", bufferSize: 0);
        world.Machines[0].LimitDisk(freeBytes: 100);
        file.Write(new byte[60]);
        Assert.Equal(40, new DriveInfo(Environment.CurrentDirectory).AvailableFreeSpace);
        Assert.Equal(40, new FileDisk("data").MeasureSpace().Free);
        Assert.Throws<IOException>(() => file.Write(new byte[60]));

        var begin = Environment.TickCount64;
        world.Machines[0].SlowDisk(TimeSpan.FromSeconds(3));
        file.Flush(flushToDisk: true);
        Assert.Equal(3000, Environment.TickCount64 - begin);
    }).Completion);

    private static async Task AcrossPowerCutAsync(SimWorld world, Func<Task> before, Func<Task> after)
    {
        var (program, end) = (before, new TaskCompletionSource());
        var machine = world.Start("machine", _ => program(), new MachineOptions { Disk = DiskModel.Adversarial });
        await machine.Completion;
        program = async () =>
        {
            await after();
            end.SetResult();
        };
        machine.CutPower();
        await end.Task;
    }
}
