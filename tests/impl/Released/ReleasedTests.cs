using System.CommandLine;
using Vigil.Cli;
using Vigil.Samples.Locks;
using Vigil.Sim.Cli.Entry;
using Vigil.Sim.Harness.Search.Guided;
using Vigil.Sim.Testing;
using Vigil.Tests.Impl.Cli;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Impl.Released;

/// <summary>
/// What users of released builds have goes on working: their command lines, and the files in the folders that are named
/// after the commits that wrote them. <c>.ci/released</c> runs these tests, and the released programs.
/// </summary>
[Trait("Category", "Slow")]
public sealed class ReleasedTests
{
    private static readonly string Folder = Path.Combine(Repository.Root, "tests", "impl", "Released");

    [Fact]
    public void Every_released_command_and_flag_is_still_there()
    {
        string[] lines =
        [
            .. File.ReadLines(Path.Combine(Folder, "commands.txt")).Where(line => line is [not '#', ..]),
        ];
        Assert.InRange(lines.Length, 230, 1000);
        Assert.Empty(lines.Select(Missing).OfType<string>());
    }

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

    /// <summary>The first word of a command line that today's program does not know; null if it knows all.</summary>
    private static string? Missing(string line)
    {
        var words = line.Split(' ');
        Command command = words[0] == "vigil"
            ? VigilCommand.Create(new Terminal(Stream.Null, Stream.Null, TextWriter.Null))
            : SimCommand.Create();
        var serve = ServeReading.Names();
        var options = command.Options.ToList();
        foreach (var word in words[1..])
        {
            if (!word.StartsWith('-'))
            {
                var subcommand = command.Subcommands
                    .FirstOrDefault(one => one.Name == word || one.Aliases.Contains(word));
                if (subcommand is null)
                {
                    return $"{line}: there is no {word}";
                }

                command = subcommand;
                options = [.. options.Where(option => option.Recursive), .. command.Options];
            }
            else if (!options.Exists(option => option.Name == word || option.Aliases.Contains(word))
                && (command.Name != "serve" || serve.Find(word) is null))
            {
                return $"{line}: there is no {word}";
            }
        }

        return null;
    }
}
