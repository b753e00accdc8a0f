using Grpc.Core;
using Vigil.Api;
using Vigil.Core;
using Vigil.Raft;
using Vigil.Replica;
using Vigil.Server;
using Xunit;

namespace Vigil.Tests.Impl.Node;

/// <summary>A node's behaviour at moments that random sweeps rarely reach.</summary>
public sealed class NodeTests
{
    /// <summary>The most recent read request.</summary>
    private Task? _read;

    /// <summary>A proposal sent to an earlier leader that isn't in the log by then will never be answered.</summary>
    [Fact]
    public void A_lost_proposal_fails_as_soon_as_the_next_leader_is_known()
    {
        var stage = new NodeStage(voters: 3);
        var (first, second) = (stage.Peers[0], stage.Peers[1]);
        stage.Run(async () =>
        {
            stage.Say(first.Append(term: 5, index: 1, logTerm: 1, commit: 1, ReadOnlyMemory<byte>.Empty));
            await stage.UntilAsync(() => stage.Node.Status.Leader == first.Id);
            var proposal = ProposeAsync(stage, "lost");
            await first.ReceiveAsync(MessageKind.Propose, stage.Test);

            stage.Say(second.Append(term: 6, index: 1, logTerm: 1, commit: 1, ReadOnlyMemory<byte>.Empty));
            await stage.SleepAsync(400);
            Assert.False(proposal.IsCompleted, "The leader may still find it in the log.");
            stage.Say(second.Append(term: 6, index: 2, logTerm: 6, commit: 2));
            await stage.SleepAsync(400);
            Assert.True(proposal.IsCompleted, "The leader's first entry is applied, and the proposal was not before.");
            var refusal = await Assert.ThrowsAsync<RpcException>(() => proposal);
            Assert.Equal("etcdserver: leader changed", refusal.Status.Detail);
        });
    }

    [Fact]
    public void A_proposal_stays_pending_while_its_leader_is_active()
    {
        var stage = new NodeStage(voters: 3);
        var leader = stage.Peers[0];
        stage.Run(async () =>
        {
            stage.Say(leader.Append(term: 5, index: 1, logTerm: 1, commit: 1, ReadOnlyMemory<byte>.Empty));
            await stage.UntilAsync(() => stage.Node.Status.Leader == leader.Id);
            var proposal = ProposeAsync(stage, "kept");
            var received = await leader.ReceiveAsync(MessageKind.Propose, stage.Test);
            stage.Say(leader.Append(term: 5, index: 2, logTerm: 5, commit: 2));
            await stage.SleepAsync(400);
            Assert.False(proposal.IsCompleted);
            stage.Say(leader.Append(term: 5, index: 2, logTerm: 5, commit: 3, received.Entries[0].Data.Memory));
            Assert.Equal(StoreError.None, (await proposal).Error);
        });
    }

    /// <summary>
    /// Votes and proposals are sent only once, so the first message after another member's restart must arrive.
    /// </summary>
    [Fact]
    public void No_message_is_lost_after_an_idle_stream_has_ended()
    {
        var stage = new NodeStage(voters: 3);
        var leader = stage.Peers[0];
        stage.Run(async () =>
        {
            stage.Say(leader.Append(term: 5, index: 1, logTerm: 1, commit: 1, ReadOnlyMemory<byte>.Empty));
            await leader.ReceiveAsync(MessageKind.AppendReply, stage.Test);
            leader.BreakOff();
            await stage.SleepAsync(200);
            var proposal = ProposeAsync(stage, "kept");
            var received = await leader.ReceiveAsync(MessageKind.Propose, stage.Test);
            stage.Say(leader.Append(term: 5, index: 2, logTerm: 5, commit: 3, received.Entries[0].Data.Memory));
            Assert.Equal(StoreError.None, (await proposal).Error);
        });
    }

