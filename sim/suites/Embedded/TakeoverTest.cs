using Vigil.Api;
using Vigil.Embedded;
using Vigil.Sim.Engine;
using Vigil.Sim.Harness;
using Vigil.Sim.Testing;
using Vigil.Storage;

namespace Vigil.Sim.Suites;

/// <summary>A server runs on the directory of an embedded store, and hands it back. No lease may end early.</summary>
internal static class TakeoverTest
{
    private static readonly TimeSpan TimeToLive = TimeSpan.FromSeconds(6);

    /// <summary>Runs one execution.</summary>
    public static async Task RunAsync(SimWorld world)
    {
        var options = new WorldOptions { Embedding = Embedding.Durable };
        var app = new EmbeddedApp(world.Scheduler, options, (law, message) => world.Fail(law.Name, message));
        var leases = new List<long>();
        await UseAsync(app, async store =>
        {
            // A server writes the time of the long lease only.
            leases.Add((await store.GrantLeaseAsync(TimeToLive)).Id);
            leases.Add((await store.GrantLeaseAsync(TimeSpan.FromHours(1))).Id);
        });

        app.Disk = await ServeAsync(world, app.Disk, leases[0]);
        await UseAsync(app, async store =>
        {
            await world.Delay(TimeToLive / 4);
            if (leases.Except(await store.ListLeasesAsync()).Any())
            {
                world.Fail(Law.LeaseKept.Name, "A lease that a server has just renewed has ended.");
            }
        });
    }

    private static async Task UseAsync(EmbeddedApp app, Func<VigilStore, Task> use)
    {
        var running = Task.CompletedTask;
        await app.StartAsync(store => running = app.Process.Spawn("main", () => use(store)));
        await running;
        await app.StopAsync();
    }

    /// <summary>Renews a lease for longer than its time to live, and returns the server's disk.</summary>
    private static async Task<DiskImage> ServeAsync(SimWorld world, DiskImage disk, long lease)
    {
        var cluster = SimCluster.Start(world, new WorldOptions { Members = 1 });
        var member = cluster.Members[0];
        var owner = await IdentityFile.ReadAsync(new SimDisk(world.Test, disk));
        cluster.Kill(member);
        member.Identity = member.Identity with { ClusterId = owner.ClusterId, MemberId = owner.MemberId };
        member.RollBack(disk);
        member.Start();
        while (member.Node?.Status.Leader != owner.MemberId)
        {
            await world.Delay(TimeToLive / 12);
        }

        using var renewals = new Api.Lease.LeaseClient(world.Network.Connect(world.Test, member.Name)).LeaseKeepAlive();
        for (var left = 4 + world.Choose("renewals", 4); left > 0; left--)
        {
            await world.Delay(TimeToLive / 3);
            await renewals.RequestStream.WriteAsync(new LeaseKeepAliveRequest { ID = lease });
            await renewals.ResponseStream.MoveNext(CancellationToken.None);
        }

        cluster.Kill(member);
        return member.Disk;
    }
}
