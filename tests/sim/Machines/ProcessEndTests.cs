using System.Collections.Concurrent;
using System.Reflection;
using Microsoft.Data.Sqlite;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Vigil.Sim.Testing;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Sim.Machines;

/// <summary>What ends with a process, and what starts it again. All waits are in virtual time.</summary>
[Trait("Category", "Slow")]
public sealed class ProcessEndTests
{
    private static readonly MachineOptions Supervised = new() { Restart = RestartPolicy.OnFailure };

    [Fact]
    public Task A_kill_releases_files_mutexes_and_database_locks() => OnMachines.CheckAsync(
        static async world =>
        {
            var started = 0;
            var machine = world.Start("machine", _ =>
            {
                using var mutex = new Mutex(initiallyOwned: true, "only-instance", out var isNew);
                using var log = new FileStream("log", FileMode.OpenOrCreate, FileAccess.Write, FileShare.None);
                using var database = new SqliteConnection("Data Source=data.db");
                Execute(database, "CREATE TABLE IF NOT EXISTS rows(id PRIMARY KEY)");
                using var transaction = database.BeginTransaction();
                Execute(database, "INSERT INTO rows VALUES(1)");
                log.Write("buffered"u8);
                started += isNew ? 1 : 0;
                Thread.Sleep(Timeout.Infinite);
            });
            await Task.Delay(1000);
            machine.Restart();
            await Task.Delay(1000);

            Assert.Equal((2, 1, 137), (started, machine.Restarts, machine.ExitCode));
            Assert.Equal(0, new FileInfo(machine.PathOf("log")).Length);
        },
        executions: 3);

    [Fact]
    public Task A_restart_policy_covers_each_way_to_crash() => OnMachines.CheckAsync(
        static async world =>
        {
            Action[] ends =
            [
                static () => throw new InvalidDataException(),
                static () => new Thread(static () => throw new InvalidDataException()).Start(),
                static () => ThreadPool.QueueUserWorkItem(static _ => throw new InvalidDataException()),
                static () => Environment.FailFast("voted dead"),
                static () => Environment.Exit(3),
                static () => Environment.Exit(0),
            ];
            var exitCodes = new List<int?>();
            var machine = world.Start(
                "machine",
                async _ =>
                {
                    exitCodes.Add(world.Machines[0].ExitCode);
                    ends[exitCodes.Count - 1]();
                    await Task.Delay(Timeout.Infinite);
                },
                Supervised);
            await machine.Completion;

            Assert.Equal([null, 134, 134, 134, 134, 3], exitCodes);
            Assert.Equal((false, 0, 5), (machine.IsAlive, machine.ExitCode, machine.Restarts));
        },
        executions: 3);

    [Fact]
    [Trait("Category", "Long")]
    public Task Each_process_has_its_own_exit_code() => OnMachines.CheckAsync(
        static async world =>
        {
            var program = Assembly.LoadFrom(TestAssembly.PathOf("Vigil.Fixtures.Program"));
            SimMachine[] machines =
            [
                world.Start("returns", static _ => Task.FromResult(3), Supervised),
                world.Start("sets", void (_) => Environment.ExitCode = 4, Supervised),
                world.Start("thread", process => process.RunMainAsync(program, [])),
                world.Start("succeeds", static _ => Task.Delay(1000), Supervised),
            ];
            await machines[2].Completion;

            Assert.Equal([3, 4, 5, null], machines.Select(static machine => machine.ExitCode));
            Assert.Equal(0, Environment.ExitCode);
        },
        executions: 2);

    [Fact]
    [Trait("Category", "Long")]
    public async Task A_restart_policy_does_not_hide_a_failed_assertion() => Assert.Contains(
        "the state is wrong",
        await OnMachines.FailAsync(static world =>
            world.Start("machine", void (_) => Assert.Fail("the state is wrong"), Supervised).Completion),
        StringComparison.Ordinal);

    [Fact]
    [Trait("Category", "Long")]
    public async Task A_background_service_that_stops_its_host_fails_the_test() => Assert.Contains(
        "InvalidDataException: the queue is damaged",
        await OnMachines.FailAsync(static world => world.Start("machine", static _ =>
        {
            var builder = Host.CreateEmptyApplicationBuilder(settings: null);
            builder.Services.AddHostedService(static _ => new FailingService());
            return builder.Build().RunAsync();
        }).Completion),
        StringComparison.Ordinal);

    [Fact]
    [Trait("Category", "Long")]
    public Task The_finalizers_of_a_killed_process_do_not_run() => OnMachines.ExploreAsync(
        static async world =>
        {
            var detectors = new List<LeakDetector>();
            var finalized = new ConcurrentQueue<string>();
            foreach (var name in (string[])["killed", "alive"])
            {
                await world.Start(name, _ => detectors.Add(new LeakDetector(name, finalized))).Completion;
            }

            world.Machines[0].Kill();
            detectors.Clear();
            GC.Collect();
            GC.WaitForPendingFinalizers();

            Assert.Equal(["alive"], finalized);
        },
        executions: 3);

    [Fact]
    [Trait("Category", "Long")]
    public async Task A_kill_is_aimed_between_two_commands_after_many_others()
    {
        var failure = await Assert.ThrowsAsync<Vigil.Sim.Control.ControlledTestFailedException>(
            () => OnMachines.ExploreAsync(SaveWithoutTransactionAsync, executions: 100));

        Assert.Contains("An order has no outbox row.", failure.Message, StringComparison.Ordinal);
        Assert.Contains("the failure was reproduced in a new process", failure.Message, StringComparison.Ordinal);
    }

    private static async Task SaveWithoutTransactionAsync(SimWorld world)
    {
        world.Start("shop", _ =>
        {
            using var database = new SqliteConnection("Data Source=shop.db");
            Execute(database, "PRAGMA synchronous = OFF; CREATE TABLE IF NOT EXISTS rows(kind)");
            world.Check(Execute(database, "SELECT COUNT(*) % 2 FROM rows") is 0L, "An order has no outbox row.");
            for (var i = 0; i < 300; i++)
            {
                Execute(database, "SELECT 1");
            }

            Execute(database, "INSERT INTO rows VALUES('order')");
            Execute(database, "INSERT INTO rows VALUES('outbox')");
        });
        await world.Disturb(new() { Kinds = Disturbances.Restart });
        await Task.Delay(1000);
    }

    private static object? Execute(SqliteConnection database, string sql)
    {
        database.Open();
        using var command = database.CreateCommand();
        command.CommandText = sql;
        return command.ExecuteScalar();
    }

    private sealed class FailingService : BackgroundService
    {
        protected override async Task ExecuteAsync(CancellationToken stoppingToken)
        {
            await Task.Delay(1000, stoppingToken);
            throw new InvalidDataException("the queue is damaged");
        }
    }

    private sealed class LeakDetector(string machine, ConcurrentQueue<string> finalized)
    {
        ~LeakDetector() => finalized.Enqueue(machine);
    }
}
