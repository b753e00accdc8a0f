// A watch or a read gets the compaction error exactly when it needs a revision that was compacted.
// It never skips the missing history silently, and it never gets the error while that history still exists.

using Vigil.Properties.Sequential;
using Vigil.Properties.Support;
using Vigil.Sim.Harness;
using Vigil.Sim.Suites;
using Xunit;

namespace Vigil.Properties;

/// <summary>Checks the <see cref="CompactionGuarantee"/> in each test of <see cref="GuaranteeTests"/>.</summary>
public sealed class CompactionErrors : GuaranteeTests
{
    private protected override Guarantee Guarantee => new CompactionGuarantee();

    private protected override StepWeights Weights => new(Requests: 2, Watches: 2, Compactions: 5);

    /// <summary>A watch or a read is rejected only if its revision was lost or compacted.</summary>
    [Fact]
    public void Across_restores_replaced_directories_and_crash_loops() =>
        SuiteCatalog.Histories.Check(150, "Compactions").MustReach(HistoryTest.Continued, perExecution: 0.05);

    [Fact]
    [Trait("Category", "Slow")]
    public Task Catches_a_watch_that_skips_compacted_history() =>
        SeededBug.MustBeCaughtAsync("SkipCompacted", Under_Coyote, "CompactionError", maxSteps: 6);

    [Fact]
    [Trait("Category", "Long")]
    public Task Catches_a_member_that_skips_compacted_history() =>
        SeededBug.MustBeCaughtAsync("SkipCompacted", On_three_members, "CompactionError", maxSteps: 12);

    [Fact]
    [Trait("Category", "Slow")]
    public Task Catches_an_embedded_watch_that_skips_compacted_history() => SeededBug.MustBeCaughtAsync(
        "SkipCompacted", Embedded_in_memory, "CompactionError", maxSteps: 6);
}
