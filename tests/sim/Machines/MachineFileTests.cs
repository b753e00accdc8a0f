using Microsoft.Data.Sqlite;
using Vigil.Sim.Testing;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Sim.Machines;

/// <summary>The files and clocks of a simulated machine behave as on Linux. All waits are in virtual time.</summary>
[Trait("Category", "Slow")]
public sealed class MachineFileTests
{
    private const string Mount = "/var/lib/vigil-sim-test";

    [Fact]
    public void The_file_contract_holds_for_a_real_directory()
    {
        var directory = Directory.CreateTempSubdirectory();
        try
        {
            CheckFileContract(directory.FullName);
        }
        finally
        {
            directory.Delete(recursive: true);
        }
    }

    [Fact]
    public Task The_file_contract_holds_for_a_mount() => OnMachines.CheckAsync(
        static async world =>
        {
            var machine = world.Start(
                "machine",
                static async _ =>
                {
                    await Task.Delay(TimeSpan.FromHours(2));
                    CheckFileContract(Mount);
                },
                new MachineOptions { Mounts = [Mount] });
            await machine.Completion;

            Assert.False(Path.Exists(Mount));
            Assert.Equal("text", await File.ReadAllTextAsync(machine.PathOf($"{Mount}/copy")));
        },
        executions: 2);

    [Fact]
    [Trait("Category", "Long")]
    public Task A_SQLite_database_follows_its_mount() => OnMachines.CheckAsync(
        static async world =>
        {
            string[] sources = [$"{Mount}/a.db", $"file:{Mount}/b%20c.db?cache=private", $"file://{Mount}/d.db"];
            var machine = world.Start(
                "machine", _ => Array.ForEach(sources, CreateTable), new MachineOptions { Mounts = [Mount] });
            await machine.Completion;

            var files = Directory.GetFiles(machine.PathOf(Mount)).Select(Path.GetFileName);
            Assert.Equal(["a.db", "b c.db", "d.db"], files.Order());
        },
        executions: 2);

    [Fact]
    public Task Changes_of_real_paths_stay_on_the_disk_unless_they_are_shared() => OnMachines.CheckAsync(
        static async world =>
        {
            var root = Directory.CreateTempSubdirectory();
            var (empty, tree) = (root.CreateSubdirectory("empty").FullName, root.CreateSubdirectory("tree").FullName);
            var (log, shared) = (Path.Combine(root.FullName, "log"), Path.Combine(root.FullName, "shared"));
            Array.ForEach([log, Path.Combine(tree, "leaf")], static file => File.WriteAllText(file, "real"));
            var machine = world.Start(
                "machine",
                _ =>
                {
                    CheckFileContract(empty);
                    File.AppendAllText(log, " and more");
                    File.WriteAllText(shared, "text");
                    Directory.Delete(tree, recursive: true);
                    Assert.Equal([empty, log, shared], Directory.GetFileSystemEntries(root.FullName).Order());
                },
                new MachineOptions { SharedPaths = [shared] });
            await machine.Completion;

            Assert.Equal("real and more", await File.ReadAllTextAsync(machine.PathOf(log)));
            var realFiles = Directory.GetFiles(root.FullName, "*", SearchOption.AllDirectories);
            Assert.Equal(["real", "real", "text"], realFiles.Select(File.ReadAllText).Order());
            await world.Start("other", void (_) => Assert.Equal("real", File.ReadAllText(log))).Completion;
        },
        executions: 2);

    [Fact]
    [Trait("Category", "Long")]
    public Task A_SQLite_database_at_a_real_path_is_on_the_disk() => OnMachines.CheckAsync(
        static async world =>
        {
            var path = Path.Combine(Directory.CreateTempSubdirectory().FullName, "outside.db");
            var machine = world.Start("machine", _ => CreateTable(path));
            await machine.Completion;

            Assert.Equal((false, true), (File.Exists(path), File.Exists(machine.PathOf(path))));
        },
        executions: 2);

    [Fact]
    [Trait("Category", "Long")]
    public Task Preallocated_space_stays_available() => OnMachines.CheckAsync(
        static world => world.Start("machine", _ =>
        {
            using var log = File.OpenHandle("log", FileMode.Create, FileAccess.Write, preallocationSize: 1000);
            world.Machines[0].LimitDisk(freeBytes: 0);
            RandomAccess.Write(log, new byte[1000], 0);
            Assert.Throws<IOException>(() => RandomAccess.Write(log, new byte[1], 1000));
        }).Completion,
        executions: 2);

    [Fact]
    public async Task A_fault_can_begin_at_a_preallocation() => Assert.Contains(
        "The file exists",
        await OnMachines.FailAsync(static async world =>
        {
            var path = "";
            var call = world.Host!.BeforeCallAsync(static _ => true);
            var machine = world.Start("machine", _ =>
            {
                path = Path.GetFullPath("log");
                File.OpenHandle(path, FileMode.CreateNew, FileAccess.Write, preallocationSize: 1000).Dispose();
            });
            await Task.WhenAny(call, machine.Completion);
            world.Check(!call.IsCompleted || !File.Exists(path), "The file exists when the fault begins.");
        }),
        StringComparison.Ordinal);

    [Fact]
    [Trait("Category", "Long")]
    public Task The_wall_clock_outlasts_a_restart_and_the_uptime_outlasts_a_kill() => OnMachines.CheckAsync(
        static async world =>
        {
            var starts = new List<(DateTime Wall, long Uptime)>();
            var machine = world.Start("machine", _ => starts.Add((DateTime.UtcNow, Environment.TickCount64)));
            await Task.Delay(1000);
            machine.JumpClock(TimeSpan.FromHours(1));
            machine.Restart();
            await Task.Delay(1000);
            machine.CutPower();
            await Task.Delay(1000);

            Assert.Equal([0, 1, 1], starts.Select(start => (start.Wall - starts[0].Wall).Hours));
            Assert.True(starts[2].Uptime < starts[0].Uptime && starts[0].Uptime < starts[1].Uptime);
        },
        executions: 2);

    private static void CreateTable(string source)
    {
        using var database = new SqliteConnection($"Data Source={source}");
        database.Open();
        using var command = database.CreateCommand();
        command.CommandText = "CREATE TABLE rows(id)";
        command.ExecuteNonQuery();
    }

    private static void CheckFileContract(string root)
    {
        var nested = Directory.CreateDirectory(Path.Combine(root, "a", "b")).FullName;
        var (file, copy) = (Path.Combine(nested, "file"), Path.Combine(root, "copy"));
        File.WriteAllText($"{file}.tmp", "text");
        File.Move($"{file}.tmp", file);
        Assert.InRange((DateTime.UtcNow - File.GetLastWriteTimeUtc(file)).TotalMinutes, -10, 10);

        File.Copy(file, copy);
        var longAgo = new DateTime(2001, 2, 3, 4, 5, 6, DateTimeKind.Utc);
        File.SetLastWriteTimeUtc(copy, longAgo);
        Assert.Equal(longAgo, File.GetLastWriteTimeUtc(copy));
        Assert.Equal([file, copy], Directory.GetFiles(root, "*", SearchOption.AllDirectories).Order());
        Assert.Throws<FileNotFoundException>(() => File.ReadAllText($"{file}.tmp"));

        Directory.Delete(Path.Combine(root, "a"), recursive: true);
        Assert.Equal([copy], Directory.GetFileSystemEntries(root));
    }
}
