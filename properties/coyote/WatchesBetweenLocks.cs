using FsCheck;
using FsCheck.Fluent;
using Microsoft.Coyote.Runtime;
using Microsoft.Coyote.SystematicTesting;
using Vigil.Sim.Harness;
using Vigil.Tests.Support;
using Xunit;
using Xunit.Abstractions;

namespace Vigil.Properties.Coyote;

/// <summary>
/// FsCheck generates tasks that write, compact, watch, drop their stream and resume. Coyote switches between them at
/// every lock of the rewritten store, and the oracle of the simulation judges what they saw.
/// </summary>
public sealed class WatchesBetweenLocks(ITestOutputHelper output)
{
    private const int Cases = 200;

    [SeededProperty(MaxTest = Cases)]
    public static Property Watches_are_gap_free_in_every_interleaving() => Prop.ForAll(StoreCase.Arbitrary, test =>
    {
        var found = Explore(test);
        return found.Verdict
            .Classify(found.HasResumed, "a watch resumed between two events", atLeastPercent: 13)
            .Classify(found.WasCompacted, "a watch was compacted", atLeastPercent: 13);
    });

    [SeededProperty(MaxTest = Cases / 2)]
    public static Property Every_public_operation_is_safe_at_locks_and_fields() =>
        Prop.ForAll(StoreCase.WithAllOperations, test => Explore(test).Verdict);

    [Fact]
    public void The_property_of_all_operations_catches_a_lost_wake_up() => Search.With("CheckThenWait", () =>
    {
        var cases = StoreCase.WithAllOperations.Generator.Sample(Cases, new Rnd(Search.Seed), size: 50);
        Assert.Contains(cases, test => Explore(test).Failure?.Contains("Deadlock", StringComparison.Ordinal) == true);
    });

    [Fact]
    public void Preemption_at_fields_adds_scheduling_points()
    {
        var test = new StoreCase(0, [[new Step.Put("a")], [new Step.Put("b")]], Seed: 1, IsPct: false, Schedules: 1);
        Assert.True(Explore(test with { PreemptsAtFields = true }).Steps > 5 * Explore(test).Steps);
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData("RegisterOutsideLock", "below its start revision", 2)]
    [InlineData("CheckThenWait", "Deadlock", 2)]
    [InlineData("DropWhenBlocked", "Deadlock|Reliable", 3)]
    [InlineData("PassLaggingWatcher", "Reliable|Resumable", 5)]
    public void A_seeded_bug_is_caught_and_shrunk(string bug, string expected, int sizeMax)
    {
        var failures = new List<Finding>();
        var property = Prop.ForAll(StoreCase.Arbitrary, test =>
        {
            var found = Explore(test);
            failures.AddRange(found.Failure is null ? [] : [found]);
            return found.Verdict;
        });
        var config = Config.QuickThrowOnFailure.WithMaxTest(Cases).WithReplay(1, 3);
        Search.With(bug, () => output.WriteLine(Assert.Throws<Exception>(() => Check.One(config, property)).Message));

        Assert.Matches(expected, failures[^1].Failure);
        Assert.InRange(failures[^1].Case.Size, 1, sizeMax);
    }

    private static Finding Explore(StoreCase test)
    {
        var histories = new List<ExecutionHistory>();
        var configuration = Search.Configure(test.Schedules, test.Seed, test.IsPct)
            .WithMemoryAccessRaceCheckingEnabled(test.PreemptsAtFields)
            .WithMaxSchedulingSteps(100_000);
        using var engine = TestingEngine.Create(
            configuration,
            async (ICoyoteRuntime runtime) =>
            {
                var history = await new RecordedStore().RunAsync(test);
                var verdict = new HistoryOracle().Judge(history);
                runtime.Assert(!verdict.IsUndecided, "The oracle could not decide.");
                runtime.Assert(verdict.Holds, "{0}", string.Join('\n', verdict.Violations));
                histories.Add(history);
            });
        engine.Run();
        var watches = histories.SelectMany(history => history.Watches).ToList();
        return new Finding(
            test,
            engine.TestReport.BugReports.FirstOrDefault()
                ?? (histories.Count < configuration.TestingIterations ? "An interleaving did not end." : null),
            watches.Exists(watch => watch.Items
                .SkipWhile(item => item is not WatchEvents)
                .SkipWhile(item => item is not WatchReconnected)
                .Any(item => item is WatchEvents)),
            watches.Exists(watch => watch.Items[^1] is WatchCompacted),
            engine.TestReport.MaxExploredFairSteps);
    }

    /// <summary>What the interleavings of a case showed; <paramref name="Failure"/> is null if all passed.</summary>
    private sealed record Finding(StoreCase Case, string? Failure, bool HasResumed, bool WasCompacted, int Steps)
    {
        public Property Verdict => (Failure is null).Label(Failure ?? "");
    }
}
