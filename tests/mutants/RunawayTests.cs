using Vigil.Sim.Cli;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Mutants;

/// <summary>Each command reports a bug that loops or allocates without end.</summary>
[Trait("Category", "Slow")]
public sealed class RunawayTests
{
    /// <summary>An execution may hold a quarter of this limit.</summary>
    private const string HeapLimit = "0xC0000000";

    private const string Looping = "ReadForever";
    private const string Allocating = "AllocateForever";
    private const string Time = "It has run for 5 s of real time";

    [Fact]
    [Trait("Category", "Long")]
    public void A_search_names_a_step_that_loops_and_both_of_its_commands_repeat_it()
    {
        using var folder = new TemporaryFolder();
        var report = Run(folder, $"run --mutant {Looping} --strategy CoyoteRandom --step-seconds 5");
        Assert.Matches($@"^A property was violated .*\nfound .* does not end: server, .*{Time}.*\n +seed 0x", report);

        var file = Assert.Single(Directory.GetFiles(Path.Combine(folder.Path, "failures")));
        var bySeed = report.Split('\n').Last(static line => line.StartsWith("by seed", StringComparison.Ordinal));
        Assert.All(
            [$"replay {Path.GetRelativePath(folder.Path, file)}", $"replay{bySeed.Split(" replay")[^1]}"],
            line => Assert.Contains(Time, Run(folder, $"{line} --step-seconds 5"), StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("run", "\nseed +0x.*\nby seed ")]
    [InlineData("sweep --out parts", "\nseed +0x")]
    [InlineData("exhaust --scope compact", "")]
    public void A_command_reports_a_step_that_allocates_without_end(string line, string origin)
    {
        using var folder = new TemporaryFolder();
        var report = Run(folder, $"{line} --mutant {Allocating}");
        Assert.Matches($"BROKEN .* It holds more than 768 MiB of memory.*{origin}", report);
    }

    [Theory]
    [InlineData("run --suite Store", "\nseed +0x.*\nby seed ")]
    [InlineData("run --members 3", "\nseed +0x.*\nby seed ")]
    [InlineData("run --guided", "")]
    [InlineData("exhaust --scope watch-resync", "")]
    [Trait("Category", "Long")]
    public void Each_mode_reports_a_step_that_allocates_without_end(string line, string origin) =>
        A_command_reports_a_step_that_allocates_without_end(line, origin);

    /// <summary>A small heap is full before the watchdog looks at it, as a large heap is on a busy machine.</summary>
    [Fact]
    public void A_step_that_fills_the_heap_at_once_is_reported_in_the_same_way()
    {
        using var folder = new TemporaryFolder();
        var report = Run(folder, $"run --suite Store --workers 1 --mutant {Allocating}", heapLimit: "0x6000000");
        Assert.Matches("BROKEN .* It holds more than 24 MiB of memory.*\nseed +0x.*\nby seed ", report);
    }

    private static string Run(TemporaryFolder folder, string line, string heapLimit = HeapLimit)
    {
        var (actual, output, errors) = SimProcessRun.Of(line.Split(' '))
            .WithWorkingDirectory(folder.Path).WithVariable("DOTNET_GCHeapHardLimit", heapLimit).Run();
        Assert.True(actual == ExitCodes.Hung, $"{line} exited with {actual}.\n{output}{errors}");
        return output + errors;
    }
}
