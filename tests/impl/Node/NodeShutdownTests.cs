using Google.Protobuf;
using Grpc.Core;
using Vigil.Api;
using Vigil.Core;
using Vigil.Sim.Engine;
using Xunit;

namespace Vigil.Tests.Impl.Node;

/// <summary>A node answers every call that it accepted, even if it stops or its disk hangs.</summary>
public sealed class NodeShutdownTests
{
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(9);

    private static readonly PutOp Put = new("k", "v");

    /// <summary>
    /// Each request is made while the loop waits for the disk, so that it is still in the mailbox when the node
    /// stops.
    /// </summary>
    [Theory]
    [InlineData("propose")]
    [InlineData("read")]
    [InlineData("move leader")]
    [InlineData("hand over")]
    [InlineData("promote")]
    public void Pending_calls_are_answered_when_the_node_stops(string what)
    {
        var stage = new NodeStage(voters: 3);
        stage.Run(async () =>
        {
            var call = await LeadAndAskAsync(stage, what, DiskHang(TimeSpan.FromSeconds(2)));
            await stage.StopAsync();
            await stage.SleepAsync(1_000);
            Assert.True(call.IsCompleted, $"{what} was taken and is not answered.");
            var refusal = await Assert.ThrowsAsync<RpcException>(() => call);
            Assert.Equal(EtcdErrors.Stopped.Message, refusal.Status.Detail);
        });
    }

    /// <summary>The disk never responds: every caller gets an error after the request time-out, and no later.</summary>
    [Theory]
    [InlineData("propose", "etcdserver: request timed out")]
    [InlineData("read", "etcdserver: request timed out")]
    [InlineData("member", "etcdserver: request timed out")]
    [InlineData("alarm", "etcdserver: request timed out")]
    public void A_request_times_out_when_the_disk_hangs(string what, string error)
    {
        var stage = new NodeStage(voters: 3);
        stage.Run(async () =>
        {
            var begin = stage.Test.Clock.GetTimestamp();
            var call = await LeadAndAskAsync(stage, what, DiskHang(Timeout.InfiniteTimeSpan));
            await stage.SleepAsync((int)RequestTimeout.TotalMilliseconds + 1_000);
            Assert.True(call.IsCompleted, $"{what} waits since {stage.Test.Clock.GetElapsedTime(begin)}.");
            var refusal = await Assert.ThrowsAsync<RpcException>(() => call);
            Assert.Equal(error, refusal.Status.Detail);
        });
    }

    /// <summary>
    /// A client that gives up waiting for a lock leaves a key behind that the server deletes. A member whose disk has
    /// failed can't, and must not wait for it before it stops.
    /// </summary>
    [Fact]
    public void An_abandoned_lock_request_does_not_delay_shutdown_after_a_disk_failure()
    {
        var stage = new NodeStage(voters: 1);
        stage.Run(async () =>
        {
            await stage.UntilAsync(() => stage.Node.Status.Leader == stage.Node.Id);
            var locks = new Api.Lock.LockClient(stage.Connect());
            var request = new LockRequest { Name = ByteString.CopyFromUtf8("l") };
            await locks.LockAsync(request);
            using var leaving = new CancellationTokenSource();
            var waiting = locks.LockAsync(request, cancellationToken: leaving.Token).ResponseAsync;
            await stage.SleepAsync(1_000);
            stage.Disk.Faults = new DiskFaults { FailWritePercent = 100 };
            leaving.Cancel();
            await Assert.ThrowsAnyAsync<Exception>(() => waiting);
            await stage.UntilAsync(() => stage.DiskDeaths == 1);
        });
    }

    private static DiskFaults DiskHang(TimeSpan time) => new() { HangPercent = 100, Hang = time };

    private static async Task<Task> LeadAndAskAsync(NodeStage stage, string what, DiskFaults faults)
    {
        stage.Peers.ToList().ForEach(peer => peer.IsObedient = true);
        await stage.UntilAsync(() => stage.Node.Status.Leader == stage.Node.Id);
        await stage.Node.ProposeAsync(new WriteCommand(Put), default);
        var learner = await stage.Node.AddMemberAsync(["http://nobody:2380"], isLearner: true, default);
        stage.Disk.Faults = faults;
        _ = stage.Node.ProposeAsync(new WriteCommand(Put), default).AsTask();
        await stage.SleepAsync(100);
        Assert.Equal(1, stage.Disk.Hanging);
        return what switch
        {
            "propose" => stage.Node.ProposeAsync(new WriteCommand(Put), default).AsTask(),
            "read" => stage.Node.ConfirmReadAsync(default).AsTask(),
            "move leader" => stage.Node.MoveLeaderAsync(stage.Peers[0].Id, default).AsTask(),
            "hand over" => stage.Node.HandOverAsync(default).AsTask(),
            "promote" => stage.Node.PromoteMemberAsync(learner.ID, default).AsTask(),
            "member" => stage.Node.RemoveMemberAsync(learner.ID, default).AsTask(),
            "alarm" => stage.Node.AlarmAsync(
                new AlarmRequest { Action = AlarmRequest.Types.AlarmAction.Activate, Alarm = AlarmType.Corrupt },
                default).AsTask(),
            _ => throw new ArgumentOutOfRangeException(nameof(what)),
        };
    }
}
