using Grpc.Core;
using Vigil.Core;
using Vigil.Raft;
using Vigil.Replica;
using Vigil.Sim.Engine;
using Vigil.Sim.Engine.Network;
using Vigil.Sim.Harness;
using Xunit;

namespace Vigil.Tests.Impl.Node;

/// <summary>
/// One real node in a simulated world whose other members are played by the test, for cases that need exact timing.
/// </summary>
internal sealed class NodeStage
{
    private const int StepsMax = 100_000;

    private readonly Scheduler _scheduler = new(new ChoiceStream(new RandomWalk(7)));
    private readonly MemberHost _host;
    private readonly SimProcess _test;
    private readonly SimNetwork _network;
    private readonly Dictionary<StagedPeer, SimProcess> _peerProcesses = [];

    /// <param name="voters">The number of initial members, including the node.</param>
    /// <param name="secret">The members' shared peer secret; null for none.</param>
    /// <param name="snapshotAfterEntries">As <see cref="NodeOptions.SnapshotAfterEntries"/>.</param>
    /// <param name="joins">Whether the node joins an existing cluster with an empty log.</param>
    public NodeStage(int voters, PeerSecret? secret = null, long? snapshotAfterEntries = null, bool joins = false)
    {
        var network = new SimNetwork(_scheduler, new LinkOptions());
        var founders = Enumerable.Range(0, voters)
            .Select(
                i => new Founder(ServerNames.OfMember(i), [MemberConnector.UrlOf(ServerNames.OfMember(i))])).ToArray();
        var founding = new Founding("staged", founders);
        var plan = ClusterPlan.Of(
            new WorldOptions { Members = voters }, default,
            (_, failure) => Failure ??= failure,
            (law, text) => Failure ??= new InvalidOperationException($"{law}: {text}")) with
        {
            Secret = secret,
            OnForged = (what, _) => Reports.Add(what),
        };
        plan = plan with { Node = plan.Node with { SnapshotAfterEntries = snapshotAfterEntries } };
        var identity = new ServerIdentity(founding.ClusterId, founding.IdOf(founders[0]))
        {
            Name = founders[0].Name,
            PeerUrls = founders[0].PeerUrls,
            ClientUrls = [],
        };
        var listed = founders.Select(
            founder => new Api.Member { ID = founding.IdOf(founder), PeerURLs = { founder.PeerUrls } });
        _host = joins
            ? new MemberHost(_scheduler, network, plan, identity, founding: null, [.. listed], new MachineProfile(0, 0))
            : new MemberHost(_scheduler, network, plan, identity, founding, hosts: [], new MachineProfile(0, 0));
        Peers = [.. founders.Skip(1).Select(founder => new StagedPeer(founding.IdOf(founder), identity.MemberId))];
        for (var i = 0; i < Peers.Count; i++)
        {
            var process = _scheduler.NewProcess(founders[i + 1].Name);
            _peerProcesses.Add(Peers[i], process);
            var server = new SimServer(process) { OnFailure = plan.OnFailure };
            Api.Peers.Peer.BindService(server, Peers[i]);
            Peers[i].OnAnswer = Say;
            network.Listen(server);
        }

        _network = network;
        _test = _scheduler.NewProcess("test");
        _test.OnFailure = plan.OnFailure;
    }

    public ClusterNode Node => _host.Node ?? throw new InvalidOperationException("The server has not started.");

    public WatchableStore Store => _host.Store ?? throw new InvalidOperationException("The server has not started.");

    public IReadOnlyList<StagedPeer> Peers { get; }

    /// <summary>The failure that ended the node; null while it runs.</summary>
    public Exception? Failure { get; private set; }

    /// <summary>How often the member has stopped because its disk failed.</summary>
    public int DiskDeaths => _host.DiskDeaths;

    /// <summary>The node's reports about refused messages.</summary>
    public List<string> Reports { get; } = [];

    /// <summary>The process whose clock and delays the test uses.</summary>
    public SimProcess Test => _test;

    /// <summary>Runs a test until it completes or fails.</summary>
    /// <param name="test">The test's steps and assertions.</param>
    /// <param name="mayFail">Whether a failed node is expected; the test checks <see cref="Failure"/> itself.</param>
    public void Run(Func<Task> test, bool mayFail = false)
    {
        _host.Start();
        var end = _test.Spawn("test", async () =>
        {
            await UntilAsync(() => _host.Node is not null);
            await test();
        });
        var hasEnded = _scheduler.Run(end, StepsMax);
        Assert.Null(mayFail ? null : Failure);
        Assert.True(hasEnded, "It waits for something that does not come.");
    }

    /// <summary>Connects to the node's own services as a client that is not a member.</summary>
    public CallInvoker Connect() => _network.Connect(_test, _host.Name);

    /// <summary>The disk of the node's machine.</summary>
    public DiskImage Disk => _host.Disk;

    /// <summary>Kills the node's process and starts another one on the same disk.</summary>
    public async Task RestartAsync()
    {
        _host.Kill(isSilent: false);
        _host.Start();
        await UntilAsync(() => _host.Node is not null);
    }

    /// <summary>Kills another member's process, so that the node can't connect to that member.</summary>
    public void Kill(StagedPeer peer)
    {
        var process = _peerProcesses[peer];
        process.Kill();
        _network.Killed(process, isSilent: false);
    }

    /// <summary>Stops the node gracefully.</summary>
    /// <returns>Completes at the end of its loop.</returns>
    public Task StopAsync() => _host.StopAsync();

    /// <summary>Delivers a message from another member to the node.</summary>
    public void Say(Message message) => Node.Receive(new PeerMessage(message, Stream: null));

    public Task SleepAsync(int milliseconds) => Task.Delay(TimeSpan.FromMilliseconds(milliseconds), _test.Clock);

    public async Task UntilAsync(Func<bool> holds)
    {
        while (!holds())
        {
            await SleepAsync(50);
        }
    }
}
