using System.Text.Json;
using Vigil.Samples.Locks;
using Vigil.Sim.Engine;
using Vigil.Sim.Harness;
using Vigil.Sim.Sweeps;
using Vigil.Sim.Testing;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Impl.Released;

/// <summary>
/// The schedules and corpus files that users have stored still open. Each folder is named after the commit that wrote
/// its files. <c>.ci/released</c> runs these tests.
/// </summary>
[Trait("Category", "Slow")]
public sealed class ReleasedTests
{
    private static readonly string Folder = Path.Combine(Repository.Root, "tests", "impl", "Released");

    [Fact]
    public void A_released_schedule_of_a_simulated_test_still_finds_its_bug()
    {
        var text = File.ReadAllText(Path.Combine(Folder, "51b6af34", "locks.schedule.json"));
        Assert.Contains("\"format\": 1", text, StringComparison.Ordinal);
        var schedule = SimulationSchedule.Read(text);
        Assert.Equal(
            "Two workers hold the lock at once.",
            Simulation.Replay(schedule, new LockTest(checksAgain: false).RunAsync).Failure?.Message);
        Assert.Null(Simulation.Replay(schedule, new LockTest(checksAgain: true).RunAsync).Failure);
    }

    [Theory]
    [InlineData("6c0211c8/coupons", 2, "Expected: Not 175")]
    [InlineData("6cfd5b81/visits", 3, "Expected: 2")]
    public void A_released_schedule_of_an_unmodified_test_still_finds_its_bug(string name, int format, string failure)
    {
        var path = Path.Combine(Folder, $"{name}.schedule.json");
        Assert.Contains($"\"format\": {format}", File.ReadAllText(path), StringComparison.Ordinal);
        var (exitCode, output, _) =
            SimProcessRun.Run("run", TestAssembly.PathOf("Vigil.Samples.Unchanged"), "--schedule", path);
        Assert.Equal(1, exitCode);
        Assert.Contains(failure, output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("dfc5e06c")]
    [InlineData("1effb062")]
    public void A_released_corpus_is_read_whole(string release)
    {
        var path = Path.Combine(Folder, release, "inputs.txt");
        var inputs = Input.ParseAll(File.ReadAllText(path));
        Assert.Equal(File.ReadAllLines(path), inputs.Select(static input => input.ToString()));
    }

    [Theory]
    [InlineData("dfc5e06c/storage")]
    [InlineData("1effb062/storage")]
    [InlineData("1effb062/server")]
    public void A_released_schedule_of_a_suite_still_finds_its_bug(string name)
    {
        var (exitCode, output, _) = SimProcessRun.Run("replay", Path.Combine(Folder, $"{name}.schedule.json"));
        Assert.Equal(1, exitCode);
        Assert.Contains("BROKEN", output, StringComparison.Ordinal);
    }

    [Fact]
    public void A_stored_downgrade_opens_as_a_stop()
    {
        const string Stored = """{ "kind": "Downgrade", "client": 0, "after": 1, "lastsMs": 2 }""";
        Assert.Equal(
            new FaultStep(FaultKind.Stop, 0, 1, 2),
            JsonSerializer.Deserialize<FaultStep>(Stored, ScheduleFile.Options));
    }
}
