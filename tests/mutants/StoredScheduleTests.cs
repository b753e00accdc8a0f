using Vigil.Sim.Cli;
using Vigil.Sim.Engine;
using Vigil.Sim.Harness;
using Vigil.Sim.Sweeps;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Mutants;

/// <summary>Stored schedules can fail as regression tests, stay small, and can be read in all formats.</summary>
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

    [Fact]
    public void A_schedule_that_no_longer_shows_its_bug_is_a_problem() => Assert.StartsWith(
        "The schedule no longer violates Unique",
        StoredSchedule.FindProblem(Duplicate with { Mutant = "VoteTwice" }),
        StringComparison.Ordinal);

    [Fact]
    public void A_schedule_that_violates_another_law_is_a_problem() =>
        Assert.NotNull(StoredSchedule.FindProblem(Duplicate with { Law = "LeaseEnds" }));

    [Fact]
    public void A_schedule_with_an_unknown_law_is_reproduced_by_any_violation() => Assert.NotNull(
        ReplayResult.Of(Schedule.Read((Duplicate with { Law = "Unknown" }).Write())).Report.Failure);

    [Fact]
    public void A_schedule_that_also_fails_with_the_bug_off_is_a_problem() => Assert.StartsWith(
        "The schedule also fails with the bug disabled",
        StoredSchedule.FindProblem(Duplicate with
        {
            Law = Schedule.AnyLaw,
            Workload = new(new(), [new([new PauseStep(int.MaxValue)])], []),
        }),
        StringComparison.Ordinal);

    [Fact]
    public void A_passing_schedule_that_no_longer_fits_is_a_problem() => Assert.StartsWith(
        "The schedule no longer matches",
        StoredSchedule.FindProblem(Duplicate with { Mutant = "" }),
        StringComparison.Ordinal);

    [Fact]
    public void Refreshing_repairs_a_schedule_that_no_longer_shows_its_bug()
    {
        using var folder = new TemporaryFolder();
        var path = Path.Combine(folder.Path, "stale.schedule.json");
        var stale = Duplicate with { Workload = new Workload(new WorldOptions(), [new ClientScript([])], []) };
        File.WriteAllText(path, stale.Write());
        Assert.NotNull(StoredSchedule.FindProblem(stale));
        Assert.Equal(ExitCodes.Held, ScheduleRefresh.Run(folder.Path));
        Assert.Null(StoredSchedule.FindProblem(Schedule.Read(File.ReadAllText(path))));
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
    public void Every_stored_schedule_has_a_page_with_the_steps_of_its_trace()
    {
        var paths = new[] { OfMutants, CorpusTests.Folder }.SelectMany(static folder => Directory.GetFiles(folder));
        Assert.Empty(paths.AsParallel().Select(FindError).OfType<string>().ToList());

        static string? FindError(string path) =>
            Record.Exception(() => Explained.WithCheckedSteps(Schedule.Read(File.ReadAllText(path))).Page) is { } error
                ? $"{Path.GetFileName(path)}: {error}"
                : null;
    }

    /// <summary>Fails unless a stored schedule is a valid regression test.</summary>
    internal static void AssertValid(Schedule schedule, string folder)
    {
        if (StoredSchedule.FindProblem(schedule) is { } problem)
        {
            Assert.Fail($"{problem}\nTo record it again: dotnet run --project sim -- bugs --refresh {folder}");
        }
    }
}
