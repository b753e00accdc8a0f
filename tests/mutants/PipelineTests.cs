using Vigil.Sim.Engine;
using Vigil.Sim.Strategies;
using Vigil.Sim.Suites;
using Vigil.Sim.Sweeps;
using Xunit;
using Xunit.Abstractions;

namespace Vigil.Tests.Mutants;

/// <summary>The same pipeline finds, saves, replays, shrinks and explains a seeded bug in every suite.</summary>
[Trait("Category", "Slow")]
public sealed class PipelineTests(ITestOutputHelper output)
{
    private const int MaxMedianTraceLines = 20;

    /// <summary>A failure in the first operation leaves nothing to shrink, so the search continues.</summary>
    private const int MinFoundTraceLines = 10;

    /// <summary>A seeded bug of each suite. A new suite fails these tests until it has an entry.</summary>
    private static readonly Dictionary<string, string> Bugs = new()
    {
        ["Server"] = "RepeatAfterSync",
        ["Clusters"] = "CompactLocally",
        ["Raft"] = "SkipUpToDate",
        ["Storage"] = "SkipSync",
        ["Client"] = "ResumeAtProgress",
        ["Auth"] = "ForgetRights",
        ["Locks"] = "TrustClaim",
        ["Recipes"] = "TakeTaken",
        ["RangeStreams"] = "TruncateStreamLimit",
        ["Operators"] = "UpdateToVoter",
        ["Requests"] = "CountWithoutOwnWrites",
        ["Store"] = "SkipDeletedHistory",
        ["Procedures"] = "ShareOnePeerUrl",
        ["Users"] = "InheritTokens",
        ["Limits"] = "RejectLargestKeptValue",
        ["Embedded"] = "StartAtEnumeration",
        ["Freshness"] = "IgnoreLowerRevision",
        ["LastingFaults"] = "ForgetWhoRaisedAlarm",
        ["Overload"] = "KeepRefusedBytes",
        ["Properties"] = "NeverFlushWatch",
        ["Histories"] = "ReuseLostRevisions",
        ["Interference"] = "MixPages",
    };

    private static readonly Dictionary<string, Lazy<Outcome>> Outcomes =
        SuiteCatalog.All.ToDictionary(static suite => suite.Name, static suite => new Lazy<Outcome>(() => Run(suite)));

    public static TheoryData<string> Suites => [.. SuiteCatalog.Names];

    [Theory]
    [InlineData("Server")]
    [InlineData("Storage")]
    public void A_workload_suite_and_a_test_suite_pass_through_the_pipeline(string suite) =>
        A_seeded_bug_is_found_saved_replayed_shrunk_and_explained(suite);

    [Fact]
    public void Every_suite_has_a_seeded_bug() => Assert.Equal(SuiteCatalog.Names, Bugs.Keys);

    [Theory]
    [MemberData(nameof(Suites))]
    [Trait("Category", "Long")]
    public void A_seeded_bug_is_found_saved_replayed_shrunk_and_explained(string suite)
    {
        var (files, saved) = Outcomes[suite].Value;
        var law = saved.Schedule.Law;

        // The file is saved before shrinking, and again after it. Stored regression tests use the compact form.
        Assert.Equal(2, files.Count);
        foreach (var file in files.Append((saved.Schedule with { IsCompact = true }).Write()))
        {
            var replay = ReplayResult.Of(Schedule.Read(file));
            Assert.Equal((ReplayResultKind.Exact, law), (replay.Kind, replay.Report.Failure?.Law));
        }

        Assert.Equal(ReplayResultKind.Refound, ReplayResult.Of(saved.Schedule with { Hash = 1 }).Kind);
        var mended = ReplayResult.Of(saved.Schedule with { Mutant = "" }, maxExecutions: 5);
        Assert.Equal((ReplayResultKind.Gone, 6, true), (mended.Kind, mended.Executions, mended.Report.Holds));

        var before = Schedule.Read(files[0]).Run(keepsTrace: true).Trace;
        var after = saved.Schedule.Run(keepsTrace: true);
        output.WriteLine($"{suite}: {Bugs[suite]}, trace of {before.Count} lines shrunk to {after.Trace.Count}");
        output.WriteLine(saved.Report);
        Assert.Equal(saved.Schedule.Hash, after.Hash);
        Assert.InRange(after.Trace.Count, 2, before.Count - 1);
        Assert.Contains(after.Trace, static line => line.IsMarked);
        Assert.All(after.Trace, line => Assert.Contains(line.Text, saved.Report, StringComparison.Ordinal));
        Assert.DoesNotMatch(@"\w \d+ bytes( …|\n)|""(key|header)"": ", saved.Report);
        Assert.Contains("vigil-sim explain ", saved.Report, StringComparison.Ordinal);

        var explained = Explained.WithCheckedSteps(saved.Schedule);
        Assert.Equal(law, explained.Data.Violations[0].Law);
        Assert.True(PageWriter.IsPage(explained.Page));
    }

    [Fact]
    [Trait("Category", "Long")]
    public void The_median_trace_is_short()
    {
        var lengths = Outcomes.Values
            .Select(static outcome => outcome.Value.Saved.Schedule.Run(keepsTrace: true).Trace.Count).Order().ToList();
        Assert.InRange(lengths[lengths.Count / 2], 1, MaxMedianTraceLines);
    }

    private static Outcome Run(Suite suite, ulong seed = 1)
    {
        var mutant = DeliberateBugs.CaseOf(Bugs[suite.Name], suite);
        Assert.NotNull(mutant);
        var loop = new SearchLoop(Strategy.Random, seed, mutant.MaxExecutions, TimeProvider.System);
        var search = new SuiteSearch(mutant.Setup, loop);
        var result = search.Run();
        Assert.NotNull(result.Failure);
        var found = Schedule.Of(result.Failure, result.Seed, $"{loop.Strategy}");
        if (found.Run(keepsTrace: true).Trace.Count < MinFoundTraceLines)
        {
            Assert.InRange(result.Seed, seed, (ulong)mutant.MaxExecutions);
            return Run(suite, result.Seed + 1);
        }

        var files = new List<string>();
        var failures = new SuiteFailures("vigil-sim", Save, Announce: static _ => { });
        return new Outcome(files, search.Report(result.Failure, result.Seed, failures));

        string Save(string name, string text)
        {
            files.Add(text);
            return name;
        }
    }

    private sealed record Outcome(List<string> Files, SavedFailure Saved);
}
