using Vigil.Raft;
using Xunit;

namespace Vigil.Tests.Impl.Node;

/// <summary>Tests a follower whose leader sends heartbeats, but doesn't respond to a read index request.</summary>
public sealed class ReadRetryTests
{
    private const long Term = 5;

    /// <summary>The election timeout of a <see cref="NodeStage"/>.</summary>
    private const int ElectionTimeoutMilliseconds = 2000;

    private const int HeartbeatMilliseconds = 100;

    private readonly NodeStage _stage = new(voters: 3);

    private StagedPeer Leader => _stage.Peers[0];

    [Fact]
    public void A_request_is_repeated_once_per_election_timeout_until_the_leader_responds() => RunAsFollower(async () =>
    {
        var read = _stage.Node.ConfirmReadAsync(default).AsTask();
        await SendHeartbeatsAsync(ElectionTimeoutMilliseconds / 2);
        Assert.Equal(0, _stage.Node.Stats.ReadsRetried);

        for (var retries = 1; retries <= 2; retries++)
        {
            Leader.Forget();
            await SendHeartbeatsAsync(ElectionTimeoutMilliseconds);
            Assert.Equal(retries, _stage.Node.Stats.ReadsRetried);
        }

        var repeated = await Leader.ReceiveAsync(MessageKind.ReadIndex, _stage.Test);
        Assert.False(read.IsCompleted);
        _stage.Say(Leader.MayRead(repeated, Term, index: 1));
        await read;

        await SendHeartbeatsAsync(2 * ElectionTimeoutMilliseconds);
        Assert.Equal(2, _stage.Node.Stats.ReadsRetried);
    });

    [Fact]
    public void The_request_of_a_canceled_read_is_not_repeated() => RunAsFollower(async () =>
    {
        using var cancellation = new CancellationTokenSource();
        var read = _stage.Node.ConfirmReadAsync(cancellation.Token).AsTask();
        await Leader.ReceiveAsync(MessageKind.ReadIndex, _stage.Test);

        cancellation.Cancel();
        await SendHeartbeatsAsync(2 * ElectionTimeoutMilliseconds);

        Assert.True(read.IsCanceled);
        Assert.Equal(0, _stage.Node.Stats.ReadsRetried);
    });

    private void RunAsFollower(Func<Task> test) => _stage.Run(async () =>
    {
        await SendHeartbeatsAsync(ElectionTimeoutMilliseconds);
        Assert.Equal(Leader.Id, _stage.Node.Status.Leader);
        await test();
    });

    /// <summary>Advances simulated time, and prevents an election.</summary>
    private async Task SendHeartbeatsAsync(int milliseconds)
    {
        for (var elapsed = 0; elapsed < milliseconds; elapsed += HeartbeatMilliseconds)
        {
            _stage.Say(Leader.Append(Term, index: 1, logTerm: 1, commit: 1));
            await _stage.SleepAsync(HeartbeatMilliseconds);
        }
    }
}
