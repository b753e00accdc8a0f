using Microsoft.Extensions.Time.Testing;
using Vigil.Replica;
using Xunit;

namespace Vigil.Tests.Impl.Node;

/// <summary>The small classes that each own a part of a node's state.</summary>
public sealed class NodeComponentTests
{
    private readonly FakeTimeProvider _time = new();

    [Fact]
    public void A_mailbox_refuses_messages_above_its_limit_or_after_it_was_closed()
    {
        var mailbox = new Mailbox<int>();
        Assert.Equal(EnqueueResult.Taken, mailbox.Add(1, limit: 2));
        Assert.Equal(EnqueueResult.Taken, mailbox.Add(2, limit: 2));
        Assert.Equal(EnqueueResult.Full, mailbox.Add(3, limit: 2));
        Assert.Equal(EnqueueResult.Taken, mailbox.Add(4, limit: 3));
        mailbox.Close();
        Assert.Equal(EnqueueResult.Closed, mailbox.Add(5));
        Assert.Equal([1, 2, 4], mailbox.Take());
        Assert.Empty(mailbox.Take());
        Assert.True(mailbox.WaitAsync().IsCompleted, "Who reads a closed mailbox waits for nothing.");
    }

    [Fact]
    public void A_wake_up_without_a_waiter_completes_exactly_the_next_wait()
    {
        var mailbox = new Mailbox<int>();
        mailbox.Wake();
        Assert.True(mailbox.WaitAsync().IsCompleted);
        Assert.False(mailbox.WaitAsync().IsCompleted);
    }

    [Fact]
    public void Waits_time_out_at_their_own_deadlines_in_any_order()
    {
        var waiters = new Waiters(_time);
        var (slow, quick, answered) = (new Waiter<int>(), new Waiter<int>(), new Waiter<int>());
        waiters.Enter(slow, TimeSpan.FromSeconds(7));
        waiters.Enter(quick, TimeSpan.FromSeconds(2));
        waiters.Enter(answered, TimeSpan.FromSeconds(2));
        answered.TrySetResult(1);
        waiters.Leave(answered);
        Assert.Equal(2, waiters.Count);
        _time.Advance(TimeSpan.FromSeconds(2));
        waiters.Expire(Late);
        Assert.True(quick.Task.IsFaulted);
        Assert.False(slow.Task.IsCompleted);
        _time.Advance(TimeSpan.FromSeconds(5));
        waiters.Expire(Late);
        Assert.True(slow.Task.IsFaulted);
        Assert.Equal(0, waiters.Count);
        Assert.True(answered.Task.IsCompletedSuccessfully);
    }

    [Fact]
    public async Task A_canceled_waiter_is_removed()
    {
        var waiters = new Waiters(_time);
        using var leaving = new CancellationTokenSource();
        var wait = waiters.WaitAsync(new Waiter<int>(), TimeSpan.FromHours(1), _ => { }, leaving.Token).AsTask();
        Assert.Equal(1, waiters.Count);
        leaving.Cancel();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => wait);
        Assert.Equal(0, waiters.Count);
    }

    [Fact]
    public async Task A_request_that_can_not_be_sent_leaves_no_waiter()
    {
        var waiters = new Waiters(_time);
        await Assert.ThrowsAsync<TimeoutException>(() => waiters.WaitAsync(
            new Waiter<int>(), TimeSpan.FromHours(1), _ => throw Late(0), CancellationToken.None).AsTask());
        Assert.Equal(0, waiters.Count);
    }

    [Fact]
    public void A_loop_counts_as_stalled_after_its_time_out()
    {
        var watch = new LoopWatchdog(_time, TimeSpan.FromSeconds(1));
        _time.Advance(TimeSpan.FromSeconds(1));
        Assert.False(watch.IsStalled);
        _time.Advance(TimeSpan.FromSeconds(1));
        Assert.True(watch.IsStalled);
        watch.Turned();
        Assert.False(watch.IsStalled);
    }

    [Fact]
    public void The_leaderless_token_is_canceled_without_a_leader_or_a_running_loop()
    {
        var leaderless = new NoLeaderSignal();
        var first = leaderless.Token;
        leaderless.SetStalled(isStalled: true);
        Assert.True(first.IsCancellationRequested);
        leaderless.SetLeader(isKnown: false);
        leaderless.SetStalled(isStalled: false);
        Assert.True(leaderless.Token.IsCancellationRequested, "The loop turns again, and knows no leader.");
        leaderless.SetLeader(isKnown: true);
        Assert.False(leaderless.Token.IsCancellationRequested);
    }

    private static TimeoutException Late(long begin) => new($"late since {begin}");
}
