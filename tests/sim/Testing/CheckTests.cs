using System.Text.RegularExpressions;
using Vigil.Samples.Locks;
using Vigil.Sim.Engine;
using Vigil.Sim.Engine.Schedules;
using Vigil.Sim.Strategies;
using Vigil.Sim.Testing;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Sim.Testing;

/// <summary>
/// The message of a failed one-line test names the law, the seed, the story and how to reproduce it, and the
/// reproduction fails the same way.
/// </summary>
[Trait("Category", "Slow")]
public sealed partial class CheckTests : IDisposable
{
    private const string Law = "Two workers hold the lock at once.";

    private static readonly SimulationOptions Few = new() { ShrinkExecutionsMax = 100 };
    private static readonly LockTest Broken = new(checksAgain: false);
    private static readonly LockTest Fixed = new(checksAgain: true);

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("vigil-check-");

    private TestSettings Nothing => new("", "", _folder.FullName);

    /// <inheritdoc/>
    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public void The_failure_message_has_the_law_seed_story_and_reproduction()
    {
        var message = Fail(Few, Nothing).Message;
        Assert.StartsWith($"BROKEN    {Law}", message, StringComparison.Ordinal);
        Assert.Contains("seed      0x6 (Random)", message, StringComparison.Ordinal);
        Assert.Contains("takes the lock for its own until", message, StringComparison.Ordinal);
        Assert.Contains($"BROKEN: {Law}", message, StringComparison.Ordinal);
        Assert.True(File.Exists(Schedule().Match(message).Groups[1].Value));
        var project = Shell.Quote(Path.Combine(Repository.Root, "tests", "sim", "Vigil.Tests.Sim.csproj"));
        Assert.Contains($"by seed   dotnet test {project} ", message, StringComparison.Ordinal);
        var filter = Shell.Quote("FullyQualifiedName~.A_test");
        Assert.EndsWith($" -e VIGIL_TEST_SEED=0x6 --filter {filter}\n", message, StringComparison.Ordinal);
        var page = Assert.Single(_folder.GetFiles("*.html"));
        Assert.Contains($"report    {page.FullName}\n", message, StringComparison.Ordinal);
        Assert.Equal(2, _folder.GetFiles().Length);
    }

    [Fact]
    public void The_reported_schedule_reproduces_the_failure()
    {
        var message = Fail(Few, Nothing).Message;
        var again = Fail(Few, Nothing with { Schedule = Schedule().Match(message).Groups[1].Value });
        Assert.Equal(Rest(message), Rest(again.Message));
        Assert.Equal(0, again.Failure.Execution);

        // The rest starts with the story and includes the same file; the size before shrinking is known only to the
        // search.
        static string Rest(string text) => text[text.IndexOf("trace", StringComparison.Ordinal)..];
    }

    [Fact]
    public void The_reported_seed_fails_in_the_first_execution()
    {
        var message = Fail(Few, Nothing).Message;
        var again = Fail(Few, Nothing with { Seed = Seed().Match(message).Groups[1].Value });
        Assert.Equal(message, again.Message);
        Assert.Equal(1, again.Failure.Execution);
    }

    [Fact]
    public void A_fixed_service_passes_a_search_and_the_failing_schedule()
    {
        var file = Schedule().Match(Fail(Few, Nothing).Message).Groups[1].Value;
        Assert.Null(Simulation.Check(Fixed.RunAsync, Few, "A_test", Nothing with { Schedule = file }));
        var result = Simulation.Check(Fixed.RunAsync, Few with { Executions = 20 }, "A_test", Nothing);
        Assert.Equal(20, result?.Executions);
    }

    [Fact]
    public void A_schedule_of_another_test_is_ignored()
    {
        var file = Schedule().Match(Fail(Few, Nothing).Message).Groups[1].Value;
        var result = Simulation.Check(
            Fixed.RunAsync, Few with { Executions = 3 }, "Another_test", Nothing with { Schedule = file });
        Assert.Equal(3, result?.Executions);
    }

