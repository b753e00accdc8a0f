using Vigil.Sim.Cli;
using Vigil.Sim.Engine;
using Vigil.Sim.Harness;
using Vigil.Sim.Sweeps;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Mutants;

/// <summary>Stored schedules are shortcuts to their bugs, stay small, and can be read in all formats.</summary>
[Trait("Category", "Slow")]
public sealed class StoredScheduleTests
{
    private const int MaxTotalBytes = 2_000_000;

    private static readonly string OfMutants = Path.Combine(Repository.Root, "sim", "mutants", "schedules");
    private static readonly string OfReleases = Path.Combine(Repository.Root, "tests", "mutants", "Released");

    public static TheoryData<string> Released =>
    [
        .. Directory.GetFiles(OfReleases, "*.json", SearchOption.AllDirectories)
            .Select(static path => Path.GetRelativePath(OfReleases, path)),
    ];

    private static Schedule Duplicate => Explained.Stored("RepeatAfterSync");

    private static Schedule Stale => Duplicate with { Workload = new(new(), [new([])], []) };

    private static Schedule Endless =>
        Duplicate with { Law = Schedule.AnyLaw, Workload = new(new(), [new([new PauseStep(int.MaxValue)])], []) };

    [Fact]
    public void A_bug_that_no_search_finds_is_a_problem() => Assert.StartsWith(
        "The bug VoteTwice wasn't found in 500 orders of its stored input, or in 20 new executions.",
        ProblemOf(Stale with { Mutant = "VoteTwice" }),
        StringComparison.Ordinal);

    [Fact]
    public void A_stale_schedule_is_replaced_by_a_search()
    {
        Assert.True(Stale.Run().Holds);
        Assert.Equal("Unique", StoredSchedule.Reproduce(Stale).Run().Failure?.Law);
    }

    [Fact]
    public void A_violation_of_another_law_does_not_reproduce_a_schedule() =>
        Assert.Equal(ReplayResultKind.Gone, ReplayResult.Of(Duplicate with { Law = "LeaseEnds" }, 0).Kind);

    [Fact]
    public void A_schedule_with_an_unknown_law_is_reproduced_by_any_violation() => Assert.NotNull(
        ReplayResult.Of(Schedule.Read((Duplicate with { Law = "Unknown" }).Write())).Report.Failure);

    [Fact]
    public void A_schedule_that_also_fails_with_the_bug_off_is_a_problem() => Assert.StartsWith(
        "The schedule also fails with the bug disabled",
        ProblemOf(Endless),
        StringComparison.Ordinal);

    [Fact]
    public void A_schedule_without_a_bug_must_pass_but_can_be_stale()
    {
        Assert.Empty(StoredSchedule.Reproduce(Stale with { Mutant = "" }).Run().Findings);
        Assert.StartsWith("The schedule fails", ProblemOf(Endless with { Mutant = "" }), StringComparison.Ordinal);
    }

    [Fact]
    public void Refreshing_repairs_a_schedule_that_no_longer_shows_its_bug()
    {
        using var folder = new TemporaryFolder();
        var path = Path.Combine(folder.Path, "stale.schedule.json");
        File.WriteAllText(path, Stale.Write());
        Assert.Equal(ExitCodes.Held, ScheduleRefresh.Run(folder.Path));
        Assert.Equal(ReplayResultKind.Exact, ReplayResult.Of(Schedule.Read(File.ReadAllText(path)), 0).Kind);
    }

    [Fact]
    public void All_stored_schedules_take_less_than_two_megabytes()
    {
        var files = new[] { OfMutants, OfReleases, CorpusTests.Folder }
            .SelectMany(static folder => new DirectoryInfo(folder).GetFiles("*", SearchOption.AllDirectories));
        Assert.InRange(files.Sum(static file => file.Length), 1, MaxTotalBytes);
    }

    [Theory]
    [MemberData(nameof(Released))]
    public void A_schedule_of_a_released_build_reproduces_its_failure(string name)
    {
        var replay = ReplayResult.Of(Schedule.Read(File.ReadAllText(Path.Combine(OfReleases, name))));
        Assert.NotEqual(ReplayResultKind.Gone, replay.Kind);
        Assert.Equal(ReplayResultKind.Exact, ReplayResult.Of(Schedule.Read(replay.Schedule.Write())).Kind);
    }

    /// <summary>One test, because the cases of a theory would share one core.</summary>
    [Fact]
    [Trait("Category", "Long")]
    public void Every_stored_schedule_has_a_page_with_the_steps_and_the_states_of_its_trace()
    {
        var paths = new[] { OfMutants, CorpusTests.Folder }.SelectMany(static folder => Directory.GetFiles(folder));
        Assert.Empty(paths.AsParallel().Select(FindError).OfType<string>().ToList());

        static string? FindError(string path) =>
            Record.Exception(() => Explained.WithCheckedSteps(Schedule.Read(File.ReadAllText(path))).Page) is { } error
                ? $"{Path.GetFileName(path)}: {error}"
                : null;
    }

    private static string ProblemOf(Schedule schedule) =>
        Assert.Throws<InvalidOperationException>(() => StoredSchedule.Reproduce(schedule, maxExecutions: 20)).Message;
}
