using FsCheck;
using Vigil.Properties.Examples;
using Vigil.Properties.Sequential;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Properties.SeededBugs;

/// <summary>Each property can fail: it catches a seeded bug, and shrinks the case.</summary>
public sealed class CaughtBugs
{
    private static readonly LinearizableRevisions Revisions = new();
    private static readonly GapFreeWatches Watches = new();
    private static readonly CompactionErrors Compactions = new();

    [Fact]
    [Trait("Category", "Slow")]
    public Task A_read_of_the_revision_before() =>
        MustCatchAsync(Revisions.Under_Coyote, "StaleRange", "LinearizableRevisions", maxSteps: 3);

    [Fact]
    [Trait("Category", "Slow")]
    public Task A_write_that_bypasses_the_WAL() =>
        MustCatchAsync(Revisions.Embedded_on_disk, "BypassWal", "LinearizableRevisions", maxSteps: 6);

    /// <summary>One write is enough, without a restart.</summary>
    [Fact]
    [Trait("Category", "Slow")]
    public Task A_write_that_bypasses_the_WAL_where_it_happens() =>
        MustCatchAsync(Revisions.Embedded_on_disk, "BypassWal", "Logged", maxSteps: 1);

    [Fact]
    [Trait("Category", "Long")]
    public Task A_member_that_serves_stale_reads() => MustCatchAsync(
        Revisions.On_three_members_in_a_long_search, "ReadWithoutIndex", "LinearizableRevisions", maxSteps: 12);

    [Fact]
    [Trait("Category", "Slow")]
    public Task A_client_that_resumes_from_now() =>
        MustCatchAsync(Watches.Under_Coyote, "ResumeFromNow", "Convergence", maxSteps: 6);

    [Fact]
    [Trait("Category", "Long")]
    public Task A_failover_that_leaves_a_gap() =>
        MustCatchAsync(Watches.On_three_members, "ResumeFromNow", "Resumable", maxSteps: 12);

    [Fact]
    [Trait("Category", "Slow")]
    public Task An_embedded_watch_that_starts_late() =>
        MustCatchAsync(Watches.Embedded_in_memory, "StartAtEnumeration", "Reliable", maxSteps: 6);

    [Fact]
    [Trait("Category", "Slow")]
    public Task A_large_buffer_that_reorders_events() =>
        MustCatchAsync(Watches.In_large_cases, "GrowWrappedRing", SequentialProperties.CheckName, maxSteps: 12);

    [Fact]
    [Trait("Category", "Slow")]
    public Task A_watch_that_skips_compacted_history() =>
        MustCatchAsync(Compactions.Under_Coyote, "SkipCompacted", "CompactionError", maxSteps: 6);

    [Fact]
    [Trait("Category", "Long")]
    public Task A_member_that_skips_compacted_history() =>
        MustCatchAsync(Compactions.On_three_members_in_a_long_search, "SkipCompacted", "CompactionError", maxSteps: 12);

    [Fact]
    [Trait("Category", "Slow")]
    public Task An_embedded_watch_that_skips_compacted_history() =>
        MustCatchAsync(Compactions.Embedded_in_memory, "SkipCompacted", "CompactionError", maxSteps: 6);

    [Fact]
    [Trait("Category", "Slow")]
    public Task A_wrong_previous_value() =>
        MustCatchAsync(new PreviousValues().Under_Coyote, "PrevKvIsPresent", "PreviousValue", maxSteps: 4);

    /// <param name="property">A method with a <see cref="SeededPropertyAttribute"/>.</param>
    /// <param name="bug">The name of a patch in <c>sim/mutants/patches</c>.</param>
    /// <param name="check">The name of the check that must notice it.</param>
    /// <param name="maxSteps">The most steps and faults that the shrunk case may have.</param>
    private static async Task MustCatchAsync(Func<Property> property, string bug, string check, int maxSteps)
    {
        // An inherited property must run on the derived class.
        var method = property.Target?.GetType().GetMethod(property.Method.Name) ?? property.Method;
        var (_, failure, steps) = await PropertyRun.RunAsync(method, [], bug, check);
        Assert.True(failure is not null, $"{check} does not notice the bug {bug}.");
        Assert.True(
            failure.Contains($"{check}: ", StringComparison.Ordinal) && steps <= maxSteps,
            $"{check} should have caught {bug} in at most {maxSteps} steps.\n{failure}");
    }
}
