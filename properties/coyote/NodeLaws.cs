using Xunit;
using Xunit.Abstractions;

namespace Vigil.Properties.Coyote;

/// <summary>Interleavings at the locks of a node's mailbox and waiters.</summary>
public sealed class NodeLaws(ITestOutputHelper output)
{
    [Fact]
    public void Exactly_the_accepted_messages_are_read_when_a_mailbox_closes() => Search.Holds(
        nameof(NodePrograms.CloseAgainstAdd), NodePrograms.CloseAgainstAdd(), output);

    [Fact]
    public void A_waiting_reader_is_woken() => Search.Holds(
        nameof(NodePrograms.WaitAgainstAdd), NodePrograms.WaitAgainstAdd(), output);

    [Fact]
    public void A_wait_started_during_shutdown_is_ended() => Search.Holds(
        nameof(NodePrograms.CloseAgainstWait), NodePrograms.CloseAgainstWait(), output);

    [Fact]
    public void A_wait_completes_exactly_once() => Search.Holds(
        nameof(NodePrograms.AnswerAgainstExpire), NodePrograms.AnswerAgainstExpire(), output);

    [Fact]
    public void A_mailbox_that_checks_outside_its_lock_is_caught() => Search.Finds(
        "CheckThenAdd", "was Taken", NodePrograms.CloseAgainstAdd(), output);
}
