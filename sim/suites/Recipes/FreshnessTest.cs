using Vigil.Client;
using Vigil.Client.Concurrency;
using Vigil.Core;
using Vigil.Seams;
using Vigil.Sim.Engine;
using Vigil.Sim.Harness;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Suites;

/// <summary>
/// Tests that caches, recipes and watches never stay stale in silence: within a time limit, each receives a change or
/// reports a failure. Unlike in <see cref="RecipeTest"/>, the fault is still in effect when this is checked.
/// </summary>
internal sealed class FreshnessTest
{
    /// <summary>The name of the property.</summary>
    public const string Fresh = nameof(Fresh);

    /// <summary>The coverage mark of a consumer that received the change despite the fault.</summary>
    public const string CaughtUp = nameof(CaughtUp);

    /// <summary>The coverage mark of a consumer that received a failure instead.</summary>
    public const string Notified = nameof(Notified);

    /// <summary>More writes than the consumers of an execution cause.</summary>
    private const int ManyWrites = 12;

    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan TimeLimit = TimeSpan.FromSeconds(45);
    private static readonly TimeSpan FailoverLimit = TimeSpan.FromSeconds(10);
    private static readonly SessionOptions Sessions = new() { TimeToLive = TimeSpan.FromSeconds(30) };

    private readonly SimWorld _world;
    private readonly WorkloadRandom _random;
    private readonly bool _hasNamespace;
    private readonly List<FreshnessConsumer> _consumers = [];

    private FreshnessTest(SimWorld world)
    {
        _world = world;
        _random = new WorkloadRandom(world.Scheduler.Choices);
        _hasNamespace = _random.Chance("namespace", 50);

        // The other errors would reach the writer, which doesn't retry.
        var weaknesses = Weakness.All & ~(Weakness.Overload | Weakness.UnknownOutcome);
        weaknesses |= _random.Chance("old etcd", 30) ? Weakness.EarlyProgress : Weakness.None;
        WeakEtcd.Start(world, weaknesses).FailsCallsOf = _ => true;
    }

    /// <summary>Runs one execution with any of the faults.</summary>
    public static Task RunAsync(SimWorld world) => world.Choose("fault", 8) switch
    {
        < 4 => ResetAsync(world),
        4 => QuietResetTest.RunAsync(world),
        < 7 => PartitionAsync(world),
        _ => LagAsync(world),
    };

    /// <summary>The consumers' member, a leader or a follower, stays partitioned from the other two.</summary>
    public static Task PartitionAsync(SimWorld world) => new FreshnessTest(world).RunPartitionAsync();

    /// <summary>The server is replaced by an empty one, or by one that is restored from an older backup.</summary>
    public static Task ResetAsync(SimWorld world) => new FreshnessTest(world).RunResetAsync();

    /// <summary>A watch resumes on a member that is behind it, which must not be mistaken for a reset.</summary>
    public static Task LagAsync(SimWorld world) => new FreshnessTest(world).RunLagAsync();

    private static async Task<long> WriteOtherKeysAsync(VigilClient writer, int count)
    {
        var revision = 0L;
        for (var i = 0; i < count; i++)
        {
            revision = (await writer.PutAsync("other", "", CancellationToken.None)).Header.Revision;
        }

        return revision;
    }

    private async Task RunPartitionAsync()
    {
        var (cluster, member, majority) = await StartClusterAsync();
        var knowsMajority = _random.Chance("knows majority", 60);
        var writer = Connect(majority, new VigilClientOptions());
        var reader = Connect(knowsMajority ? [member, .. majority] : [member], GenerateOptions());

        // A plain watch waits for as long as no member with a leader is reachable.
        await PrepareConsumersAsync(
            reader, writer, knowsMajority ? ConsumerKind.ResyncingWatch : ConsumerKind.ObserverWithoutLeader);
        await StartConsumersAsync();

        var losesLeader = await IsolateAsync(cluster, member);
        await ChangeAsync(writer);
        if (knowsMajority && losesLeader)
        {
            await RequireAsync(
                () => _consumers.TrueForAll(static one => one.Cache is null || one.IsCurrent),
                static () => "a cache has not left a member that has no leader",
                FailoverLimit);
        }

        await CheckConsumersAsync(mustCatchUp: _ => knowsMajority);

        _world.Network.Heal();
        await RequireAsync(
            () => _consumers.TrueForAll(static one => one.Cache is null || one is { IsCurrent: true, Failure: null }),
            static () => "a cache has not recovered after the partition healed");
    }

