using Google.Protobuf;
using Grpc.Core;
using Vigil.Api.Peers;
using Vigil.Core;
using Vigil.Raft;
using Vigil.Replica;
using Xunit;

namespace Vigil.Tests.Impl.Node;

/// <summary>Messages at the peer port that no correct member sends are refused, and the member continues.</summary>
public sealed class ForgedTests
{
    private const long Far = 1_000_000_000;

    /// <summary>Each is invalid by itself, whoever receives it.</summary>
    [Theory]
    [InlineData("the highest term", StatusCode.InvalidArgument)]
    [InlineData("a negative term", StatusCode.InvalidArgument)]
    [InlineData("no term", StatusCode.InvalidArgument)]
    [InlineData("a negative index", StatusCode.InvalidArgument)]
    [InlineData("a log term above its term", StatusCode.InvalidArgument)]
    [InlineData("an unknown kind of message", StatusCode.InvalidArgument)]
    [InlineData("a snapshot in a stream of messages", StatusCode.InvalidArgument)]
    [InlineData("a malformed proposal", StatusCode.InvalidArgument)]
    [InlineData("an empty proposal", StatusCode.InvalidArgument)]
    [InlineData("an entry of an unknown kind", StatusCode.InvalidArgument)]
    [InlineData("a malformed entry", StatusCode.InvalidArgument)]
    [InlineData("an entry of a later term", StatusCode.InvalidArgument)]
    [InlineData("a membership change without a member", StatusCode.InvalidArgument)]
    [InlineData("a membership change with contradictory ids", StatusCode.InvalidArgument)]
    [InlineData("from itself", StatusCode.InvalidArgument)]
    [InlineData("without a sender", StatusCode.InvalidArgument)]
    [InlineData("in another's name", StatusCode.InvalidArgument)]
    [InlineData("from an unknown sender", StatusCode.FailedPrecondition)]
    [InlineData("a second leader", StatusCode.FailedPrecondition)]
    [InlineData("an acknowledgement beyond the log", StatusCode.FailedPrecondition)]
    [InlineData("an unsolicited heartbeat answer", StatusCode.FailedPrecondition)]
    [InlineData("a term that is too far ahead", StatusCode.FailedPrecondition)]
    public void A_leader_refuses_invalid_messages_and_keeps_serving(string what, StatusCode code)
    {
        var stage = new NodeStage(voters: 3);
        stage.Run(async () =>
        {
            await LeadAsync(stage);
            var (term, applied) = (stage.Node.Term, stage.Node.Status.Applied);
            var refusal = await Assert.ThrowsAsync<RpcException>(() => SendAsync(stage, BatchOf(what, stage)));
            Assert.Equal(code, refusal.StatusCode);
            Assert.Equal(1, stage.Node.Stats.MessagesRefused);
            Assert.Equal(applied, stage.Node.Status.Applied);

            // A term that is too far ahead is followed part of the way, and another election settles it.
            var isLured = what == "a term that is too far ahead";
            var expected = isLured ? term + PeerAdmission.TermsAtOnce : term;
            await stage.UntilAsync(() => stage.Node.Term == expected);
            await stage.UntilAsync(() => stage.Node.Status.Leader == stage.Node.Id);
            await stage.Node.ProposeAsync(new WriteCommand(new PutOp("k", "after")), default);
        });
    }

    /// <summary>A follower that knows its leader accepts a leader's messages from nobody else.</summary>
    [Theory]
    [InlineData(nameof(MessageKind.Heartbeat))]
    [InlineData(nameof(MessageKind.Append))]
    [InlineData(nameof(MessageKind.TimeoutNow))]
    [InlineData(nameof(MessageKind.ReadIndexReply))]
    public void A_follower_accepts_leader_messages_from_its_leader_only(string kind)
    {
        var stage = new NodeStage(voters: 3);
        var (leader, other) = (stage.Peers[0], stage.Peers[1]);
        stage.Run(async () =>
        {
            await FollowAsync(stage, leader);
            var refusal = await Assert.ThrowsAsync<RpcException>(
                () => SendAsync(
                    stage, other.Id, Wire(Enum.Parse<MessageKind>(kind), stage.Node.Id, other.Id, term: 5)));
            Assert.Equal(StatusCode.FailedPrecondition, refusal.StatusCode);
            Assert.Equal(leader.Id, stage.Node.Status.Leader);
        });
    }

