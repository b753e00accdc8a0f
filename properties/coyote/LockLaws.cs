using Microsoft.Coyote.Rewriting;
using Vigil.Core;
using Xunit;
using Xunit.Abstractions;

namespace Vigil.Properties.Coyote;

/// <summary>Tier C: interleavings at the store's locks, explored by Coyote in rewritten assemblies.</summary>
public sealed class LockLaws(ITestOutputHelper output)
{
    [Fact]
    public void Store_and_tests_are_rewritten_by_Coyote()
    {
        Assert.True(RewritingEngine.IsAssemblyRewritten(typeof(WatchableStore).Assembly));
        Assert.True(RewritingEngine.IsAssemblyRewritten(typeof(LockLaws).Assembly));
    }

    [Fact]
    public void Concurrent_puts_are_delivered_once_in_order() =>
        Search.Holds(nameof(Programs.PutAgainstNotify), Programs.PutAgainstNotify(),
        output);

    [Fact]
    public void A_watcher_that_catches_up_during_a_put_misses_nothing() =>
        Search.Holds(nameof(Programs.MoveAgainstNotify), Programs.MoveAgainstNotify(),
        output);

    [Fact]
    public void A_watcher_created_during_a_put_misses_nothing() =>
        Search.Holds(nameof(Programs.CreateAgainstPut), Programs.CreateAgainstPut(),
        output);

    [Fact]
    public void A_watcher_delivers_nothing_after_its_cancellation() =>
        Search.Holds(nameof(Programs.CancelAgainstSend), Programs.CancelAgainstSend(),
        output);

    [Fact]
    public void A_compaction_during_a_sync_leaves_all_events_or_an_error() =>
        Search.Holds(nameof(Programs.CompactAgainstSync), Programs.CompactAgainstSync(),
        output);

    [Fact]
    public void A_range_that_is_read_in_steps_shows_one_revision() =>
        Search.Holds(nameof(Programs.CompactAgainstRange), Programs.CompactAgainstRange(), output);

    [Fact]
    public void Progress_is_notified_after_all_events_that_it_covers() =>
        Search.Holds(nameof(Programs.ProgressAgainstPut), Programs.ProgressAgainstPut(),
        output);

    [Fact]
    public void Registering_a_watcher_outside_the_lock_is_caught() => Search.Finds(
        "RegisterOutsideLock",
        "created at",
        Programs.CreateAgainstPut(),
        output);

    [Fact]
    public void A_reader_with_a_lost_wake_up_is_caught() => Search.Finds(
        "CheckThenWait",
        "deadlock",
        Programs.PutAgainstNotify(),
        output);

    [Fact]
    public void Dropping_a_blocked_batch_is_caught() => Search.Finds(
        "DropWhenBlocked",
        "deadlock",
        Programs.PutAgainstNotify(),
        output);

    [Fact]
    public void A_compaction_that_silently_overtakes_a_watcher_is_caught() => Search.Finds(
        "PassLaggingWatcher",
        "not 2 to 5",
        Programs.CompactAgainstSync(),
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
