using Microsoft.Coyote.Rewriting;
using Vigil.Core;
using Xunit;
using Xunit.Abstractions;

namespace Vigil.Properties.Coyote;

/// <summary>Interleavings at the store's locks, explored by Coyote in rewritten assemblies.</summary>
public sealed class LockLaws(ITestOutputHelper output)
{
    [Fact]
    public void Store_and_tests_are_rewritten_by_Coyote()
    {
        Assert.True(RewritingEngine.IsAssemblyRewritten(typeof(WatchableStore).Assembly));
        Assert.True(RewritingEngine.IsAssemblyRewritten(typeof(LockLaws).Assembly));
    }

    [Fact]
    public void A_watcher_delivers_nothing_after_its_cancellation() =>
        Search.Holds(nameof(Programs.CancelAgainstSend), Programs.CancelAgainstSend(),
        output);

    [Fact]
    public void A_range_that_is_read_in_steps_shows_one_revision() =>
        Search.Holds(nameof(Programs.CompactAgainstRange), Programs.CompactAgainstRange(), output);

    [Fact]
    public void Progress_is_notified_after_all_events_that_it_covers() =>
        Search.Holds(nameof(Programs.ProgressAgainstPut), Programs.ProgressAgainstPut(),
        output);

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