    private async Task RunResetAsync()
    {
        // Without epochs, a reset that keeps the cluster ID is certain to be detected only while the revision is lower.
        // The same applies to a saved bare revision.
        var keepsClusterId = _random.Chance("keeps cluster ID", 40);
        var overtakes = !keepsClusterId && _random.Chance("overtakes", 50);
        var cluster = SimCluster.Start(_world, new(), static plan => plan with { Store = new(), Limits = new() });
        var server = cluster.InMemory ?? throw Invariant.Unreachable("The default options have no members.");
        var writer = Connect([server.Name], new VigilClientOptions());
        var reader = Connect([server.Name], GenerateOptions());
        await PrepareConsumersAsync(reader, writer, overtakes ? ConsumerKind.Committer : ConsumerKind.SavedWatch);
        var hasBackup = _random.Chance("has backup", 50);
        var store = hasBackup ? new WatchableStore(server.Store.ReadSnapshot().Value) : new WatchableStore();
        await WriteOtherKeysAsync(writer, ManyWrites);
        await StartConsumersAsync();
        var obsoleteWaits = _consumers
            .Select(static one => one.Cache?.WaitForAsync(long.MaxValue, CancellationToken.None))
            .OfType<Task>()
            .ToList();

        var (from, to) = (server.Store.CurrentRevision, store.CurrentRevision);
        _world.Note($"{TraceLine.Fault}the store goes from revision {from} to {to}");
        server.Kill(isSilent: false);
        await _world.Delay((1 + _random.Below("downtime", 3)) * Second);
        server.Identity = server.Identity with { ClusterId = server.Identity.ClusterId + (keepsClusterId ? 0UL : 1UL) };
        server.Restore(store);
        _consumers.ForEach(static consumer => consumer.WasStoreReset = true);
        server.Start();
        await _world.Delay(_random.Chance("changes late", 30) ? 5 * Second : TimeSpan.Zero);
        await ChangeAsync(writer);
        await WriteOtherKeysAsync(writer, overtakes ? 3 * ManyWrites : 0);
        await CheckConsumersAsync(mustCatchUp: static one => one.SurvivesReset);
        await RequireAsync(
            () => obsoleteWaits.TrueForAll(static wait => wait.Exception?.InnerException is InvalidOperationException),
            static () => "WaitForAsync still waits for a revision of the previous store");
    }

    private async Task RunLagAsync()
    {
        var (cluster, member, majority) = await StartClusterAsync();
        await IsolateAsync(cluster, member);
        var writer = Connect([majority[1]], new VigilClientOptions());
        var reader = Connect([majority[0], member], GenerateOptions() with { RoundRobin = false });
        var start = await WriteOtherKeysAsync(writer, count: 2) + _random.Below("starts in the future by", 4);
        var options = ClientWatchOptions.For("other") with
        {
            StartRevision = start,
            RequireLeader = _random.Chance("requires leader", 25),
        };
        var next = start;
        _ = _world.Test.Spawn("watch", async () =>
        {
            await foreach (var response in reader.WatchAsync(options, CancellationToken.None))
            {
                foreach (var change in response.Events)
                {
                    _world.Check(change.Kv.ModRevision == next++, "The watch skipped or repeated a revision.");
                }
            }
        });

        await _world.Delay(Second);
        _world.Reset(_world.Test.Name, majority[0]);
        await _world.Delay((1 + _random.Below("lags for", 8)) * Second);
        var last = await WriteOtherKeysAsync(writer, count: 4);
        _world.Network.Heal();
        await RequireAsync(() => next > last, () => $"the watch has not delivered revision {next}");
    }

    private async Task PrepareConsumersAsync(VigilClient reader, VigilClient writer, ConsumerKind lastKind)
    {
        if (_random.Chance("plain watch", 50))
        {
            // It covers every consumer's range, but they can share it only if it requires a leader.
            var requiresLeader = _random.Chance("requires leader", 70);
            var all = ClientWatchOptions.For(KeySelector.All) with { Resync = true, RequireLeader = requiresLeader };
            _ = _world.Test.Spawn("plain watch", async () =>
            {
                await foreach (var _ in reader.WatchAsync(all, CancellationToken.None))
                {
                }
            });
        }

        // Some bugs of shared watches need several consumers that are watches.
        var firstKind = lastKind >= ConsumerKind.ResyncingWatch && _random.Chance("mostly watches", 25)
            ? ConsumerKind.Watch
            : ConsumerKind.Cache;
        var kind = firstKind;
        foreach (var _ in _world.Repeat("consumer", 1 + _random.Below("consumers", 4)))
        {
            kind = _random.Chance("another kind", 75)
                ? firstKind + _random.Below("kind", lastKind - firstKind + 1)
                : kind;
            var session = await Session.OpenAsync(reader, Sessions, CancellationToken.None);
            var consumer = new FreshnessConsumer(_world, kind, session);
            await consumer.PrepareAsync(writer);
            _consumers.Add(consumer);
        }
    }

