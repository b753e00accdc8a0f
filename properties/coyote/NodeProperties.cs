using FsCheck;
using Vigil.Tests.Support;
using Xunit;
using Xunit.Abstractions;

namespace Vigil.Properties.Coyote;

/// <summary>Interleavings at the locks of a node's mailbox and waiters.</summary>
public sealed class NodeProperties(ITestOutputHelper output)
{
    [SeededProperty(MaxTest = Search.Searches)]
    [Trait("Category", "Slow")]
    public static Property Exactly_the_accepted_messages_are_read_when_a_mailbox_closes() =>
        Search.Holds(NodePrograms.CloseAgainstAdd());

    [SeededProperty(MaxTest = Search.Searches)]
    [Trait("Category", "Slow")]
    public static Property A_waiting_reader_is_woken() =>
        Search.Holds(NodePrograms.WaitAgainstAdd());

    [SeededProperty(MaxTest = Search.Searches)]
    [Trait("Category", "Slow")]
    public static Property A_wait_started_during_shutdown_is_ended() =>
        Search.Holds(NodePrograms.CloseAgainstWait());

    [SeededProperty(MaxTest = Search.Searches)]
    [Trait("Category", "Slow")]
    public static Property A_wait_completes_exactly_once() =>
        Search.Holds(NodePrograms.AnswerAgainstExpire());

    [Fact]
    public void A_mailbox_that_checks_outside_its_lock_is_caught() => Search.Finds(
        "CheckThenAdd", "was Taken", NodePrograms.CloseAgainstAdd(), output);
}
