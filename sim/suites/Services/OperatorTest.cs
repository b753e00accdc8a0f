using Google.Protobuf;
using Grpc.Core;
using Vigil.Api;
using Vigil.Sim.Harness;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Suites;

/// <summary>
/// Tests what members replicate besides keys. Operators add, change and remove members, alarms, leases, users and roles
/// at once, while a member is away and then gets a snapshot. Each answer must show its change and no other, and the
/// members must agree at the end.
/// </summary>
internal sealed class OperatorTest(SimWorld world, VigilCluster cluster)
{
    /// <summary>The mark that a change was confirmed.</summary>
    public const string Changed = nameof(Changed);

    /// <summary>There are only two of everything, so that changes meet.</summary>
    private const int Names = 2;

    private const string UrlPrefix = "http://nobody-";

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(2);

    /// <summary>Runs one execution.</summary>
    public static async Task RunAsync(SimWorld world)
    {
        var cluster = await VigilCluster.StartAsync(world, adapt: static plan => plan with
        {
            Node = plan.Node with { SnapshotAfterBytes = 300, KeepEntries = 0 },
        });
        var test = new OperatorTest(world, cluster);
        await cluster.RunClientsAsync(
            3, (process, number) => number == 0 ? test.IsolateAsync(process) : test.WorkAsync(process));
        await cluster.CheckAtRestAsync(leases: Names);
    }

    private async Task IsolateAsync(MachineProcess process)
    {
        await process.Delay(TimeSpan.FromSeconds(world.Choose("leaves after", 10)));
        var member = cluster.Names[world.Choose("absent", cluster.Names.Count)];
        cluster.CutOff(member, isCutOff: true);
        await process.Delay(TimeSpan.FromSeconds(world.Choose("absent for", 20)));
        cluster.CutOff(member, isCutOff: false);
    }

    private async Task WorkAsync(MachineProcess process)
    {
        var members = cluster.Connect(process);
        foreach (var _ in world.Repeat("change", 4 + world.Choose("times", 20)))
        {
            // Whole seconds, so that operators often act at the same time.
            await process.Delay(TimeSpan.FromSeconds(world.Choose("rest", 2)));
            using var timeout = new CancellationTokenSource(Timeout, process.Clock);
            var member = members[world.Choose("member", members.Length)];
            var to = new CallOptions(cancellationToken: timeout.Token);
            try
            {
                await (world.Choose("subject", 4) switch
                {
                    0 => ChangeLeaseAsync(member, to),
                    1 => ChangeMemberAsync(new(member), to),
                    2 => ChangeUserAsync(new(member), to),
                    _ => ChangeAlarmAsync(new(member), to),
                });
                world.Reach(Changed);
            }
            catch (RpcException)
            {
                // Refused, or the outcome is unknown. The sweeps' probes check the reasons of refusals.
            }
        }
    }

    private async Task ChangeLeaseAsync(CallInvoker member, CallOptions to)
    {
        var (leases, id) = (new Lease.LeaseClient(member), 1 + world.Choose("lease", Names));
        if (world.Choose("revokes", 4) == 3)
        {
            await leases.LeaseRevokeAsync(new() { ID = id }, to);
            return;
        }

        if ((await leases.LeaseTimeToLiveAsync(new() { ID = id, Keys = true }, to)).TTL < 0)
        {
            await leases.LeaseGrantAsync(new() { ID = id, TTL = 1_000_000 }, to);
        }

        var put = new PutRequest { Key = ByteString.CopyFromUtf8(Name("key")), Lease = id * world.Choose("leased", 2) };
        await new KV.KVClient(member).PutAsync(put, to);
    }

    private async Task ChangeMemberAsync(Cluster.ClusterClient members, CallOptions to)
    {
        var url = $"{UrlPrefix}{world.Choose("url", Names)}:2380";
        var before = (await members.MemberListAsync(new(), to)).Members;
        if (before.FirstOrDefault(static one => one.PeerURLs[0].StartsWith(UrlPrefix, StringComparison.Ordinal))
            is not { } learner)
        {
            var added = await members.MemberAddAsync(new() { IsLearner = true, PeerURLs = { url } }, to);
            Check(added.Members, added.Member.ID, new Member { IsLearner = true });
        }
        else if (world.Choose("removes", 2) == 1)
        {
            Check((await members.MemberRemoveAsync(new() { ID = learner.ID }, to)).Members, learner.ID, expected: null);
        }
        else
        {
            var updated = await members.MemberUpdateAsync(new() { ID = learner.ID, PeerURLs = { url } }, to);
            Check(updated.Members, learner.ID, learner);
        }
    }

    /// <summary>Checks a member in a list, except for what another operator may have done to it meanwhile.</summary>
    private void Check(IList<Member> list, ulong id, Member? expected)
    {
        if (list.FirstOrDefault(one => one.ID == id) is { } listed
            && (listed.IsLearner, listed.Name) != (expected?.IsLearner, expected?.Name))
        {
            world.Fail(
                Law.Reported.Name,
                $"a change returned {listed.ToText()} instead of {expected.ToText()}");
        }

        if (list.SelectMany(static one => one.PeerURLs).CountBy(static url => url).Any(static url => url.Value > 1))
        {
            world.Fail(Law.Reported.Name, $"two members have the same peer URL: {list.ToText()}");
        }
    }

    private async Task ChangeUserAsync(Api.Auth.AuthClient auth, CallOptions to)
    {
        var (user, role) = (Name("user"), Name("role"));
        if (!(await auth.UserListAsync(new(), to)).Users.Contains(user))
        {
            await auth.UserAddAsync(new() { Name = user, Options = new() { NoPassword = true } }, to);
        }

        if (!(await auth.RoleListAsync(new(), to)).Roles.Contains(role))
        {
            await auth.RoleAddAsync(new() { Name = role }, to);
        }

        var permission = new Permission
        {
            Key = ByteString.CopyFromUtf8(Name("key")),
            RangeEnd = ByteString.CopyFromUtf8(world.Choose("range", 2) == 1 ? "l" : ""),
            PermType = (Permission.Types.Type)world.Choose("type", 3),
        };
        await (world.Choose("change", 4) switch
        {
            0 => auth.UserGrantRoleAsync(new() { User = user, Role = role }, to).ResponseAsync,
            1 => auth.RoleGrantPermissionAsync(new() { Name = role, Perm = permission }, to).ResponseAsync,
            2 => auth.UserDeleteAsync(new() { Name = user }, to).ResponseAsync,
            _ => (Task)auth.RoleDeleteAsync(new() { Role = role }, to).ResponseAsync,
        });
    }

    private async Task ChangeAlarmAsync(Maintenance.MaintenanceClient maintenance, CallOptions to)
    {
        var isRaised = (await maintenance.AlarmAsync(new(), to)).Alarms.Count > 0;
        var action = isRaised ? AlarmRequest.Types.AlarmAction.Deactivate : AlarmRequest.Types.AlarmAction.Activate;
        await maintenance.AlarmAsync(new() { Action = action, Alarm = AlarmType.Nospace, MemberID = 1 }, to);
    }

    private string Name(string kind) => $"{kind}{world.Choose(kind, Names)}";
}
