using Grpc.Core;
using Vigil.Api;
using Vigil.Sim.Engine;
using Vigil.Sim.Engine.Network;
using Vigil.Sim.Harness;
using Xunit;

namespace Vigil.Tests.Impl.Node;

/// <summary>Real members in a simulated world without faults, which a test drives.</summary>
internal sealed class ClusterStage
{
    private const int StepsMax = 3_000_000;

    private readonly Scheduler _scheduler = new(new ChoiceStream(new RandomWalk(7)));
    private readonly SimNetwork _network;
    private readonly SimProcess _test;

    /// <param name="world">The members and their options.</param>
    /// <param name="change">Changes the options further; null for nothing.</param>
    public ClusterStage(WorldOptions world, Func<ClusterPlan, ClusterPlan>? change = null)
    {
        var plan = ClusterPlan.Of(
            world,
            default,
            (_, failure) => Failures.Add(failure),
            (law, text) => Failures.Add(new InvalidOperationException($"{law}: {text}")));
        _network = new SimNetwork(_scheduler, new LinkOptions());
        Cluster = SimCluster.Start(_scheduler, _network, change?.Invoke(plan) ?? plan);
        _test = _scheduler.NewProcess("test");
    }

    public SimCluster Cluster { get; }

    /// <summary>What ended a member or broke a law. A test that expects a failure removes it.</summary>
    public List<Exception> Failures { get; } = [];

    /// <summary>The member that leads.</summary>
    public MemberHost Leader =>
        Cluster.Members.First(static one => one.Node is { } node && node.Status.Leader == node.Id);

    /// <summary>Connects to the leader.</summary>
    public CallInvoker Connect() => _network.Connect(_test, Leader.Name);

    /// <summary>Runs a test once a leader was elected.</summary>
    public void Run(Func<Task> test)
    {
        var end = _test.Spawn("test", async () =>
        {
            await SleepAsync(10);
            await test();
        });
        Assert.True(_scheduler.Run(end, StepsMax), "It waits for something that does not come.");
        Assert.Null(end.Exception);
        Assert.Empty(Failures);
    }

    public Task SleepAsync(int seconds) => Task.Delay(TimeSpan.FromSeconds(seconds), _test.Clock);

    /// <summary>Puts a value of so many bytes.</summary>
    public async Task<long> PutAsync(string key, int bytes)
    {
        using var call = new KV.KVClient(Connect()).PutAsync(
            new PutRequest { Key = Text(key), Value = Text(new string('v', bytes)) });
        return (await call.ResponseAsync).Header.Revision;
    }

    /// <summary>Reads the value of a key that exists.</summary>
    public async Task<string> GetAsync(string key)
    {
        using var call =
            new KV.KVClient(Connect()).RangeAsync(new RangeRequest { Key = Text(key), Serializable = true });
        return (await call.ResponseAsync).Kvs[0].Value.ToStringUtf8();
    }

    /// <summary>Deletes the keys with a prefix, and compacts the history with their tombstones left.</summary>
    public async Task FreeAsync(string prefix)
    {
        var client = new KV.KVClient(Connect());
        using var delete =
            client.DeleteRangeAsync(new DeleteRangeRequest { Key = Text(prefix), RangeEnd = Text($"{prefix}~") });
        using var compact =
            client.CompactAsync(new CompactionRequest { Revision = (await delete.ResponseAsync).Header.Revision });
        await compact.ResponseAsync;
    }

    private static Google.Protobuf.ByteString Text(string text) => Google.Protobuf.ByteString.CopyFromUtf8(text);
}
