using System.Text.RegularExpressions;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Properties.SeededBugs;

/// <summary><c>dotnet test</c> says where to start, and the file that it names replays the failure.</summary>
[Trait("Category", "Long")]
public sealed partial class FailedRuns
{
    private static readonly string Sequential = $"{typeof(GapFreeWatches)}.{nameof(GapFreeWatches.In_large_cases)}";

    [Fact]
    public async Task A_failed_run_ends_with_the_shortest_failure_and_its_replay_command()
    {
        var concurrent = $"{typeof(GapFreeWatches)}.{nameof(GapFreeWatches.Under_Vigils_scheduler)}";

        var output = await FailAsync($"FullyQualifiedName={Sequential}|FullyQualifiedName={concurrent}");

        var summary = output[output.IndexOf("2 tests failed.", StringComparison.Ordinal)..];
        Assert.Matches(@" 1  Convergence +3  ", summary);
        Assert.Contains($"Start with {Sequential}:", summary, StringComparison.Ordinal);
        Assert.InRange(output.Split('\n').Length - summary.Split('\n').Length, 2, 2 * 40);

        var replayed = await FailAsync($"FullyQualifiedName={Sequential}", "-e", Schedule().Match(summary).Value);

        Assert.Matches("(?s)1 test failed.*BROKEN +Convergence: ", replayed);
        Assert.DoesNotContain("Shrink steps", replayed, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_replay_line_of_a_concurrent_case_shows_the_same_trace_without_a_search()
    {
        var filter = $"FullyQualifiedName={typeof(GapFreeWatches)}.{nameof(GapFreeWatches.Under_Coyote)}";

        var output = await FailAsync(filter);
        var replayed = await FailAsync(filter, "-e", Schedule().Match(output).Value);

        Assert.Matches(@"\n *as test +dotnet run .* --test\r?\n", output);
        Assert.Contains("resumes on a new stream from", Trace().Match(output).Value, StringComparison.Ordinal);
        Assert.Equal(Trace().Match(output).Value, Trace().Match(replayed).Value);
        Assert.DoesNotContain("shrunk", replayed, StringComparison.Ordinal);
    }

    private static async Task<string> FailAsync(string filter, params string[] options)
    {
        var project = Path.Combine(Repository.Root, "properties");
        var configuration = new DirectoryInfo(AppContext.BaseDirectory).Name;
        var (exitCode, output, _) = await Programs
            .Of("dotnet", ["test", project, "--no-build", "-c", configuration, "--filter", filter, .. options])
            .WithVariable(TestVariables.Mutant, "ResumeFromNow")
            .WithVariable(TestVariables.Seed, null)
            .WithVariable("VSTestLogger", null)
            .RunAsync();
        Assert.Equal(1, exitCode);
        return output;
    }

    [GeneratedRegex(@"VIGIL_TEST_SCHEDULE=.*?\.schedule\.json")]
    private static partial Regex Schedule();

    [GeneratedRegex(@"(?<=Start with (?s:.*)trace\r?\n)([ >]+\d+  [^\r\n]*\r?\n)+")]
    private static partial Regex Trace();
}
