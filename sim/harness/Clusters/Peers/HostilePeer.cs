using Google.Protobuf;
using Grpc.Core;
using Vigil.Api;
using Vigil.Api.Peers;
using Vigil.Raft;
using Vigil.Replica;
using Vigil.Seams;
using Vigil.Sim.Engine;

namespace Vigil.Sim.Harness;

/// <summary>
/// An attacker that is not a member and sends messages to a member's peer port that no correct member sends. It only
/// uses public information: IDs, terms and indexes.
/// </summary>
/// <remarks>
/// If members share no secret, it does not forge messages that only a secret could distinguish from a member's own,
/// such as plausible terms, indexes and entries in a member's name. It always replays recorded messages.
/// </remarks>
internal sealed class HostilePeer(
    SimCluster cluster, SimNetwork network, HistoryRecorder history, SimProcess process)
{
    private const int MaxMessages = 3;

    /// <summary>An ID that no member has: those are hashes or random numbers.</summary>
    private const ulong UnknownId = 0xBAD;

    private const long Far = 1_000_000_000;

    /// <summary>The cumulative number of forgeries up to each kind.</summary>
    private const int Messages = (int)Forgery.FarTerm + 1;
    private const int Numbers = Messages + HostileNumbers.Count;
    private const int Snapshots = Numbers + HostileSnapshots.Count;
    private const int Count = Snapshots + HostileCalls.Count;

    private const string Install = HostileWire.Peer + nameof(Peer.PeerClient.Install);

    private readonly HostileWire _wire = new(cluster, network, process);

    /// <summary>Sends up to <see cref="MaxMessages"/> messages to a member.</summary>
    public async Task StrikeAsync(MemberHost victim, CancellationToken stop)
    {
        cluster.IsUnderAttack = true;
        history.Fault(
            $"a process that is not a member sends forged and recorded messages to {victim.Name}",
            FaultEffect.Strikes,
            victim.Name);
        for (var left = 1 + process.Next("hostile.count", MaxMessages); left > 0; left--)
        {
            if (stop.IsCancellationRequested || victim.Node is not { } node)
            {
                return;
            }

            await SendAsync(victim, KnownOf(node), stop);
        }
    }

    /// <summary>Sends every forgery once; a healthy member must reject all of them.</summary>
    public async Task SendAllAsync(MemberHost victim, CancellationToken stop)
    {
        cluster.IsUnderAttack = true;
        for (var which = 0; which < Count && victim.Node is { } node; which++)
        {
            if (which >= Messages || !IsPossible((Forgery)which))
            {
                await ForgeAsync(victim, which, KnownOf(node), stop);
            }
        }
    }

    private ObservedTraffic KnownOf(ClusterNode node)
    {
        var leader = node.Status.Leader;
        var others = cluster.Members.Select(member => member.Identity.MemberId).Where(id => id != node.Id).ToList();
        return new ObservedTraffic(
            node.ClusterId,
            node.Id,
            others.FirstOrDefault(),
            others.FirstOrDefault(id => id != leader),
            leader,
            node.Term,
            node.Status.Committed);
    }

    private Task SendAsync(MemberHost victim, ObservedTraffic known, CancellationToken stop)
    {
        var tap = network.Tap ?? throw Invariant.Unreachable("The network has no wiretap.");
        var hasSecret = cluster.HasSecret;

        // Without a secret, old entries make a member that has lost its directory look like a new member.
        var mayReplay = hasSecret || !victim.HasLostDirectory;
        return process.Next("hostile.way", hasSecret ? 4 : 3) switch
        {
            2 when mayReplay => new HostileReplay(tap, _wire, process).SendAsync(victim.Name, hasSecret, stop),
            3 => new HostileForgery(tap, _wire, process).SendAsync(victim.Name, known, stop),
            _ => ForgeAsync(victim, process.Next("hostile.forgery", Count), known, stop),
        };
    }

    /// <summary>
    /// Whether a member in a different state could have sent the message. Recipients reject all others.
    /// </summary>
    private static bool IsPossible(Forgery forgery) => forgery is Forgery.UnknownSender or Forgery.AnswerTooFar
        or Forgery.SecondLeader or Forgery.ReadOfTomorrow or Forgery.FarTerm;

    private static RaftMessage Forge(Forgery forgery, ObservedTraffic known) => forgery switch
    {
        Forgery.HighestTerm => known.Of(MessageKind.Heartbeat, known.Other, long.MaxValue),
        Forgery.NegativeTerm => known.Of(MessageKind.Append, known.Other, -1),
        Forgery.NoTerm => known.Of(MessageKind.Heartbeat, known.Other, 0),
        Forgery.HighestCandidate => known.Of(
            MessageKind.Vote, known.Other, long.MaxValue, message => message.Transfer = true),
        Forgery.UnknownSender => known.Of(
            MessageKind.Append,
            UnknownId,
            known.Term + 1,
            message => (message.Index, message.LogTerm, message.Commit) = (known.Committed, known.Term, Far),
            EntryOf(known.Term + 1, known.Committed + 1, EntryKind.Normal, [])),
        Forgery.FromItself => known.Of(
            MessageKind.AppendReply, known.Id, known.Term, message => message.Index = Far),
        Forgery.AnswerTooFar => known.Of(
            MessageKind.AppendReply, known.Other, known.Term, message => message.Index = Far),
        Forgery.SecondLeader => known.Of(
            MessageKind.Heartbeat, known.Follower, known.Term, message => message.Commit = Far),
        Forgery.ProposalThatIsNone => known.Of(
            MessageKind.Propose, known.Other, 0, entry: EntryOf(0, 0, EntryKind.Normal, [0, 1, 2, 3])),
        Forgery.ProposalOfNoMessage => known.Of(
            MessageKind.Propose, known.Other, 0, entry: EntryOf(0, 0, EntryKind.Normal, [0x7A, 0x7F, 0x01])),
        Forgery.ProposalOfNoChange => known.Of(
            MessageKind.Propose, known.Other, 0, entry: EntryOf(0, 0, EntryKind.ConfChange, [9, 9])),
        Forgery.ProposalOfUnknownKind => known.Of(
            MessageKind.Propose, known.Other, 0, entry: EntryOf(0, 0, (EntryKind)77, [1])),
        Forgery.ProposalOfNobody => known.Of(
            MessageKind.Propose,
            known.Other,
            0,
            entry: EntryOf(
                0,
                0,
                EntryKind.ConfChange,
                new ConfChange(ConfChangeKind.AddVoter, 0, new byte[] { 0x2A, 0 }).Write())),
        Forgery.EntryThatIsNone => known.Of(
            MessageKind.Append,
            known.Leader,
            known.Term,
            message => (message.Index, message.LogTerm, message.Commit) = (known.Committed, known.Term, Far),
            EntryOf(known.Term, known.Committed + 1, EntryKind.Normal, [0, 1, 2, 3])),
        Forgery.EntryOfLaterTerm => known.Of(
            MessageKind.Append,
            known.Leader,
            known.Term,
            message => (message.Index, message.LogTerm) = (known.Committed, known.Term),
            EntryOf(known.Term + 7, known.Committed + 1, EntryKind.Normal, [])),
        Forgery.NegativeIndex => known.Of(
            MessageKind.Append, known.Leader, known.Term, message => message.Index = long.MinValue),
        Forgery.ReadOfTomorrow => known.Of(
            MessageKind.HeartbeatReply, known.Other, known.Term, message => message.Context = long.MaxValue),
        Forgery.FarTerm => known.Of(MessageKind.Heartbeat, known.Other, known.Term + Far),
        _ => throw Invariant.Unreachable("Unknown case."),
    };

    private static RaftEntry EntryOf(long term, long index, EntryKind kind, byte[] data) => new()
    {
        Term = term,
        Index = index,
        Kind = (uint)kind,
        Data = UnsafeByteOperations.UnsafeWrap(data),
    };

    private async Task ForgeAsync(MemberHost victim, int which, ObservedTraffic known, CancellationToken stop)
    {
        if (victim.Node is not { } node)
        {
            return;
        }

        var counted = node.Refusals.Count;
        var answer = which < Messages ? await SendAsync(victim, known, Forge((Forgery)which, known), stop)
            : which < Numbers ? await SendAsync(victim, known, HostileNumbers.Of(which - Messages, known), stop)
            : which < Snapshots
                ? await _wire.SendAsync(victim.Name, Install, HostileSnapshots.Of(which - Numbers, known), stop)
                : await CallAsync(victim, known, which - Snapshots, stop);

        // A member that stopped in the meantime has not read the message.
        if (victim.Node != node || node.Stopped.IsCancellationRequested)
        {
            return;
        }

        if (answer.StatusCode == StatusCode.OK && (which >= Messages || !IsPossible((Forgery)which)))
        {
            cluster.ReportAcceptedForgery($"{victim.Name} accepted a message that no member sends: forgery {which}.");
        }
        else if (answer.StatusCode == StatusCode.InvalidArgument && node.Refusals.Count == counted)
        {
            cluster.ReportAcceptedForgery(
                $"{victim.Name} rejected forgery {which} without reporting it: {answer.Detail}.");
        }
    }

    private async Task<Status> CallAsync(MemberHost victim, ObservedTraffic known, int which, CancellationToken stop)
    {
        var (call, request) = HostileCalls.Of(which, known);
        var answer = await _wire.SendAsync(victim.Name, HostileWire.Peer + call, [request], stop);
        if (answer.StatusCode == StatusCode.FailedPrecondition
            && answer.Detail != EtcdErrors.ClusterIDMismatch.Message)
        {
            cluster.ReportAcceptedForgery($"{victim.Name} processed a {call} from another cluster: {answer.Detail}.");
        }

        return answer;
    }

    private Task<Status> SendAsync(
        MemberHost victim, ObservedTraffic known, RaftMessage message, CancellationToken stop)
    {
        var batch = new RaftBatch
        {
            Cluster = known.Cluster,
            Sender = new Api.Member { ID = message.From },
            Messages = { message },
        };
        if (message.From == UnknownId)
        {
            batch.Sender.PeerURLs.Add("nowhere");
            return SendTwiceAsync();
        }

        return SendOnceAsync();

        Task<Status> SendOnceAsync() => _wire.SendAsync(
            victim.Name, HostileWire.Peer + nameof(Peer.PeerClient.Send), [batch.ToByteArray()], stop);

        // The second call can arrive while the member asks the others about the first.
        async Task<Status> SendTwiceAsync() => (await Task.WhenAll([SendOnceAsync(), SendOnceAsync()]))[0];
    }

    private enum Forgery
    {
        HighestTerm,
        NegativeTerm,
        NoTerm,
        HighestCandidate,
        UnknownSender,
        FromItself,
        AnswerTooFar,
        SecondLeader,
        ProposalThatIsNone,
        ProposalOfNoMessage,
        ProposalOfNoChange,
        ProposalOfUnknownKind,
        ProposalOfNobody,
        EntryThatIsNone,
        EntryOfLaterTerm,
        NegativeIndex,
        ReadOfTomorrow,
        FarTerm,
    }
}
