using Google.Protobuf;
using Grpc.Core;
using Vigil.Api;
using Vigil.Client;
using Vigil.Embedded;
using Vigil.Replica;
using Vigil.Server.Hosting;
using Vigil.Sim.Engine;
using Vigil.Sim.Harness;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Suites;

/// <summary>Members with disks, and the procedures by which an operator replaces their history.</summary>
internal sealed class ServerHistories : IHistoryHost
{
    private readonly SimWorld _world;
    private readonly WorkloadRandom _random;
    private readonly SimCluster _cluster;
    private readonly ServerFollowers _followers;

    /// <summary>The members that serve the present history.</summary>
    private List<MemberHost> _living;
    private MemberHost? _survivor;

    public ServerHistories(SimWorld world, WorkloadRandom random, int members)
    {
        (_world, _random) = (world, random);
        var options = new WorldOptions
        {
            Members = members,
            HasLongTicks = true,
            SnapshotAfterBytes = random.OneOf("snapshot bytes", [1 << 20, 200]),
            KeepEntries = 2,
            IsSmall = random.Chance("small", 50),
        };
        _cluster = SimCluster.Start(world, options);
        _living = [.. _cluster.Members];
        Process = world.Scheduler.NewProcess("consumers");
        Process.OnFailure = (task, failure) => world.Threw("a consumer", task, failure);
        _followers = new ServerFollowers(Process, Connect(Process, _living), random.Chance("merges", 40));
    }

    public IReadOnlyList<FollowerKind> Kinds { get; } =
        [FollowerKind.ClientWatch, FollowerKind.BareRevision, FollowerKind.StoreWatch];

    public SimProcess Process { get; }

    /// <summary>Whether the other members have a majority without a survivor.</summary>
    public bool CanForce => _living.Count > 2;

    public Task StartAsync(TimeSpan clockLead)
    {
        _living.ForEach(member => member.ClockLag = -clockLead);
        return WaitForLeaderAsync();
    }

    public async Task CallAsync(Func<VigilStore, Task> call)
    {
        await using var client = NewClient(_living);
        await using var store = await VigilStore.ConnectAsync(client);
        await call(store);
    }

    public Task FollowAsync(HistoryConsumer consumer, CancellationToken stop) => _followers.FollowAsync(consumer, stop);

    public bool HasClosed(Exception failure) => false;

    public void Disconnect(bool isDisconnected)
    {
        foreach (var name in _cluster.Names)
        {
            _world.Network.SetBlocked(Process.Name, name, isDisconnected);
        }
    }

    public async Task<Func<long, Task>> BackUpAsync()
    {
        await using var client = NewClient(_living);
        var backup = BackupRestore.Read(await client.SnapshotAsync().ToListAsync());
        return bump => RestoreAsync(backup, bump);
    }

    public Func<Task> Copy()
    {
        var copies = _living.ConvertAll(static member => (Member: member, member.Identity, Disk: member.Disk.Copy()));
        return () => ReplaceAsync([.. copies.Select(static copy => (copy.Member, copy.Identity, copy.Disk.Copy()))]);
    }

    public Task DeleteAsync() => ReplaceAsync(
        [.. _cluster.Members.Select(member => (member, SameCluster(member), new DiskImage(member.Name)))]);

    public async Task RestartAsync()
    {
        KillLiving();
        await _world.Delay(TimeSpan.FromMilliseconds(_random.OneOf("downtime", [10, 3000])));
        _living.ForEach(static member => member.Start());
        await WaitForLeaderAsync();
    }

    /// <summary>Cuts a member off. If it leads, it gets a write that it can't commit.</summary>
    /// <returns>Whether its log has that write.</returns>
    public async Task<bool> IsolateSurvivorAsync(KeyChange uncommitted)
    {
        await _world.Delay(TimeSpan.FromSeconds(1));
        _survivor = _random.OneOf("survivor", _living);
        _living.Remove(_survivor);
        var isLeader = _survivor.Node?.Status.Leader == _survivor.Identity.MemberId;
        BlockSurvivor(_survivor, isBlocked: true);
        if (isLeader)
        {
            var put = new PutRequest
            {
                Key = ByteString.CopyFromUtf8(uncommitted.Key),
                Value = ByteString.CopyFromUtf8(uncommitted.Value),
            };
            try
            {
                await new KV.KVClient(Connect(_world.Test, [_survivor])[0]).PutAsync(put);
                _world.Check(false, "A member without a majority acknowledges a write.");
            }
            catch (RpcException e) when (e.StatusCode == StatusCode.Unavailable)
            {
                // The write stays in its log.
            }
        }

        await WaitForLeaderAsync();
        return isLeader;
    }

    /// <summary>Ends the majority, and starts the survivor with <c>--force-new-cluster</c>.</summary>
    public async Task ForceAsync(bool isKilled)
    {
        var survivor = _survivor ?? throw new InvalidOperationException("No member is isolated.");
        KillLiving();
        await (isKilled ? Task.CompletedTask : survivor.StopAsync());
        _cluster.Kill(survivor);
        BlockSurvivor(survivor, isBlocked: false);
        (survivor.ForcesNewCluster, survivor.MayLackWrites) = (true, true);
        survivor.Start();
        _living = [survivor];
        await WaitForLeaderAsync();
    }

    private async Task RestoreAsync(Backup backup, long bump) => await ReplaceAsync(
        await new BackupRestore(_cluster, _world.Network, _world.Test)
            .CreateDirectoriesAsync(backup, bump, mayHaveLostWrites: true));

    private async Task ReplaceAsync(List<(MemberHost Member, ServerIdentity Identity, DiskImage Disk)> members)
    {
        KillLiving();
        await _world.Delay(TimeSpan.FromSeconds(1));
        foreach (var (member, identity, disk) in members)
        {
            member.Identity = identity;
            member.RollBack(disk);
            member.Start();
        }

        _living = members.ConvertAll(static one => one.Member);
        await WaitForLeaderAsync();
    }

    private void KillLiving()
    {
        _living.ForEach(_cluster.Kill);
        _living.ForEach(member => _world.Log(member.Name, $"{TraceLine.Fault}is killed"));
    }

    /// <summary>The flags give a new cluster the ID of the first one.</summary>
    private ServerIdentity SameCluster(MemberHost member) => member.Identity with { ClusterId = _cluster.ClusterId };

    private void BlockSurvivor(MemberHost survivor, bool isBlocked)
    {
        foreach (var other in _living)
        {
            _world.Network.SetBlocked(other.Name, survivor.Name, isBlocked);
            _world.Network.SetBlocked(survivor.Name, other.Name, isBlocked);
        }
    }

    private async Task WaitForLeaderAsync()
    {
        for (var seconds = 0; !_living.Exists(IsFollowed); seconds++)
        {
            _world.Check(seconds < 60, "The members elect no leader.");
            await _world.Delay(TimeSpan.FromSeconds(1));
        }

        bool IsFollowed(MemberHost leader) =>
            _living.TrueForAll(member => member.Node?.Status.Leader == leader.Identity.MemberId);
    }

    private CallInvoker[] Connect(SimProcess process, List<MemberHost> members) =>
        [.. members.Select(member => _world.Network.Connect(process, member.Name))];

    private VigilClient NewClient(List<MemberHost> members) =>
        new(Connect(_world.Test, members), new VigilClientOptions(), _world.Clock, _world.Test, _world.Test);
}