    [Fact]
    public void The_search_of_a_learning_strategy_is_repeated_up_to_its_failure_whatever_its_limits()
    {
        var options = Few with { Strategy = Strategy.Pct2, ShrinkExecutionsMax = 0 };
        var message = Fail(options, Nothing).Message;
        var settings = Nothing with
        {
            Seed = Seed().Match(message).Groups[1].Value,
            Executions = Executions().Match(message).Groups[1].Value,
        };
        Assert.Equal(message, Fail(options with { Seed = 99, Executions = 1, Time = TimeSpan.Zero }, settings).Message);
    }

    [Fact]
    public void A_failure_is_saved_before_it_is_shrunk()
    {
        var saved = "";
        Assert.Throws<SimulationFailedException>(() => Simulation.Check(RunAsync, Few, "A_test", Nothing));
        Assert.Equal(Law, Simulation.Replay(SimulationSchedule.Read(saved), Broken.RunAsync).Failure?.Message);

        Task RunAsync(SimWorld world)
        {
            saved = _folder.GetFiles() is [var file] ? File.ReadAllText(file.FullName) : saved;
            return Broken.RunAsync(world);
        }
    }

    [Fact]
    public void An_invalid_schedule_or_seed_is_refused_with_the_reason()
    {
        var missing = Path.Combine(_folder.FullName, "missing.json");
        var refused = Assert.Throws<ScheduleFormatException>(
            () => Simulation.Check(Fixed.RunAsync, Few, "A_test", Nothing with { Schedule = missing }));
        Assert.Contains(missing, refused.Message, StringComparison.Ordinal);
        Assert.Throws<FormatException>(
            () => Simulation.Check(Fixed.RunAsync, Few, "A_test", Nothing with { Seed = "six" }));
        Assert.Throws<FormatException>(
            () => Simulation.Check(Fixed.RunAsync, Few, "A_test", Nothing with { Executions = "0" }));
    }

    /// <summary>The settings come from the process's environment, and the test's name from the compiler.</summary>
    [Fact]
    public void The_schedule_is_read_from_the_environment()
    {
        var found = Assert.Throws<SimulationFailedException>(() => Simulation.Check(Broken.RunAsync, Few));
        var filter = Shell.Quote($"FullyQualifiedName~.{nameof(The_schedule_is_read_from_the_environment)}");
        Assert.Contains(filter, found.Message, StringComparison.Ordinal);
        var file = Schedule().Match(found.Message).Groups[1].Value;
        Assert.StartsWith(AppContext.BaseDirectory, file, StringComparison.Ordinal);
        Environment.SetEnvironmentVariable("VIGIL_TEST_SCHEDULE", file);
        try
        {
            Assert.Null(Simulation.Check(Fixed.RunAsync, Few));
            var again = Assert.Throws<SimulationFailedException>(() => Simulation.Check(Broken.RunAsync, Few));
            Assert.Equal(0, again.Failure.Execution);
        }
        finally
        {
            // The file stays, because a test that runs in parallel may have read the variable already.
            Environment.SetEnvironmentVariable("VIGIL_TEST_SCHEDULE", null);
        }
    }

    private static SimulationFailedException Fail(SimulationOptions options, TestSettings settings) =>
        Assert.Throws<SimulationFailedException>(() => Simulation.Check(Broken.RunAsync, options, "A_test", settings));

    [GeneratedRegex("VIGIL_TEST_SCHEDULE=(.+?)['\"]? --filter")]
    private static partial Regex Schedule();

    [GeneratedRegex("VIGIL_TEST_SEED=([^ ]+)")]
    private static partial Regex Seed();

    [GeneratedRegex("VIGIL_TEST_EXECUTIONS=([^ ]+)")]
    private static partial Regex Executions();
}
