using Google.Protobuf;
using Vigil.Api.Peers;
using Vigil.Core;
using Vigil.Raft;
using Vigil.Server.Node.Machine;
using Vigil.Storage;
using Xunit;

namespace Vigil.Tests.Impl.Node;

/// <summary>Tests messages that a former leader sent before it was replaced.</summary>
public sealed class FormerLeaderTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(100)]
    public void An_obsolete_snapshot_is_acknowledged_and_not_written(int keys)
    {
        var stage = new NodeStage(voters: 3);
        var (leader, formerLeader) = (stage.Peers[0], stage.Peers[1]);
        stage.Run(async () =>
        {
            stage.Say(leader.Append(term: 5, index: 1, logTerm: 1, commit: 3, Put(1), Put(2)));
            await stage.UntilAsync(() => stage.Node.Status.Applied == 3);

            await SendSnapshotAsync(stage, formerLeader.Id, index: 2, keys);

            Assert.DoesNotContain(stage.Disk.Names, static name => FileNames.ReadValues(name) is not null);
        });

        byte[] Put(ulong sequence) =>
            new StoreProposal(leader.Id, sequence, 0, new WriteCommand(new PutOp("k", "v"))).Write();
    }

    private static async Task SendSnapshotAsync(NodeStage stage, ulong sender, long index, int keys)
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
            Size = length,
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
