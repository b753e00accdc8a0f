// A watch delivers every change to its keys exactly once, in revision order, and never splits a revision.
// This holds however often its connection breaks, its server restarts, or its consumer falls behind.

using FsCheck;
using FsCheck.Fluent;
using Vigil.Properties.Sequential;
using Vigil.Properties.Support;
using Vigil.Sim.Harness;
using Vigil.Sim.Strategies;
using Vigil.Sim.Suites;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Properties;

/// <summary>Checks the <see cref="GapFreeGuarantee"/> in each test of <see cref="GuaranteeTests"/>.</summary>
public sealed class GapFreeWatches : GuaranteeTests
{
    private protected override Guarantee Guarantee => new GapFreeGuarantee();

    private protected override StepWeights Weights => new(Requests: 1, Watches: 4, Compactions: 1);

    /// <summary>A consumer gets every event of the store's present history, or is told to start again.</summary>
    [Fact]
    public void Across_restores_replaced_directories_and_crash_loops() =>
        SuiteCatalog.Histories.Check(150, "Gaps").MustReach(HistoryTest.StartedAgain, perExecution: 0.15);

    [SeededProperty(MaxTest = 24)]
    public Property With_large_histories_and_special_keys() => Prop.ForAll(
        Arb.From(
            from workload in Case.Generate(static choices => EdgeCaseWorkloads.Draw(new(choices), mayBeLarge: true))
            from seed in Case.Seeds
            select new Case(workload, Strategy.Random, seed, Schedules: 1),
            Case.Shrink),
        static test => test.Run().KeepAllLaws());

    [SeededProperty(MaxTest = 40)]
    public Property With_many_streams() => SequentialProperties.WithManyStreams();

    [Fact]
    [Trait("Category", "Slow")]
    public Task Catches_a_client_that_resumes_from_now() =>
        SeededBug.MustBeCaughtAsync("ResumeFromNow", Under_Coyote, "Convergence", maxSteps: 6);

    [Fact]
    [Trait("Category", "Long")]
    public Task Catches_a_failover_that_leaves_a_gap() =>
        SeededBug.MustBeCaughtAsync("ResumeFromNow", On_three_members, "Resumable", maxSteps: 12);

    [Fact]
    [Trait("Category", "Slow")]
    public Task Catches_an_embedded_watch_that_starts_late() => SeededBug.MustBeCaughtAsync(
        "StartAtEnumeration", Embedded_in_memory, "Reliable", maxSteps: 6);

    [Fact]
    [Trait("Category", "Slow")]
    public Task Catches_a_large_buffer_that_reorders_events() => SeededBug.MustBeCaughtAsync(
        "GrowWrappedRing", In_large_cases, SequentialProperties.CheckName, maxSteps: 12);
}
