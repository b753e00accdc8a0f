using FsCheck;
using Microsoft.Coyote.Rewriting;
using Vigil.Core;
using Vigil.Tests.Support;
using Xunit;
using Xunit.Abstractions;

namespace Vigil.Properties.Coyote;

/// <summary>Interleavings at the store's locks, explored by Coyote in rewritten assemblies.</summary>
public sealed class LockProperties(ITestOutputHelper output)
{
    [Fact]
    public void Store_and_tests_are_rewritten_by_Coyote()
    {
        Assert.True(RewritingEngine.IsAssemblyRewritten(typeof(WatchableStore).Assembly));
        Assert.True(RewritingEngine.IsAssemblyRewritten(typeof(LockProperties).Assembly));
    }

    [SeededProperty(MaxTest = Search.Searches)]
    [Trait("Category", "Slow")]
    public static Property A_watcher_delivers_nothing_after_its_cancellation() =>
        Search.Holds(Programs.CancelAgainstSend());

    [SeededProperty(MaxTest = Search.Searches)]
    [Trait("Category", "Slow")]
    public static Property A_range_that_is_read_in_steps_shows_one_revision() =>
        Search.Holds(Programs.CompactAgainstRange());

    [SeededProperty(MaxTest = Search.Searches)]
    [Trait("Category", "Slow")]
    public static Property Progress_is_notified_after_all_events_that_it_covers() =>
        Search.Holds(Programs.ProgressAgainstPut());

    [Fact]
    public void Progress_that_overtakes_events_is_caught() => Search.Finds(
        "ProgressWhileBehind",
        "progress says",
        Programs.ProgressAgainstPut(),
        output);

    [Fact]
    public void Leaving_a_canceled_watcher_in_its_group_is_caught() => Search.Finds(
        "LeaveInGroup",
        "in no group",
        Programs.CancelAgainstSend(),
        output);
}