    private Task StartConsumersAsync()
    {
        _consumers.ForEach(consumer => _world.Test.Spawn("consumer", consumer.RunAsync));
        return _world.Delay(Second);
    }

    private async Task ChangeAsync(VigilClient writer)
    {
        _consumers.ForEach(static consumer => consumer.HaveChangesBegun = true);
        foreach (var consumer in _consumers)
        {
            await consumer.ChangeAsync(writer);
        }
    }

    private async Task CheckConsumersAsync(Func<FreshnessConsumer, bool> mustCatchUp)
    {
        await RequireAsync(
            () => !_consumers.Exists(IsStale),
            () => string.Join("; ", _consumers.Where(IsStale).Select(Describe)));
        _consumers.ForEach(consumer => _world.Reach(consumer.IsCurrent ? CaughtUp : Notified));

        bool IsStale(FreshnessConsumer one) => !one.IsCurrent && (one.Failure is null || mustCatchUp(one));

        static string Describe(FreshnessConsumer one) =>
            $"{one} is stale and reports {one.Failure?.Message ?? "no failure"}";
    }

    /// <summary>Waits for a condition, and fails the execution at the time limit.</summary>
    private async Task RequireAsync(Func<bool> condition, Func<string> describeFailure, TimeSpan? within = null)
    {
        var limit = within ?? TimeLimit;
        for (var waited = TimeSpan.Zero; waited < limit && !condition(); waited += Second)
        {
            await _world.Delay(Second);
        }

        if (!condition())
        {
            _world.Fail(Fresh, $"after {limit.TotalSeconds} s, {describeFailure()}");
        }
    }

    /// <summary>Starts three members, and selects the leader or a follower.</summary>
    private async Task<(SimCluster Cluster, string Member, string[] Others)> StartClusterAsync()
    {
        var options = new WorldOptions { Members = 3 };
        var cluster = SimCluster.Start(_world, options, static plan => plan with { LeaseIds = new() });
        await WaitForLeaderAsync(cluster.Members);
        var distanceFromLeader = _random.Below("is follower", 2);
        var member = cluster.Names[(cluster.Resolve(member: -1) + distanceFromLeader) % options.Members];
        return (cluster, member, [.. cluster.Names.Where(name => name != member)]);
    }

    /// <summary>Blocks a member's peer traffic in one or both directions, and waits for the others' leader.</summary>
    /// <returns>False if the member can still receive a leader's heartbeats.</returns>
    private async Task<bool> IsolateAsync(SimCluster cluster, string member)
    {
        var others = cluster.Members.Where(other => other.Name != member).ToList();
        var (inbound, outbound) = _random.OneOf("blocked", [(true, true), (true, false), (false, true)]);
        _world.Note($"{member} is partitioned (inbound: {inbound}, outbound: {outbound})");
        foreach (var other in others)
        {
            _world.Network.SetBlocked(other.Name, member, inbound);
            _world.Network.SetBlocked(member, other.Name, outbound);
        }

        await WaitForLeaderAsync(others);
        return inbound;
    }

    private Task WaitForLeaderAsync(IReadOnlyList<MemberHost> members) => RequireAsync(
        () => members.Any(leader => members.All(member => member.Node?.Status.Leader == leader.Identity.MemberId)),
        static () => "the majority has no leader");

    private VigilClientOptions GenerateOptions() => new()
    {
        MergeWatches = _random.Chance("merges", 50),
        RoundRobin = _random.Chance("round robin", 25),
    };

    private VigilClient Connect(IEnumerable<string> servers, VigilClientOptions options)
    {
        var process = _world.Test;
        var connections = servers.Select(server => _world.Network.Connect(process, server));
        var client = new VigilClient([.. connections], options, process.Clock, process, process);
        return _hasNamespace ? client.WithNamespace(RecipeWorker.Namespace) : client;
    }
}