    /// <summary>
    /// Followers don't know how much time leases have left, so they list them in the order of their grants.
    /// </summary>
    [Fact]
    public void A_follower_lists_leases_in_the_order_of_their_grants()
    {
        var stage = new NodeStage(voters: 3);
        var leader = stage.Peers[0];
        stage.Run(async () =>
        {
            long[] ids = [9, 3, 7];
            ReadOnlyMemory<byte>[] grants =
            [
                .. ids.Select((id, at) => new GrantLeaseCommand(id, 100 - at))
                    .Select((grant, at) => new StoreProposal(leader.Id, (ulong)at + 1, 0, grant).Write()),
            ];
            stage.Say(leader.Append(term: 5, index: 1, logTerm: 1, commit: 4, grants));
            await stage.UntilAsync(() => stage.Node.Status.Applied == 4);
            var leases = new Api.Lease.LeaseClient(stage.Connect());
            var listed = await leases.LeaseLeasesAsync(new LeaseLeasesRequest());
            Assert.Equal(ids, listed.Leases.Select(lease => lease.ID));
        });
    }

    /// <summary>
    /// The entry was appended before anybody parsed it. Every member skips it; otherwise all would stop at it, at
    /// every start.
    /// </summary>
    [Theory]
    [InlineData(new byte[] { 0x7A, 0x01, 0x00 }, 0)]
    [InlineData(new byte[] { 0, 1, 2, 3 }, 0)]
    [InlineData(new byte[] { 0xFF, 0xFF }, 0)]
    [InlineData(new byte[] { 9, 9 }, 1)]
    [InlineData(new byte[] { 0, 0, 0, 0, 0, 0, 0, 0, 0 }, 1)]
    [InlineData(new byte[] { 1 }, 77)]
    public void An_invalid_log_entry_is_skipped_now_and_after_a_restart(byte[] data, int kind)
    {
        var stage = new NodeStage(voters: 3);
        var leader = stage.Peers[0];
        stage.Run(async () =>
        {
            var put = new StoreProposal(leader.Id, 1, 0, new WriteCommand(new PutOp("k", "v"))).Write();
            var append = leader.Append(term: 5, index: 1, logTerm: 1, commit: 3, data, put);
            stage.Say(append with { Entries = [append.Entries[0] with { Kind = (EntryKind)kind }, append.Entries[1]] });
            await stage.UntilAsync(() => stage.Node.Status.Applied == 3);
            Assert.Equal(1, stage.Node.Stats.EntriesSkipped);
            Assert.Equal(2, stage.Store.CurrentRevision);

            await stage.RestartAsync();
            stage.Say(leader.Append(term: 5, index: 3, logTerm: 5, commit: 3));
            await stage.UntilAsync(() => stage.Node.Status.Applied == 3);
            Assert.Equal(1, stage.Node.Stats.EntriesSkipped);
            Assert.Equal(2, stage.Store.CurrentRevision);
        });
    }

    /// <summary>A snapshot costs what has changed, so it is also taken after few entries in a large store.</summary>
    [Theory]
    [InlineData("v")]
    [InlineData("a value that is longer than all that comes after it")]
    public void A_snapshot_is_taken_after_the_configured_number_of_entries(string first)
    {
        // The initial membership is a snapshot at the first index.
        const int founding = 1;
        const int entries = 20;
        var stage = new NodeStage(voters: 1, snapshotAfterEntries: entries);
        stage.Run(async () =>
        {
            await stage.UntilAsync(() => stage.Node.Status.Leader == stage.Node.Id);
            await ProposeAsync(stage, string.Concat(Enumerable.Repeat(first, 200)));

            // The member publishes its version, which is an entry too.
            await stage.SleepAsync(2_000);
            while (stage.Node.Status.Applied < founding + entries - 1)
            {
                await ProposeAsync(stage, "v");
            }

            await stage.SleepAsync(2_000);
            Assert.Equal((founding + entries - 1, 0L), (stage.Node.Status.Applied, stage.Node.Stats.SnapshotsSaved));
            await ProposeAsync(stage, "v");
            await stage.UntilAsync(() => stage.Node.Stats.SnapshotsSaved == 1);
            for (var i = 0; i < entries; i++)
            {
                await ProposeAsync(stage, "v");
            }

            await stage.SleepAsync(2_000);
            Assert.Equal(2, stage.Node.Stats.SnapshotsSaved);
        });
    }

