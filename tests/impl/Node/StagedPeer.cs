using Grpc.Core;
using Vigil.Api.Peers;
using Vigil.Raft;
using Vigil.Sim.Engine;

namespace Vigil.Tests.Impl.Node;

/// <summary>A member played by a test: it records what the node sends, and sends what the test tells it to.</summary>
internal sealed class StagedPeer(ulong id, ulong node) : Peer.PeerBase
{
    private readonly List<RaftMessage> _heard = [];
    private CancellationTokenSource _streams = new();

    public ulong Id => id;

    /// <summary>Whether it grants votes and acknowledges entries as a healthy follower does.</summary>
    public bool IsObedient { get; set; }

    /// <summary>Called with each answer that it sends.</summary>
    public Action<Message>? OnAnswer { get; set; }

    public override async Task<RaftAck> Send(IAsyncStreamReader<RaftBatch> requestStream, ServerCallContext context)
    {
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(context.CancellationToken, _streams.Token);
        while (await HasNextAsync(requestStream, ending.Token))
        {
            foreach (var message in requestStream.Current.Messages)
            {
                _heard.Add(message);
                if (IsObedient && AnswerTo(message) is { } answer)
                {
                    OnAnswer?.Invoke(answer);
                }
            }
        }

        return new RaftAck();
    }

    /// <summary>Ends its streams, as a restart does.</summary>
    public void BreakOff()
    {
        _streams.Cancel();
        _streams = new CancellationTokenSource();
    }

    /// <summary>Waits for the first message of a kind.</summary>
    public async Task<RaftMessage> ReceiveAsync(MessageKind kind, SimProcess process)
    {
        while (true)
        {
            if (_heard.Find(message => message.Kind == (uint)kind) is { } found)
            {
                return found;
            }

            await Task.Delay(TimeSpan.FromMilliseconds(50), process.Clock);
        }
    }

    /// <summary>An append request from a leader.</summary>
    public Message Append(
        long term, long index, long logTerm, long commit, params IReadOnlyList<ReadOnlyMemory<byte>> data) =>
        new()
        {
            Kind = MessageKind.Append,
            From = id,
            To = node,
            Term = term,
            Index = index,
            LogTerm = logTerm,
            Commit = commit,
            Entries = [.. data.Select((bytes, i) => new Entry(term, index + 1 + i, EntryKind.Normal, bytes))],
        };

    /// <summary>A follower's answer that its log matches up to an index.</summary>
    public Message Matches(long term, long index) =>
        new() { Kind = MessageKind.AppendReply, From = id, To = node, Term = term, Index = index };

    /// <summary>A leader's answer to a read request, with the index at which it may be served.</summary>
    public Message MayRead(RaftMessage request, long term, long index) => new()
    {
        Kind = MessageKind.ReadIndexReply,
        From = id,
        To = node,
        Term = term,
        Context = request.Context,
        Index = index,
    };

    /// <summary>Forgets the messages that it has received.</summary>
    public void Forget() => _heard.Clear();

    private static async Task<bool> HasNextAsync(IAsyncStreamReader<RaftBatch> batches, CancellationToken ending)
    {
        try
        {
            return await batches.MoveNext(ending);
        }
        catch (Exception e) when (e is OperationCanceledException or IOException)
        {
            return false;
        }
    }

    private Message? AnswerTo(RaftMessage message) => (MessageKind)message.Kind switch
    {
        MessageKind.PreVote => Answer(message, MessageKind.PreVoteReply),
        MessageKind.Vote => Answer(message, MessageKind.VoteReply),
        MessageKind.Append => Matches(message.Term, message.Index + message.Entries.Count),
        MessageKind.Heartbeat => Answer(message, MessageKind.HeartbeatReply) with { Context = message.Context },
        _ => null,
    };

    private Message Answer(RaftMessage message, MessageKind kind) =>
        new() { Kind = kind, From = id, To = node, Term = message.Term };
}
