using System.Text;
using System.Text.Json;
using System.Xml.Linq;
using Vigil.Sim.Cli;
using Vigil.Sim.Control;
using Vigil.Sim.RaceFinder;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Sim.Control;

/// <summary>What <c>vigil-sim</c> prints, writes and exits with for a user's tests.</summary>
[Trait("Category", "Slow")]
public sealed class CommandTests : IDisposable
{
    private const string Tests = "Vigil.Fixtures.Frameworks";

    private static readonly string Assembly = TestAssembly.PathOf(Tests);
    private static readonly string Kinds = TestAssembly.PathOf("Vigil.Fixtures.Kinds");

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("vigil-command-");

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public void The_results_can_be_read_as_JSON_and_as_JUnit_XML()
    {
        var (exitCode, output, _) =
            Run("run", Assembly, "--filter", "NUnitTests", "--output", "json", "--junit", "r.xml");
        Assert.Equal(1, exitCode);
        var results = output.TrimEnd().Split('\n').Select(static line => JsonElement.Parse(line))
            .ToLookup(static one => one.GetProperty("outcome").GetString());
        Assert.Equal((4, 1), (results["passed"].Count(), results["notSearched"].Count()));
        var schedule = Assert.Single(results["broken"]).GetProperty("schedule").GetString()!;
        Assert.Equal(1, SimProcessRun.Run("replay", schedule).ExitCode);

        var suite = XDocument.Load(Path.Combine(_folder.FullName, "r.xml")).Descendants("testsuite").Single();
        Assert.Equal(["6", "1", "0", "1"], suite.Attributes().Skip(1).Take(4).Select(static count => count.Value));
        Assert.Equal("Lost_update", (string?)suite.Descendants("failure").Single().Parent?.Attribute("name"));
    }

    [Fact]
    [Trait("Category", "Long")]
    public void A_test_that_is_not_searched_does_not_fail_the_run_and_check_names_it()
    {
        Assert.Equal(0, Run("run", Assembly, "--filter", "NUnitTests.Skips").ExitCode);
        var (exitCode, output, _) = Run("check", Assembly, "--filter", "NUnitTests.S");
        Assert.Equal(0, exitCode);
        Assert.Contains(
            $"no   {Tests}.NUnitTests.Skips_itself: The test skips itself", output, StringComparison.Ordinal);
        Assert.EndsWith("3 of 4 tests can be searched.\n", output, StringComparison.Ordinal);
    }

    /// <summary>Without the limit of time, the search would run two billion executions.</summary>
    [Fact]
    public void A_search_ends_when_its_time_is_up() =>
        Assert.Equal(0, Run("run", Kinds, "--filter", "Generous_time_limit", "--seconds", "1").ExitCode);

