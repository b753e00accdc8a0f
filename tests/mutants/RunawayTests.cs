using Vigil.Sim.Cli;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Mutants;

/// <summary>Each command reports a bug that loops or allocates without end.</summary>
[Trait("Category", "Slow")]
public sealed class RunawayTests
{
    /// <summary>An execution may hold a quarter of this limit.</summary>
    private const string HeapLimit = "0x80000000";

    private const string Memory = "It holds more than 512 MiB of memory";

    [Theory]
    [InlineData("ReadForever", "It has run for 2 s of real time", 2)]
    [InlineData("AllocateForever", Memory, 60)]
    public void The_search_names_the_step_and_both_of_its_commands_repeat_it(string bug, string excess, int seconds)
    {
        using var folder = new TemporaryFolder();
        var limit = $"--step-seconds {seconds}";
        var report = Run(folder, $"run --mutant {bug} --strategy CoyoteRandom {limit}", ExitCodes.Hung);
        Assert.Matches($@"^A property was violated .*\nfound .* does not end: server, .*{excess}.*\n +seed 0x", report);

        var file = Assert.Single(Directory.GetFiles(Path.Combine(folder.Path, "failures")));
        var bySeed = report.Split('\n').Last(static line => line.StartsWith("by seed", StringComparison.Ordinal));
        Assert.All(
            [$"replay {Path.GetRelativePath(folder.Path, file)}", $"replay{bySeed.Split(" replay")[^1]}"],
            line => Assert.Contains(excess, Run(folder, $"{line} {limit}", ExitCodes.Hung), StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("run --suite Store", ExitCodes.Hung)]
    [InlineData("run --members 3", ExitCodes.Hung)]
    [InlineData("run --guided", ExitCodes.Hung)]
    [InlineData("exhaust --scope compact", ExitCodes.Hung)]
    [InlineData("exhaust --scope watch-resync", ExitCodes.Hung)]
    [InlineData("sweep --out parts", ExitCodes.Broken)]
    public void A_command_reports_an_execution_that_holds_too_much_memory(string line, int exitCode)
    {
        using var folder = new TemporaryFolder();
        Assert.Contains(Memory, Run(folder, $"{line} --mutant AllocateForever", exitCode), StringComparison.Ordinal);
    }

    private static string Run(TemporaryFolder folder, string line, int exitCode)
    {
        var (actual, output, errors) = SimProcessRun.Of(line.Split(' '))
            .WithWorkingDirectory(folder.Path).WithVariable("DOTNET_GCHeapHardLimit", HeapLimit).Run();
        Assert.True(actual == exitCode, $"{line} exited with {actual}.\n{output}{errors}");
        return output;
    }
}
