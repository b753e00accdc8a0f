using System.Collections.Concurrent;
using Vigil.Sim.Engine;
using Vigil.Sim.Harness;
using Vigil.Sim.Strategies;
using Vigil.Sim.Sweeps;
using Vigil.Tests.Support;
using Xunit;
using Xunit.Abstractions;

namespace Vigil.Tests.Mutants;

/// <summary>Each deliberate bug is caught by the law that it is meant to break.</summary>
[Trait("Category", "Slow")]
public sealed class MutantLaws(ITestOutputHelper output)
{
    private static readonly string Folder = Path.Combine(Repository.Root, "sim", "mutants", "schedules");

    public static TheoryData<string> Cases => [.. DeliberateBugs.Cases.Select(mutant => mutant.FileName)];

    [Theory]
    [MemberData(nameof(Cases))]
    public void Every_mutant_violates_its_law_in_an_execution_that_passes_without_it(string file)
    {
        var mutant = DeliberateBugs.Cases.Single(one => one.FileName == file);
        var path = Path.Combine(Folder, file);
        Assert.True(File.Exists(path), $"{file} is missing. CONTRIBUTING.md says how to store it.");
        var schedule = Schedule.Read(File.ReadAllText(path));
        Assert.Equal(mutant.Name, schedule.Mutant);
        Assert.Contains(StoredSchedule.Reproduce(schedule).Law, mutant.Laws);
    }

    /// <summary>One test, because the cases of a theory would share one core.</summary>
    [Fact]
    [Trait("Category", "Long")]
    public void Every_mutant_is_found_by_a_search() => Assert.Empty(
        Partitioner.Create(DeliberateBugs.Cases, EnumerablePartitionerOptions.NoBuffering).AsParallel()
            .Select(DescribeMiss).OfType<string>().ToList());

    [Fact]
    public void Every_stored_schedule_belongs_to_a_mutant() => Assert.Empty(
        Directory.GetFiles(Folder).Select(Path.GetFileName)
            .Except(DeliberateBugs.Cases.Select(mutant => mutant.FileName)));

    [Fact]
    public void Every_test_that_a_header_names_switches_its_bug_on()
    {
        foreach (var bug in DeliberateBugs.All)
        {
            Assert.All(bug.Tests, test => Assert.Contains($"\"{bug.Name}\"", TextOf(test), StringComparison.Ordinal));
        }

        static string TextOf(string test) => Path.GetFileNameWithoutExtension(test) == nameof(CorpusTests)
            ? string.Concat(Directory.GetFiles(CorpusTests.Folder).Select(File.ReadAllText))
            : File.ReadAllText(Path.Combine(Repository.Root, test));
    }

    [Fact]
    public void A_failure_names_the_settings_that_it_needs()
    {
        // This bug needs a full buffer, which no short execution has with the default settings.
        var schedule = Explained.Find("DropWhenBlocked", "Reliable");
        var text = FailureText.Write(schedule.Run(), schedule, 1, null);
        Assert.Matches("\nsettings  .*Buffer", text);
        Assert.DoesNotContain("Members = ", text, StringComparison.Ordinal);
    }

    [Fact]
    public void A_story_ends_where_a_check_inside_the_execution_failed()
    {
        var replay = ReplayResult.Of(Explained.Stored("ExpireInLoop"));
        var report = Assert.IsType<ExecutionReport>(replay.Report.Report);
        Assert.DoesNotContain("Answered is violated", HistoryTrace.Write(report)[^1], StringComparison.Ordinal);
        Assert.Matches(
            @"\n  > +\d+  check +Answered is violated\n\n", FailureText.Details(replay.Report, replay.Schedule));
    }

    [Fact]
    public void Every_law_about_watches_or_revisions_has_a_mutant()
    {
        var covered = DeliberateBugs.Cases.Where(static one => one.IsOfSweep).Select(static one => one.Laws[0]);
        string[] needed =
        [
            "LinearizableRevisions", "Unique", "Reliable", "Atomic", "Resumable", "PrevKvRight", "NothingBelowStart",
            "CompactionError", "NoLeak", "Convergence", "Filtered", "MembersAgree",
        ];
        Assert.Empty(needed.Except(covered));
    }

    /// <summary>Searches for a bug, and returns null if the search finds it by one of its properties.</summary>
    private string? DescribeMiss(MutantCase mutant)
    {
        var loop = new SearchLoop(Strategy.Random, 1, mutant.SureExecutions, TimeProvider.System);
        var result = new SuiteSearch(mutant.Setup, loop) { CheckEvery = 0 }.Run();
        var law = result.Failure is { } failure ? Schedule.Of(failure, result.Seed, $"{loop.Strategy}").Law : "nothing";
        var outcome = $"{mutant.Name} in {mutant.Suite}: violated {law} after {result.Executions} executions";
        output.WriteLine(outcome);
        return mutant.Laws.Contains(law) ? null : outcome;
    }
}
