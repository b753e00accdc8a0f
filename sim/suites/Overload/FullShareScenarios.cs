using Grpc.Core;
using Vigil.Api;
using Vigil.Sim.Harness;
using Vigil.Sim.Testing;
using static Vigil.Sim.Suites.SmallCluster;

namespace Vigil.Sim.Suites;

/// <summary>Fills the shares of watches, users, tokens and responses. Each must be bounded, and recover.</summary>
internal static class FullShareScenarios
{
    private const string Root = "root";
    private const int LargeBytes = 20_000;

    /// <summary>Longer than a stalled client may hold memory that another client waits for.</summary>
    private static readonly TimeSpan StallBound = TimeSpan.FromSeconds(12);

    /// <summary>Watches fill their share. An observer of an election needs a watch too, so it is rejected.</summary>
    public static async Task FillWatchesAsync(SimWorld world)
    {
        var small = await StartAsync(world, members: 1, isHeapFull: true);
        var (cluster, member) = (small.Cluster, small.Cluster.Elected);
        var watch = new Watch.WatchClient(cluster.To(member)).Watch();
        var keyBytes = 0L;
        for (var size = LargeBytes; size > 0; size /= 10)
        {
            while (await TryWatchAsync(size))
            {
                keyBytes += size;
                cluster.Require(keyBytes <= small.Plan.WatchBytes, Law.MemoryBounded, "the watches exceed their share");
            }
        }

        using var observer = new Election.ElectionClient(cluster.To(member)).Observe(new() { Name = Bytes("e") });
        var first = observer.ResponseStream.MoveNext();
        await cluster.RequireWithinAsync(
            StallBound,
            () => first.Exception?.InnerException is RpcException { StatusCode: StatusCode.ResourceExhausted },
            Law.MemoryBounded,
            "an observer is not rejected, although the share of watches is full");
        watch.Dispose();
        await small.RequireIdleAsync();

        async Task<bool> TryWatchAsync(int bytes)
        {
            await watch.RequestStream.WriteAsync(new() { CreateRequest = new() { Key = Bytes(new('w', bytes)) } });
            await watch.ResponseStream.MoveNext();
            return !watch.ResponseStream.Current.Canceled;
        }
    }

    /// <summary>Permissions fill the share of users, and logins fill the share of tokens.</summary>
    public static async Task FillUsersAsync(SimWorld world)
    {
        var small = await StartAsync(world, members: 1, hasUsers: true);
        var (cluster, member) = (small.Cluster, small.Cluster.Elected);
        var (auth, calls) = (new Api.Auth.AuthClient(cluster.To(member)), cluster.CallsTo(member));
        var name = new string('u', ValueBytes);
        await auth.UserAddAsync(new() { Name = name, Password = Root });
        await auth.UserAddAsync(new() { Name = Root, Password = Root });
        await auth.UserGrantRoleAsync(new() { User = Root, Role = Root });

        var roles = 0;
        while (await calls.EndOfAsync(to => auth.RoleAddAsync(RoleOf(roles), to)) is AuthRoleAddResponse)
        {
            roles++;
            cluster.Require(roles * ValueBytes <= small.Plan.UserBytes, Law.MemoryBounded, $"{roles} roles are kept");
        }

        await auth.RoleDeleteAsync(new() { Role = RoleOf(0).Name });
        await small.RequireServedAsync("a role after a deletion", () => auth.RoleAddAsync(RoleOf(0)).ResponseAsync);

        await auth.AuthEnableAsync(new());
        var oldest = await LogInAsync(name);
        for (var bytes = 0; bytes <= small.Plan.TokenBytes; bytes += name.Length)
        {
            await LogInAsync(name);
        }

        await calls.RefuseAsync(_ => auth.UserGetAsync(new() { Name = name }, oldest), EtcdErrors.InvalidAuthToken);

        // A login can be verified before authentication is disabled, and be applied after that.
        var disabling = auth.AuthDisableAsync(new(), await LogInAsync(Root));
        var login = await calls.EndOfAsync(to => auth.AuthenticateAsync(new() { Name = Root, Password = Root }, to));
        await disabling;
        if (login is not AuthenticateResponse)
        {
            calls.Check("a login", login, EtcdErrors.AuthNotEnabled);
        }

        static AuthRoleAddRequest RoleOf(int number) => new() { Name = $"{number}".PadRight(ValueBytes, 'r') };

        async Task<Metadata> LogInAsync(string user) =>
            [new("token", (await auth.AuthenticateAsync(new() { Name = user, Password = Root })).Token)];
    }

    /// <summary>Stalled backups fill the share of responses. A healthy client still gets its backup.</summary>
    public static async Task StallBackupsAsync(SimWorld world)
    {
        const int Versions = 100;
        var small = await StartAsync(world, members: 1, isHeapFull: true);
        var member = small.Cluster.Elected;
        await small.FillAsync("k", Versions, valueBytes: 100);
        for (var stalled = 0; stalled < 8; stalled++)
        {
            _ = new Maintenance.MaintenanceClient(small.ConnectStalled(member)).Snapshot(new());
        }

        await world.Delay(TimeSpan.FromSeconds(1));
        using var backup = new Maintenance.MaintenanceClient(small.Connect(member)).Snapshot(new());
        await small.RequireServedAsync("a backup behind stalled backups", ReceiveAsync, 2 * StallBound);
        small.Disconnect();
        await small.RequireIdleAsync();

        async Task ReceiveAsync()
        {
            while (await backup.ResponseStream.MoveNext())
            {
            }
        }
    }
}