    [Fact]
    [Trait("Category", "Tools")]
    public async Task A_signal_stops_the_run_with_the_results_so_far()
    {
        using var process = SimProcessRun.Start(
            "run", Kinds, "--filter", "CorrectTests.D", "-n", "2000000000", "--workers", "1");

        // The first test is sequential, so that its search ends by itself.
        await process.ReadAsync("passed  ");
        process.Signal("INT");
        var (exitCode, output, _) = process.End();
        Assert.Equal(4, exitCode);
        Assert.EndsWith(
            "None of 2 tests failed; 1 passed.\n1 were stopped, or had not started.\n",
            output,
            StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Category", "Long")]
    public void The_tests_of_a_project_get_its_settings_and_are_divided_among_shards()
    {
        string[] arguments =
        [
            "test", Path.Combine(Repository.Root, "tests/fixtures/verdicts"), "--no-build", "--filter",
            "Category=Ambient", "--shard", "1/2", "-n", "2",
        ];
        var (exitCode, output, _) = Run(arguments);
        Assert.Equal(0, exitCode);
        Assert.Contains("MSTestTests.Culture_tuples_and_settings(", output, StringComparison.Ordinal);
        Assert.EndsWith("All 2 tests passed.\n", output, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Category", "Long")]
    public void A_known_failure_does_not_fail_the_run_and_an_unsearched_test_fails_a_strict_one()
    {
        File.WriteAllText(
            Path.Combine(_folder.FullName, "known.txt"), $"# Issue 7\r\n{Tests}.TUnitTests.Lost_update\r\n");
        string[] arguments = ["test", Assembly, "--baseline", "known.txt", "--strict", "--shrink-seconds", "0"];
        var (exitCode, output, _) = Run([.. arguments, "--filter", "TUnitTests.Lost"]);
        Assert.Equal(0, exitCode);
        Assert.StartsWith($"known   {Tests}.TUnitTests.Lost_update", output, StringComparison.Ordinal);
        Assert.Equal(1, Run([.. arguments, "--filter", "TUnitTests.Skips"]).ExitCode);
    }

    [Fact]
    public void The_filter_of_the_run_settings_is_obeyed_and_unused_lines_are_reported()
    {
        File.WriteAllText(Path.Combine(_folder.FullName, "known.txt"), "Shop.Zählt", Encoding.Latin1);
        File.WriteAllText(Path.Combine(_folder.FullName, "ci.runsettings"), """
            <RunSettings><RunConfiguration>
              <TestCaseFilter>Name=Set_up</TestCaseFilter><MaxCpuCount>1</MaxCpuCount>
            </RunConfiguration></RunSettings>
            """);
        var (exitCode, output, errors) = Run(
            "test", Assembly, "--settings", "ci.runsettings", "--filter", ".TUnitTests", "--baseline", "known.txt",
            "--locks", "--strategy", "Pct3", "-n", "2");
        Assert.Equal(0, exitCode);
        Assert.Matches("Set_up: .*; another 2 executions explored waits, locks.*\nThe test passed", output);
        Assert.Contains("ci.runsettings: the search ignores MaxCpuCount.", errors, StringComparison.Ordinal);
        Assert.Matches("known.txt:1: .* matches no test.*Save the file as UTF-8", errors);
    }

    [Fact]
    [Trait("Category", "Long")]
    public void GitHub_is_told_the_line_of_a_failure()
    {
        var (_, output, _) = SimProcessRun.Of("test", Kinds, "--filter", "Name=Async_void_fails")
            .WithWorkingDirectory(_folder.FullName)
            .WithVariable("GITHUB_ACTIONS", "true")
            .WithVariable("GITHUB_WORKSPACE", Repository.Root)
            .Run();
        Assert.Matches(
            @"\n::error file=tests/fixtures/kinds/AsyncTests.cs,line=\d+,title=\S+_fails::BROKEN .*It is late.%0A",
            output);
    }

    [Fact]
    public async Task A_search_that_has_no_time_to_pause_a_thread_is_incomplete()
    {
        var tests = await ControlledTests.OpenAsync(Kinds, lists: false);
        var result = await tests.SearchAsync(
            "Vigil.Fixtures.Kinds.BugTests.Lost_update", new ScheduleOptions { TimeLeft = TimeSpan.FromTicks(1) });
        var verdict = TestVerdict.Of(result, TimeSpan.Zero);
        Assert.Equal(Outcome.Incomplete, verdict.Outcome);
        Assert.Equal((0, 1), (TestVerdict.ExitCodeOf([verdict], 1), TestVerdict.ExitCodeOf([verdict], 1, true)));
    }

    [Fact]
    public void A_project_file_is_refused()
    {
        var (exitCode, _, errors) =
            Run("run", Path.Combine(Repository.Root, "samples/unchanged/Vigil.Samples.Unchanged.csproj"));
        Assert.Equal(2, exitCode);
        Assert.Contains("is not an assembly. Build the tests", errors, StringComparison.Ordinal);
    }

    [Theory]
    [Trait("Category", "Long")]
    [InlineData("", "--races")]
    [InlineData(KnownRaces.Strict)]
    public void A_race_on_a_field_fails_on_request_unless_it_is_listed(string mode, params string[] options)
    {
        var copy = _folder.CreateSubdirectory("bin").FullName;
        foreach (var file in Directory.GetFiles(Path.GetDirectoryName(Kinds)!, "*", new EnumerationOptions()))
        {
            File.Copy(file, Path.Combine(copy, Path.GetFileName(file)));
        }

        string[] arguments =
            ["run", Path.Combine(copy, Path.GetFileName(Kinds)), "--filter", "Flag_that", .. options, "-n", "100"];
        WriteKnownRaces(mode, Encoding.UTF8);
        Assert.Equal(1, Run(arguments).ExitCode);
        WriteKnownRaces($"# Harmless\r\n{mode}\r\nKinds.CorrectTests._isReady: only polled\r\n", Encoding.Unicode);
        Assert.Equal(0, Run(arguments).ExitCode);
    }

    [Theory]
    [InlineData("Cache._hash")]
    [InlineData("Cache._hash: ")]
    [InlineData("the hash: it is harmless")]
    public void A_known_race_needs_a_name_and_a_reason(string line)
    {
        WriteKnownRaces($"Cache.Get: it is harmless\n{line}", Encoding.UTF8);
        var refused =
            Assert.Throws<ControlledTestException>(() => KnownRaces.Read(Path.Combine(_folder.FullName, "x.dll")));
        Assert.Contains($"{KnownRaces.FileName}:2: a line needs", refused.Message, StringComparison.Ordinal);
    }

    private void WriteKnownRaces(string text, Encoding encoding) =>
        File.WriteAllText(Path.Combine(_folder.FullName, KnownRaces.FileName), text, encoding);

    private (int ExitCode, string Output, string Errors) Run(params string[] arguments) =>
        SimProcessRun.Of(arguments).WithWorkingDirectory(_folder.FullName).Run();
}