    /// <summary>Otherwise one forged message could exhaust the range of terms.</summary>
    [Fact]
    public void A_term_far_ahead_is_adopted_in_limited_steps()
    {
        var stage = new NodeStage(voters: 3);
        var leader = stage.Peers[0];
        stage.Run(async () =>
        {
            await FollowAsync(stage, leader);
            var ahead = 5 + (3 * PeerAdmission.TermsAtOnce);
            for (var step = 1; step < 3; step++)
            {
                stage.Say(leader.Append(ahead, index: 2, logTerm: 5, commit: 2));
                await stage.UntilAsync(() => stage.Node.Term == 5 + (step * PeerAdmission.TermsAtOnce));
            }

            stage.Say(leader.Append(ahead, index: 2, logTerm: 5, commit: 2));
            await stage.UntilAsync(() => stage.Node.Term == ahead && stage.Node.Status.Leader == leader.Id);
        });
    }

    /// <summary>Without a leader, only a rejected pre-vote tells the term of a member that is far ahead.</summary>
    [Fact]
    public void A_term_far_ahead_is_followed_from_a_rejected_pre_vote_but_not_from_a_granted_one()
    {
        var stage = new NodeStage(voters: 2);
        var other = stage.Peers[0];
        stage.Run(async () =>
        {
            await FollowAsync(stage, other);
            var reply = new Message
            {
                Kind = MessageKind.PreVoteReply,
                From = other.Id,
                To = stage.Node.Id,
                Term = 5 + (3 * PeerAdmission.TermsAtOnce),
            };
            stage.Say(reply);
            await stage.SleepAsync(10);
            Assert.Equal(5, stage.Node.Term);

            stage.Say(reply with { Reject = true });
            await stage.SleepAsync(10);
            Assert.Equal(5 + PeerAdmission.TermsAtOnce, stage.Node.Term);
        });
    }

