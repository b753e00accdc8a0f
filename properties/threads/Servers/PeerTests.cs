using Google.Protobuf;
using Grpc.Core;
using Vigil.Api.Peers;
using Vigil.Core;
using Vigil.Properties.Threads.Clients;
using Vigil.Replica;
using Vigil.Seams.Hosting;
using Vigil.Server.Hosting.Observing;
using Vigil.Storage;

namespace Vigil.Properties.Threads.Servers;

/// <summary>Classes of the peer protocol that a healthy cluster does not use from several threads.</summary>
[Trait("Category", "Long")]
public sealed class PeerTests
{
    private static readonly Gen<ulong> Sequences = Gen.Elements(1UL, 2UL);

    [Simulated(Executions = 300)]
    public Task A_new_snapshot_ends_the_previous_snapshot() => Concurrently.Test(CreateIntake)
        .Operation(ReceiveStalledAsync)
        .WithMaxCalls(before: 1, perThread: 1, after: 1)
        .WithoutValues()
        .CheckAsync();

    [Simulated(Executions = 300)]
    public Task Every_rejection_of_a_peer_is_kept() => Concurrently
        .Test(() => new PeerQuery(new RejectingPeer(), TimeProvider.System, TimeSpan.FromMinutes(1)))
        .Operation(Inputs.Keys, AskAsync)
        .Finally(query => query.Refusals)
        .CheckAsync();

    [Simulated(Executions = 300)]
    public Task A_trace_that_was_learned_is_forwarded() => Concurrently.Test(() => new NodeTraces())
        .Operation(Sequences, LearnAndForward)
        .WithoutValues()
        .CheckAsync();

    private static Task AskAsync(PeerQuery query, string url) =>
        query.AskAsync(new Api.Member { PeerURLs = { url } }, default).MustSucceedAsync();

    private static SnapshotIntake CreateIntake()
    {
        var disk = new FileDisk(Path.GetTempPath());
        var files = new ValueFiles(disk, new AtomicFileWriter(disk, new()));
        return new SnapshotIntake(files, StoreScale.Small, readApplied: static () => 0);
    }

    private static async Task ReceiveStalledAsync(SnapshotIntake intake, CancellationToken token)
    {
        var head = new SnapshotChunk { Index = 1, Size = 100 };
        var end = await Record.ExceptionAsync(() => intake.TakeAsync(new MessagePipe<SnapshotChunk>(), head, token));
        Assert.True(end is RpcException or OperationCanceledException, $"{end}");
    }

    private static void LearnAndForward(NodeTraces traces, ulong sequence)
    {
        var traced = new Traced { Origin = 1, Sequence = sequence, Parent = $"00-{sequence:x32}-{sequence:x16}-01" };
        var proposal = new StoreProposal(Origin: 1, sequence, Term: 1, new CompactCommand(1));
        var entry = new RaftEntry { Data = ByteString.CopyFrom(proposal.Write()) };
        var outgoing = new RaftBatch { Messages = { new RaftMessage { Entries = { entry } } } };

        traces.Learn(new RaftBatch { Traced = { traced } });
        traces.AddTo(outgoing);

        Assert.Equal(traced, Assert.Single(outgoing.Traced));
    }

    private sealed class RejectingPeer : Peer.PeerBase, IPeerConnector
    {
        public CallInvoker Connect(Api.Member member)
        {
            var channel = new InProcessChannel();
            Peer.BindService(channel.Binder, this);
            return channel;
        }
    }
}
