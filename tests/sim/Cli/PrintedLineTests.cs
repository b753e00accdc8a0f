using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Sim.Cli;

/// <summary>The lines that a failure prints bring it back, when a shell runs them in another folder.</summary>
[Trait("Category", "Slow")]
public sealed class PrintedLineTests : IDisposable
{
    private readonly DirectoryInfo _here = Directory.CreateTempSubdirectory("vigil's here ");
    private readonly DirectoryInfo _there = Directory.CreateTempSubdirectory("vigil there ");

    public void Dispose()
    {
        _here.Delete(recursive: true);
        _there.Delete(recursive: true);
    }

    [Theory]
    [Trait("Category", "Long")]
    [InlineData("run --mutant RepeatAfterSync")]
    [InlineData("run --suite Storage --mutant SkipSync")]
    public void A_failure_leaves_one_file_and_both_lines_tell_the_same_story(string line)
    {
        var (code, output, _) = Run(_here, Simulator(line));
        Assert.Equal(1, code);
        var file = Assert.Single(_here.GetFiles("*", SearchOption.AllDirectories));
        Assert.Equal(file.FullName, After("saved", output));
        foreach (var heading in (string[])["replay", "by seed"])
        {
            var (codeAgain, again, _) = Run(_there, After(heading, output));
            Assert.Equal((1, Story(output)), (codeAgain, Story(again)));
        }

        var (pageCode, explained, _) = Run(_there, After("report", output));
        Assert.Equal(1, pageCode);
        Assert.Contains(Assert.Single(_here.GetFiles("*.html", SearchOption.AllDirectories)).FullName, explained);

        static string Story(string text) => text.Split("trace\n")[1].Split("\n\n")[0];
    }

    /// <summary>The name of a file has the hash of its execution. Nothing waits for the shrinking.</summary>
    [Theory]
    [InlineData("run --mutant RepeatAfterSync --members 3 1 --slowly --strategy Pct3", false)]
    [InlineData("run --mutant RepeatAfterSync --strategy CoyoteQLearning --seed 4", false)]
    [InlineData("sweep --out parts --shard 2/2 -n 400 --mutant RepeatAfterSync --strategy Portfolio", true)]
    [Trait("Category", "Long")]
    public async Task A_search_whose_executions_depend_on_each_other_is_repeated(string line, bool tellsOnErrors)
    {
        string saved, bySeed;
        using (var search = Start(_here, Simulator(line)))
        {
            saved = await search.ReadAsync("saved", tellsOnErrors);
            bySeed = await search.ReadAsync("by seed", tellsOnErrors);
        }

        Assert.Contains(":from=", bySeed, StringComparison.Ordinal);
        using var again = Start(_there, bySeed);
        Assert.Equal(Path.GetFileName(saved), Path.GetFileName(await again.ReadAsync("saved")));
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task A_failure_of_Raft_comes_back()
    {
        string found, bySeed;
        using (var search = Start(_here, Simulator("run --suite Raft --mutant SkipUpToDate --strategy Pct3")))
        {
            (found, bySeed) = (await search.ReadAsync("found"), await search.ReadAsync("by seed"));
        }

        using var again = Start(_there, bySeed);
        Assert.Equal((found, bySeed), (await again.ReadAsync("found"), await again.ReadAsync("by seed")));
    }

    [Fact]
    public void A_failure_of_an_unmodified_test_comes_back()
    {
        var tests = TestAssembly.PathOf("Vigil.Samples.Unchanged");
        var (_, output, _) = Run(_here, Simulator($"run '{tests}' --filter 'Every_visit_is_counted(False)'"));
        var bySeed = After("by seed", output);
        Assert.Contains(" --from ", bySeed, StringComparison.Ordinal);
        var (code, again, _) = Run(_there, bySeed);
        Assert.Equal((1, bySeed), (code, After("by seed", again)));
    }

    private static string Simulator(string line) => $"dotnet '{SimProcessRun.Assembly}' {line}";

    private static string After(string heading, string text) =>
        text.Split('\n').Last(line => line.StartsWith(heading, StringComparison.Ordinal))[heading.Length..].Trim();

    private static ChildProcess Start(DirectoryInfo folder, string line) =>
        new(Programs.Of("sh", "-c", line).WithWorkingDirectory(folder.FullName));

    private static (int ExitCode, string Output, string Errors) Run(DirectoryInfo folder, string line)
    {
        using var process = Start(folder, line);
        return process.End();
    }
}