    /// <summary>etcd's rule: the learner needs at least nine tenths of the leader's log.</summary>
    [Fact]
    public void A_learner_can_be_promoted_once_it_has_nine_tenths_of_the_log()
    {
        var stage = new NodeStage(voters: 1);
        stage.Run(async () =>
        {
            await stage.UntilAsync(() => stage.Node.Status.Leader == stage.Node.Id);
            var learner = await stage.Node.AddMemberAsync(["http://nobody:2380"], isLearner: true, default);
            while (stage.Node.Status.Committed < 25)
            {
                await ProposeAsync(stage, "filler");
            }

            var peer = new StagedPeer(learner.ID, stage.Node.Id);
            var last = stage.Node.Status.Committed;
            var enough = (9 * last / 10) + (9 * last % 10 == 0 ? 0 : 1);
            stage.Say(peer.Matches(stage.Node.Term, enough - 1));
            await stage.SleepAsync(100);
            var refusal = await Assert.ThrowsAsync<RpcException>(
                () => stage.Node.PromoteMemberAsync(learner.ID, default).AsTask());
            Assert.Equal(EtcdErrors.LearnerNotReady.Message, refusal.Status.Detail);
            Assert.Equal(last, stage.Node.Status.Committed);

            stage.Say(peer.Matches(stage.Node.Term, enough));
            await stage.SleepAsync(100);

            // It must also go on storing entries.
            var promoting = stage.Node.PromoteMemberAsync(learner.ID, default);
            await stage.SleepAsync(100);
            stage.Say(peer.Matches(stage.Node.Term, enough + 1));
            await promoting;
            Assert.Contains(stage.Node.Members, member => member.ID == learner.ID && !member.IsLearner);
        });
    }

    /// <summary>
    /// A leader finds an expired lease while it hands over leadership. The next leader has restarted the lease's time
    /// and may have promised it to a client, so the earlier finding must not revoke it.
    /// </summary>
    [Fact]
    public void An_expiry_found_by_an_earlier_leader_does_not_revoke_the_lease()
    {
        var stage = new NodeStage(voters: 3);
        var peer = stage.Peers[0];
        stage.Run(async () =>
        {
            stage.Peers.ToList().ForEach(peer => peer.IsObedient = true);
            await stage.UntilAsync(() => stage.Node.Status.Leader == stage.Node.Id);
            await stage.Node.ProposeAsync(new GrantLeaseCommand(7, 2), default);
            await stage.SleepAsync(1_000);

            stage.Peers.ToList().ForEach(peer => peer.IsObedient = false);
            var (term, last) = (stage.Node.Term, stage.Node.Status.Committed);
            var move = stage.Node.MoveLeaderAsync(peer.Id, default).AsTask();
            await peer.ReceiveAsync(MessageKind.TimeoutNow, stage.Test);
            await stage.SleepAsync(1_600);
            stage.Say(peer.Append(term + 1, last, term, last, ReadOnlyMemory<byte>.Empty));
            var forwarded = await peer.ReceiveAsync(MessageKind.Propose, stage.Test);
            Assert.Equal(
                new RevokeLeaseCommand(7, 1), StoreProposal.Read(forwarded.Entries[0].Data.Memory).Command);

            stage.Say(peer.Append(term + 1, last + 1, term + 1, last + 2, forwarded.Entries[0].Data.Memory));
            await stage.UntilAsync(() => stage.Node.Status.Applied == last + 2);
            Assert.NotNull(stage.Store.FindLease(7));
            await move;
        });
    }

