using Google.Protobuf;
using Vigil.Api;
using Vigil.Replica;
using Vigil.Server.Hosting;
using Vigil.Sim.Harness;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Suites;

/// <summary>One member receives no entries. What it doesn't know must not mislead itself or other members.</summary>
internal static class LaggingMemberScenarios
{
    private const long DiskBytes = 100L << 30;

    /// <summary>A follower raises NOSPACE, and is killed before it receives that entry. The alarm must end.</summary>
    public static async Task RaiseAlarmAsync(SimWorld world)
    {
        string? memberWithFullDisk = null;
        var options = world.Choose("snapshots", 2) == 1
            ? new WorldOptions { Members = 3, SnapshotAfterBytes = 1, KeepEntries = 0 }
            : new WorldOptions { Members = 3 };
        var cluster = await ClusterSteps.StartAsync(
            world, options, plan => plan with { ReadDisk = name => (FreeBytesOf(name), DiskBytes) });
        var (leader, follower) = (cluster.Elected, cluster.DrawFollower());
        var bound = cluster.Options.RequestTimeout;

        cluster.Log($"the disk of {follower.Name} is full");
        world.Block(leader.Name, follower.Name);
        memberWithFullDisk = follower.Name;
        await cluster.RequireWithinAsync(bound, HasAlarm, Law.Timely, "a full disk has raised no alarm");

        cluster.Kill(follower);
        foreach (var _ in world.Repeat("delete", cluster.Draw.Below("deletes", 3)))
        {
            // Deletes are allowed during the alarm, and can move the alarm's entry into a snapshot.
            var longKey = ByteString.CopyFromUtf8(new string('k', 600));
            await new KV.KVClient(cluster.To(leader)).DeleteRangeAsync(new() { Key = longKey });
        }

        memberWithFullDisk = null;
        cluster.Start(follower);
        await cluster.SettleAsync();
        await cluster.RequireWithinAsync(bound, () => !HasAlarm(), Law.Timely, "NOSPACE remains with an empty disk");

        long FreeBytesOf(string member) => member == memberWithFullDisk ? 0 : DiskBytes;

        bool HasAlarm() => leader.Machine.Alarms.Count > 0;
    }

    /// <summary>
    /// A member is replaced under its peer URL, and receives only a snapshot that still lists the former ID. The new
    /// member then reaches itself, which it must not report as an attack.
    /// </summary>
    public static async Task ReturnAsync(SimWorld world)
    {
        var cluster = await ClusterSteps.StartAsync(world, new WorldOptions { Members = 3 });
        var (leader, replaced) = (cluster.Elected, cluster.DrawFollower());
        var client = new Cluster.ClusterClient(cluster.To(leader));
        await client.MemberRemoveAsync(new() { ID = replaced.Id });
        replaced.Machine.Retire();
        var added = await client.MemberAddAsync(new() { PeerURLs = { replaced.PeerUrls }, IsLearner = true });

        cluster.Log($"{replaced.Name} returns with a new ID");
        var returned = cluster.Host.Join(added.Member.ID, [.. added.Members], replaced.Name);
        world.Scheduler.OnStep += _ =>
            world.Network.SetBlocked(leader.Name, returned.Name, isBlocked: returned.Node?.Status.Applied > 0);
        returned.Start();
        await world.Delay(4 * cluster.Options.ElectionTimeout);
        cluster.Require(returned.IsRunning, Law.Available, $"{returned.Name} has exited after its return");
    }

    /// <summary>A member is replaced under its peer URL, while a lagging member still lists the former ID.</summary>
    public static async Task JoinAsync(SimWorld world)
    {
        var cluster = await ClusterSteps.StartAsync(world, new WorldOptions { Members = 5 });
        cluster.Isolate(cluster.DrawFollower());
        var replaced = cluster.DrawFollower();
        cluster.Kill(replaced);
        await cluster.SettleAsync();

        var client = new Cluster.ClusterClient(cluster.To(cluster.Elected));
        await client.MemberRemoveAsync(new() { ID = replaced.Id });
        var added = await client.MemberAddAsync(new() { PeerURLs = { replaced.PeerUrls } });

        var initial = string.Join(',', cluster.Members.Select(static member => $"{member.Name}={member.PeerUrls[0]}"));
        var peers = new PeerQuery(replaced.Machine.ConnectorOf(world.Test), world.Clock, FirstStart.JoinTimeLimit);
        try
        {
            var start = new FirstStart(replaced.Name, replaced.PeerUrls, initial, token: "", peers);
            var id = (await start.DecideAsync(isNew: false, CancellationToken.None)).Identity.MemberId;
            cluster.Require(id == added.Member.ID, Law.Reported, $"member {added.Member.ID:x} starts as {id:x}");
        }
        catch (StartException rejection)
        {
            cluster.Fail(Law.Available, $"a member that was just added can't join: {rejection.Message}");
        }
    }
}
