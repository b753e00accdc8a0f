using Google.Protobuf;
using Grpc.Core;
using Vigil.Api.Peers;
using Vigil.Core;
using Vigil.Raft;
using Vigil.Replica;
using Vigil.Storage;
using Xunit;

namespace Vigil.Tests.Impl.Node;

/// <summary>Tests messages that a former leader sent before it was replaced.</summary>
public sealed class FormerLeaderTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(100)]
    public void An_obsolete_snapshot_is_acknowledged_and_not_written(int keys) => RunAhead(async (stage, sender) =>
    {
        await SendSnapshotAsync(stage, sender, index: 2, keys);

        Assert.DoesNotContain(stage.Disk.Names, static name => FileNames.ReadValues(name) is not null);
    });

    [Fact]
    public void An_obsolete_snapshot_is_limited_to_its_announced_size() => RunAhead(async (stage, sender) =>
    {
        var rejection = await Assert.ThrowsAsync<RpcException>(
            () => SendSnapshotAsync(stage, sender, index: 2, keys: 100, unannouncedBytes: 1));

        Assert.Equal("vigil: The snapshot is longer than announced.", rejection.Status.Detail);
    });

    /// <summary>Runs a test with a member that has applied index 3, and with the ID of its former leader.</summary>
    private static void RunAhead(Func<NodeStage, ulong, Task> test)
    {
        var stage = new NodeStage(voters: 3);
        var (leader, formerLeader) = (stage.Peers[0], stage.Peers[1]);
        stage.Run(async () =>
        {
            stage.Say(leader.Append(term: 5, index: 1, logTerm: 1, commit: 3, Put(1), Put(2)));
            await stage.UntilAsync(() => stage.Node.Status.Applied == 3);
            await test(stage, formerLeader.Id);
        });

        byte[] Put(ulong sequence) =>
            new StoreProposal(leader.Id, sequence, 0, new WriteCommand(new PutOp("k", "v"))).Write();
    }

    private static async Task SendSnapshotAsync(
        NodeStage stage, ulong sender, long index, int keys, int unannouncedBytes = 0)
    {
        const long Term = 4;
        var store = new WatchableStore();
        for (var key = 0; key < keys; key++)
        {
            store.Put(new PutOp($"key-{key}", new string('v', 100)));
        }

        var state = new MemberState { Applied = index, Members = { stage.Node.Members } };
        var (length, parts) = new MemberSnapshot(state, store.Checkpoint()).Export();
        using var call = new Peer.PeerClient(stage.Connect()).Install();
        await call.RequestStream.WriteAsync(new SnapshotChunk
        {
            Cluster = stage.Node.ClusterId,
            Message = new RaftMessage
            {
                Kind = (uint)MessageKind.InstallSnapshot,
                To = stage.Node.Id,
                From = sender,
                Term = Term,
            },
            Index = index,
            Term = Term,
            Size = length - unannouncedBytes,
            Voters = { stage.Node.Members.Select(static member => member.ID).Order() },
        });
        foreach (var part in parts)
        {
            await call.RequestStream.WriteAsync(new SnapshotChunk { Data = ByteString.CopyFrom(part.Span) });
        }

        await call.RequestStream.CompleteAsync();
        await call.ResponseAsync;
    }
}
