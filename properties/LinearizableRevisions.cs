// All writes take effect in one order, which is the order of their revisions. A request that starts after another
// request has ended comes later in that order. A read shows exactly the writes up to its revision.

using Vigil.Properties.Sequential;
using Vigil.Properties.Support;
using Vigil.Sim.Harness;
using Xunit;

namespace Vigil.Properties;

/// <summary>Checks the <see cref="LinearizableGuarantee"/> in each test of <see cref="GuaranteeTests"/>.</summary>
public sealed class LinearizableRevisions : GuaranteeTests
{
    private protected override Guarantee Guarantee => new LinearizableGuarantee();

    private protected override StepWeights Weights => new(Requests: 6, Watches: 1, Compactions: 2);

    [Fact]
    [Trait("Category", "Slow")]
    public Task Catches_a_read_of_the_revision_before() =>
        SeededBug.MustBeCaughtAsync("StaleRange", Under_Coyote, "LinearizableRevisions", maxSteps: 3);

    [Fact]
    [Trait("Category", "Slow")]
    public Task Catches_a_write_that_bypasses_the_WAL() => SeededBug.MustBeCaughtAsync(
        "BypassWal", Embedded_on_disk, "LinearizableRevisions", maxSteps: 6);

    [Fact]
    [Trait("Category", "Long")]
    public Task Catches_a_member_that_serves_stale_reads() => SeededBug.MustBeCaughtAsync(
        "ReadWithoutIndex", On_three_members_in_a_long_search, "LinearizableRevisions", maxSteps: 12);
}
