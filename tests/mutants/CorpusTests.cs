using Vigil.Sim.Engine;
using Vigil.Sim.Sweeps;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Mutants;

/// <summary>
/// Replays past failures. A schedule names the seeded bug that undoes its fix. It must fail with that bug, and pass
/// without it. A schedule without a seeded bug must replay exactly, and pass.
/// </summary>
public sealed class CorpusTests
{
    public static TheoryData<string> Schedules => [.. Names];

    public static TheoryData<string> Fixed => [.. Names.Where(IsPastFinding)];

    internal static string Folder => Path.Combine(Repository.Root, "properties", "Corpus", "schedules");

    private static IEnumerable<string> Names => Directory.GetFiles(Folder, "*.schedule.json")
        .Select(static path => Path.GetFileName(path)).Order(StringComparer.Ordinal);

    [Theory]
    [MemberData(nameof(Schedules))]
    [Trait("Category", "Slow")]
    public void A_past_failure_is_still_reached_and_stays_fixed(string name) =>
        StoredScheduleTests.AssertValid(Read(name), "properties/Corpus/schedules");

    [Theory]
    [MemberData(nameof(Fixed))]
    [Trait("Category", "Long")]
    public void Past_bugs_stay_fixed_in_other_orders(string name)
    {
        // A compact file has no order of events, so the schedule is recorded again first.
        var stored = Read(name);
        var complete = ReplayResult.Of(stored, ReplayRule.AdaptedAttempts).Schedule;
        var found = ReplayResult.Of(complete with { Mutant = "", Law = stored.Law }, ReplayRule.MaxAttempts);
        if (!found.Report.Holds)
        {
            Assert.Fail(FailureText.Write(found.Report, found.Schedule, found.Report.Steps, path: null));
        }
    }

    /// <summary>Whether a file has a finding in real code, and not a seeded bug that a search must find.</summary>
    internal static bool IsPastFinding(string name) => !DeliberateBugs.CasesOf(name.Split('.')[0]).Any();

    private static Schedule Read(string name) => Schedule.Read(File.ReadAllText(Path.Combine(Folder, name)));
}