    /// <summary>
    /// The answer to a read arrives after the process that requested it was killed and its successor has requested
    /// another. In between, a write may have been acknowledged that the answer doesn't cover.
    /// </summary>
    [Fact]
    public void A_read_is_not_confirmed_by_an_answer_from_before_a_restart() => CheckEarlierAnswer(isConfirmed: false);

    [Fact]
    public void A_member_that_has_just_joined_lists_its_configured_peers() => Assert.Equal(3, CountMembersAfterJoin());

    internal static int CountMembersAfterJoin()
    {
        var stage = new NodeStage(voters: 3, joins: true);
        stage.Run(() => stage.SleepAsync(100));
        return ((ICluster)stage.Node).Members.Count;
    }

    internal void CheckEarlierAnswer(bool isConfirmed)
    {
        var stage = new NodeStage(voters: 3);
        var leader = stage.Peers[0];
        stage.Run(async () =>
        {
            var request = await RequestAsync();
            await stage.RestartAsync();
            leader.Forget();
            await RequestAsync();
            stage.Say(leader.MayRead(request, term: 5, index: 1));
            await stage.SleepAsync(400);
            Assert.Equal(isConfirmed, _read?.IsCompletedSuccessfully);
        });

        async Task<Api.Peers.RaftMessage> RequestAsync()
        {
            stage.Say(leader.Append(term: 5, index: 1, logTerm: 1, commit: 1, ReadOnlyMemory<byte>.Empty));
            await stage.UntilAsync(() => stage.Node.Status.Leader == leader.Id);
            _read = stage.Node.ConfirmReadAsync(default).AsTask();
            return await leader.ReceiveAsync(MessageKind.ReadIndex, stage.Test);
        }
    }

    /// <summary>Another member's alarm does not replace this member's own: the operator has to see both.</summary>
    [Fact]
    public void A_member_above_its_quota_raises_its_own_alarm()
    {
        var stage = new NodeStage(voters: 1);
        stage.Run(async () =>
        {
            await stage.UntilAsync(() => stage.Node.Status.Leader == stage.Node.Id);
            await AlarmAsync(stage, AlarmRequest.Types.AlarmAction.Activate, 0xB2);
            stage.Node.RaiseNoSpace();
            await stage.SleepAsync(2_000);
            var alarms = await AlarmAsync(stage, AlarmRequest.Types.AlarmAction.Get, 0);
            Assert.Equal(2, alarms.Count);
        });
    }

    /// <summary>
    /// etcd's exception: a cluster with one started member may grow to two, but not from two to three.
    /// </summary>
    [Fact]
    public void A_single_member_can_add_a_second_but_not_a_third_before_it_starts()
    {
        var stage = new NodeStage(voters: 1);
        stage.Run(async () =>
        {
            await stage.UntilAsync(() => stage.Node.Members.Any(member => member.Name.Length > 0));
            var last = await Assert.ThrowsAsync<RpcException>(
                () => stage.Node.RemoveMemberAsync(stage.Node.Id, default).AsTask());
            Assert.True(EtcdErrors.MemberNotEnoughStarted.Is(last));
            await stage.Node.AddMemberAsync(["http://second:2380"], isLearner: false, default);
            Assert.Equal(2, stage.Node.Members.Count);
            var refusal = await Assert.ThrowsAsync<RpcException>(
                () => stage.Node.AddMemberAsync(["http://third:2380"], isLearner: false, default).AsTask());
            Assert.True(EtcdErrors.MemberNotEnoughStarted.Is(refusal));
        });
    }

    private static async Task<IReadOnlyList<AlarmMember>> AlarmAsync(
        NodeStage stage, AlarmRequest.Types.AlarmAction action, ulong member) =>
        await stage.Node.AlarmAsync(
            new AlarmRequest { Action = action, MemberID = member, Alarm = AlarmType.Nospace }, default);

    private static Task<CommandResult> ProposeAsync(NodeStage stage, string value) =>
        stage.Node.ProposeAsync(new WriteCommand(new PutOp("k", value)), default).AsTask();
}