    /// <summary>
    /// A snapshot is verified completely before it replaces anything, and memory is allocated only for bytes
    /// received.
    /// </summary>
    [Theory]
    [InlineData("five bytes", StatusCode.InvalidArgument)]
    [InlineData("damaged", StatusCode.InvalidArgument)]
    [InlineData("of a later term", StatusCode.InvalidArgument)]
    [InlineData("of index 0", StatusCode.InvalidArgument)]
    [InlineData("without voters", StatusCode.InvalidArgument)]
    [InlineData("without a message", StatusCode.InvalidArgument)]
    [InlineData("with another message", StatusCode.InvalidArgument)]
    [InlineData("negative size", StatusCode.InvalidArgument)]
    [InlineData("above the maximum size", StatusCode.InvalidArgument)]
    [InlineData("announced but not sent", StatusCode.Aborted)]
    [InlineData("longer than announced", StatusCode.InvalidArgument)]
    [InlineData("from an unknown sender", StatusCode.FailedPrecondition)]
    public void An_invalid_snapshot_is_refused_and_the_member_can_restart(string what, StatusCode code)
    {
        var stage = new NodeStage(voters: 3);
        var leader = stage.Peers[0];
        stage.Run(async () =>
        {
            await FollowAsync(stage, leader);
            var before = GC.GetAllocatedBytesForCurrentThread();
            var refusal = await Assert.ThrowsAsync<RpcException>(() => InstallAsync(stage, what));
            Assert.Equal(code, refusal.StatusCode);
            Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 64 << 20);
            Assert.Equal(0, stage.Node.Stats.SnapshotsInstalled);
            await stage.RestartAsync();
            await stage.UntilAsync(() => stage.Node.Status.Applied >= 1);
        });
    }

    [Fact]
    public void A_valid_snapshot_is_installed()
    {
        var stage = new NodeStage(voters: 3);
        stage.Run(async () =>
        {
            await FollowAsync(stage, stage.Peers[0]);
            await InstallAsync(stage, "whole");
            await stage.UntilAsync(() => stage.Node.Stats.SnapshotsInstalled == 1);
        });
    }

    /// <summary>
    /// A later snapshot with a lower revision belongs to another history, and would undo what clients have seen.
    /// </summary>
    [Fact]
    public void A_snapshot_that_would_lower_the_revision_stops_the_member()
    {
        var stage = new NodeStage(voters: 3);
        var leader = stage.Peers[0];
        stage.Run(async () =>
        {
            await FollowAsync(stage, leader);
            var put = new StoreProposal(leader.Id, 1, 0, new WriteCommand(new PutOp("k", "v"))).Write();
            stage.Say(leader.Append(term: 5, index: 2, logTerm: 5, commit: 3, put));
            await stage.UntilAsync(() => stage.Store.CurrentRevision == 2);
            await InstallAsync(stage, "whole");
            for (var beats = 0; beats < 1_000 && stage.Failure is null; beats++)
            {
                await stage.SleepAsync(100);
                stage.Say(leader.Append(term: 5, index: 3, logTerm: 5, commit: 3));
            }

            Assert.Contains("conflicts with the WAL of the leader", stage.Failure?.Message, StringComparison.Ordinal);
            Assert.Equal(2, stage.Store.CurrentRevision);
            Assert.Equal(0, stage.Node.Stats.SnapshotsInstalled);
        }, mayFail: true);
    }

    /// <summary>
    /// Every command that can be parsed can be applied, whatever its contents: the log may hold any of them.
    /// </summary>
    [Fact]
    public void Every_command_parsed_from_corrupted_bytes_can_be_applied()
    {
        var random = new Random(1);
        var store = new WatchableStore();
        var applied = 0;
        StoreCommand[] seeds =
        [
            new WriteCommand(new PutOp("k", "v") { Lease = 7 }),
            new WriteCommand(new DeleteRangeOp(new KeyRange("a", "z")) { PrevKv = true }),
            new WriteCommand(new TxnOp([], [new PutOp("k", "v"), new RangeOp(new KeyRange("a", "z"))], [])),
            new CompactCommand(1),
            new GrantLeaseCommand(7, 10),
            new RevokeLeaseCommand(7, 1),
        ];
        for (var i = 0; i < 200_000; i++)
        {
            var bytes = new StoreProposal(1, 2, 0, seeds[random.Next(seeds.Length)]).Write();
            for (var flips = random.Next(4); flips > 0; flips--)
            {
                bytes[random.Next(bytes.Length)] = (byte)random.Next(256);
            }

            try
            {
                if (EntryContent.Read(new Entry(1, 1, EntryKind.Normal, bytes)).Command is { } proposal)
                {
                    store.Apply(proposal.Command);
                    applied++;
                }
            }
            catch (InvalidDataException)
            {
                // Such a command is skipped.
            }
        }

        Assert.InRange(applied, 10_000, 200_000);
    }

    private static async Task LeadAsync(NodeStage stage)
    {
        stage.Peers.ToList().ForEach(peer => peer.IsObedient = true);
        await stage.UntilAsync(() => stage.Node.Status.Leader == stage.Node.Id);
        await stage.Node.ProposeAsync(new WriteCommand(new PutOp("k", "before")), default);
        await stage.SleepAsync(100);
    }

    private static async Task FollowAsync(NodeStage stage, StagedPeer leader)
    {
        stage.Say(leader.Append(term: 5, index: 1, logTerm: 1, commit: 2, ReadOnlyMemory<byte>.Empty));
        await stage.UntilAsync(() => stage.Node.Status.Applied == 2);
    }

    private static RaftMessage Wire(MessageKind kind, ulong to, ulong from, long term) =>
        new() { Kind = (uint)kind, To = to, From = from, Term = term };

    private static RaftEntry EntryOf(long term, long index, int kind, params byte[] data) =>
        new() { Term = term, Index = index, Kind = (uint)kind, Data = ByteString.CopyFrom(data) };

    private static RaftBatch BatchOf(string what, NodeStage stage)
    {
        var (id, peer, term) = (stage.Node.Id, stage.Peers[0].Id, stage.Node.Term);
        var last = stage.Node.Status.Committed;
        var append = Wire(MessageKind.Append, id, peer, term);
        var propose = Wire(MessageKind.Propose, id, peer, 0);
        (append.Index, append.LogTerm, append.Commit) = (last, term, Far);
        var message = what switch
        {
            "the highest term" => Wire(MessageKind.Heartbeat, id, peer, long.MaxValue),
            "a negative term" => Wire(MessageKind.Append, id, peer, -1),
            "no term" => Wire(MessageKind.Heartbeat, id, peer, 0),
            "a negative index" => With(append, () => append.Index = long.MinValue),
            "a log term above its term" => With(append, () => append.LogTerm = term + 1),
            "an unknown kind of message" => Wire((MessageKind)99, id, peer, term),
            "a snapshot in a stream of messages" => Wire(MessageKind.InstallSnapshot, id, peer, term),
            "a malformed proposal" => With(propose, () => propose.Entries.Add(EntryOf(0, 0, 0, 0, 1, 2, 3))),
            "an empty proposal" => propose,
            "an entry of an unknown kind" => With(propose, () => propose.Entries.Add(EntryOf(0, 0, 263, 1))),
            "a malformed entry" =>
                With(append, () => append.Entries.Add(EntryOf(term, last + 1, 0, 0x7A, 0x7F, 0x01))),
            "an entry of a later term" => With(append, () => append.Entries.Add(EntryOf(term + 9, last + 1, 0))),
            "a membership change without a member" => With(propose, () => propose.Entries.Add(ChangeOf(0, 0))),
            "a membership change with contradictory ids" => With(propose, () => propose.Entries.Add(ChangeOf(7, 8))),
            "from itself" => With(Wire(MessageKind.AppendReply, id, id, term), message => message.Index = Far),
            "without a sender" => Wire(MessageKind.Heartbeat, id, 0, term),
            "in another's name" => Wire(MessageKind.HeartbeatReply, id, stage.Peers[1].Id, term),
            "from an unknown sender" => Wire(MessageKind.Heartbeat, id, 0xBAD, term + 1),
            "a second leader" => Wire(MessageKind.Heartbeat, id, peer, term),
            "an acknowledgement beyond the log" =>
                With(Wire(MessageKind.AppendReply, id, peer, term), message => message.Index = Far),
            "an unsolicited heartbeat answer" =>
                With(Wire(MessageKind.HeartbeatReply, id, peer, term), message => message.Context = long.MaxValue),
            "a term that is too far ahead" => Wire(MessageKind.Heartbeat, id, peer, 1L << 50),
            _ => throw new ArgumentOutOfRangeException(nameof(what)),
        };
        var sender = what == "in another's name" ? peer : message.From;
        return new RaftBatch
        {
            Cluster = stage.Node.ClusterId,
            Sender = new Api.Member { ID = sender, PeerURLs = { "nowhere" } },
            Messages = { message },
        };
    }

    private static RaftEntry ChangeOf(ulong node, ulong member) => EntryOf(
        0,
        0,
        (int)EntryKind.ConfChange,
        new ConfChange(
            ConfChangeKind.AddVoter,
            node,
            new Proposal { Origin = 1, Member = new Api.Member { ID = member } }.ToByteArray()).Write());

    private static RaftMessage With(RaftMessage message, Action change)
    {
        change();
        return message;
    }

    private static RaftMessage With(RaftMessage message, Action<RaftMessage> change)
    {
        change(message);
        return message;
    }

    private static Task SendAsync(NodeStage stage, ulong sender, RaftMessage message) => SendAsync(
        stage,
        new RaftBatch
        {
            Cluster = stage.Node.ClusterId,
            Sender = new Api.Member { ID = sender },
            Messages = { message },
        });

    /// <remarks>The stream stays open, as a member's does, until the refusal ends it.</remarks>
    private static async Task SendAsync(NodeStage stage, RaftBatch batch)
    {
        using var call = new Peer.PeerClient(stage.Connect()).Send();
        await call.RequestStream.WriteAsync(batch);
        await call.ResponseAsync;
    }

    private static async Task InstallAsync(NodeStage stage, string what)
    {
        var (id, leader) = (stage.Node.Id, stage.Peers[0].Id);
        var begin = new MemberState { Applied = 9 };
        begin.Members.Add(stage.Node.Members);
        byte[] data = [.. new MemberSnapshot(begin, Manifest.Empty).Export().Parts.SelectMany(part => part.ToArray())];
        data = what switch
        {
            "five bytes" or "longer than announced" => [1, 2, 3, 4, 5],
            "damaged" => [.. data[..^9], 0x55, .. data[^8..]],
            _ => data,
        };
        var kind = what == "with another message" ? MessageKind.Heartbeat : MessageKind.InstallSnapshot;
        var from = what == "from an unknown sender" ? 0xBADUL : leader;
        var head = new SnapshotChunk
        {
            Cluster = stage.Node.ClusterId,
            Message = what == "without a message" ? null : Wire(kind, id, from, term: 5),
            Index = what == "of index 0" ? 0 : 9,
            Term = what == "of a later term" ? 6 : 5,
            Size = what switch
            {
                "negative size" => -1,
                "above the maximum size" => (1L << 40) + 1,
                "announced but not sent" => 1_900_000_000,
                "longer than announced" => 4,
                _ => data.Length,
            },
        };
        if (what != "without voters")
        {
            head.Voters.Add(stage.Peers.Select(peer => peer.Id).Append(id).Order());
        }

        using var call = new Peer.PeerClient(stage.Connect()).Install();
        try
        {
            await call.RequestStream.WriteAsync(head);
            await call.RequestStream.WriteAsync(new SnapshotChunk { Data = ByteString.CopyFrom(data) });
            await call.RequestStream.CompleteAsync();
        }
        catch (Exception e) when (e is IOException or InvalidOperationException or RpcException)
        {
            // The call was refused before everything was sent: the response has the reason.
        }

        await call.ResponseAsync;
    }
}
