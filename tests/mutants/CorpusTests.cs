using Vigil.Sim.Engine;
using Vigil.Sim.Sweeps;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Mutants;

/// <summary>
/// Replays past failures. A schedule names the seeded bug that undoes its fix. It must fail with that bug, and pass
/// without it. A schedule without a seeded bug must pass.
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
    public void A_past_failure_is_still_reached_and_stays_fixed(string name) => AssertReproduced(Read(name));

    /// <summary>Otherwise, a correct change that shifts the recorded choices would fail the test above.</summary>
    [Theory]
    [MemberData(nameof(Fixed))]
    [Trait("Category", "Long")]
    public void A_past_failure_is_found_without_its_recorded_order(string name)
    {
        var stored = Read(name);
        var others = stored.Choices.Where(static choice => choice.Kind != ChoiceKind.Step);
        AssertReproduced(stored with { Choices = [.. others], Order = EventOrder.Unknown });
    }

    [Theory]
    [MemberData(nameof(Fixed))]
    [Trait("Category", "Long")]
    public void Past_bugs_stay_fixed_in_other_orders(string name)
    {
        // A compact file has no order of events, so the schedule is recorded again first.
        var stored = Read(name);
        var complete = StoredSchedule.Reproduce(stored);
        var found = ReplayResult.Of(complete with { Mutant = "", Law = stored.Law }, ReplayRule.MaxAttempts);
        if (!found.Report.Holds)
        {
            Assert.Fail(FailureText.Write(found.Report, found.Schedule, found.Report.Steps, path: null));
        }
    }

    /// <summary>Whether a file has a finding in real code, and not a seeded bug that a search must find.</summary>
    internal static bool IsPastFinding(string name) => !DeliberateBugs.CasesOf(name.Split('.')[0]).Any();

    private static void AssertReproduced(Schedule stored) =>
        Assert.Equal(stored.Mutant.Length == 0, StoredSchedule.Reproduce(stored).Run().Holds);

    private static Schedule Read(string name) => Schedule.Read(File.ReadAllText(Path.Combine(Folder, name)));
}
