using Vigil.Sim.Harness.Mutation;
using Vigil.Sim.Harness.Reports;
using Vigil.Sim.Mutation.Bugs;
using Vigil.Sim.Strategies;
using Vigil.Tests.Support;
using Xunit;
using Xunit.Abstractions;

namespace Vigil.Tests.Mutants;

/// <summary>Each deliberate fault is caught by the law that it is meant to break.</summary>
public sealed class MutantLaws(ITestOutputHelper output)
{
    /// <summary>Bugs that show between two locks (<c>properties/coyote</c>), or in a test of one node.</summary>
    private static readonly string[] OfOtherTests =
    [
        "CheckThenAdd", "CheckThenWait", "RegisterOutsideLock",
        "BelieveAnybody", "EndInLaterTerm", "HashAnyHistory", "LeaveAlone",
    ];

    public static TheoryData<string, string> Quick => Cases(areQuick: true);

    public static TheoryData<string, string> Slow => Cases(areQuick: false);

    [Theory]
    [MemberData(nameof(Quick))]
    public void Every_mutant_of_Raft_and_the_log_is_found(string name, string setup) => IsFound(name, setup);

    [Theory]
    [MemberData(nameof(Slow))]
    [Trait("Category", "Long")]
    public void Every_other_mutant_is_found(string name, string setup) => IsFound(name, setup);

    [Fact]
    public void Every_patch_is_searched_for() => Assert.Empty(
        BugPatch.ReadAll(Path.Combine(Repository.Root, "sim", "mutants", "patches")).Select(static bug => bug.Name)
            .Except(MutantCase.All.Select(static mutant => mutant.Name)).Except(OfOtherTests));

    [Fact]
    public void A_failure_names_the_settings_that_it_needs()
    {
        var schedule = Explained.Find("RepeatAfterSync", "Unique");
        var text = FailureText.Write(schedule.Run(isStrict: true), schedule, schedule.Workload.Size, null);
        Assert.Matches("\nsettings  .*BufferEventsMax = ", text);
        Assert.DoesNotContain("Members = ", text, StringComparison.Ordinal);
    }

    [Fact]
    public void Every_law_about_watches_or_revisions_has_a_mutant()
    {
        var covered = Mutants.AllNames.Select(name => Mutants.LawFor(name).Name).Distinct().ToArray();
        string[] needed =
        [
            "LinearizableRevisions", "Unique", "Reliable", "Atomic", "Resumable", "PrevKvRight", "NothingBelowStart",
            "CompactionError", "NoLeak", "Convergence", "Filtered", "MembersAgree",
        ];
        Assert.Empty(needed.Except(covered));
    }

    private static TheoryData<string, string> Cases(bool areQuick)
    {
        var cases = new TheoryData<string, string>();
        foreach (var mutant in MutantCase.All.Where(one => one.Setup is Setup.Raft or Setup.Storage == areQuick))
        {
            cases.Add(mutant.Name, $"{mutant.Setup}");
        }

        return cases;
    }

    private void IsFound(string name, string setup)
    {
        var mutant = MutantCase.All.Single(one => one.Name == name && $"{one.Setup}" == setup);
        var find = mutant.Find(new SearchLoop(Strategy.Random, 1, mutant.ExecutionsMax, TimeProvider.System));
        Assert.True(find is not null, $"{name} was not found in {mutant.ExecutionsMax} executions.");
        mutant.CheckReplay(find);
        output.WriteLine($"{name}: {mutant.Law} after {find.Executions} executions");
    }
}
