using Grpc.Core;
using Vigil.Api;

namespace Vigil.Sim.Harness.Checks.Probes;

/// <summary>
/// Makes operators' calls that change nothing, and compares the responses with etcd's when there are no users.
/// </summary>
/// <remarks>Source: etcd <c>server/auth/store.go</c>, and <c>server/etcdserver/api/v3rpc/maintenance.go</c>.</remarks>
internal sealed class OperatorProbe(CallInvoker server, ExpectedCalls calls)
{
    private const ulong Unknown = 0xBAD;
    private const string Name = "nobody";

    private readonly Api.Auth.AuthClient _auth = new(server);
    private readonly Maintenance.MaintenanceClient _maintenance = new(server);

    /// <summary>Makes all calls.</summary>
    public async Task RunAsync()
    {
        await ProbeUsersAsync();
        await ProbeRolesAsync();
        if (await calls.AnswerAsync(to => _maintenance.StatusAsync(new StatusRequest(), to)) is not { } status)
        {
            return;
        }

        // Only the leader can transfer leadership, and only to a member. A transfer to itself does nothing.
        var leads = status.Leader == status.Header.MemberId;
        await calls.RefuseAsync(
            to => _maintenance.MoveLeaderAsync(new MoveLeaderRequest { TargetID = Unknown }, to),
            leads ? EtcdErrors.BadLeaderTransferee : EtcdErrors.NotLeader);
        if (leads)
        {
            await calls.AnswerAsync(
                to => _maintenance.MoveLeaderAsync(new MoveLeaderRequest { TargetID = status.Leader }, to));
        }
    }

    private async Task ProbeUsersAsync()
    {
        await calls.AnswerAsync(
            to => _auth.AuthStatusAsync(new AuthStatusRequest(), to),
            static answer => answer is { Enabled: false, AuthRevision: 1, Header.Revision: > 0 });
        await calls.AnswerAsync(
            to => _auth.UserListAsync(new AuthUserListRequest(), to),
            static answer => answer is { Users.Count: 0, Header.Revision: > 0 });
        await calls.AnswerAsync(
            to => _auth.AuthDisableAsync(new AuthDisableRequest(), to),
            static answer => answer.Header.Revision > 0);
        await calls.RefuseAsync(
            to => _auth.AuthEnableAsync(new AuthEnableRequest(), to), EtcdErrors.RootUserNotExist);
        await calls.RefuseAsync(
            to => _auth.AuthenticateAsync(new AuthenticateRequest { Name = Name }, to), EtcdErrors.AuthNotEnabled);
        await calls.RefuseAsync(
            to => _auth.UserGetAsync(new AuthUserGetRequest { Name = Name }, to), EtcdErrors.UserNotFound);
        await calls.RefuseAsync(
            to => _auth.UserDeleteAsync(new AuthUserDeleteRequest { Name = Name }, to), EtcdErrors.UserNotFound);
    }

    private async Task ProbeRolesAsync()
    {
        await calls.AnswerAsync(
            to => _auth.RoleListAsync(new AuthRoleListRequest(), to),
            static answer => answer is { Roles.Count: 0, Header.Revision: > 0 });
        await calls.RefuseAsync(
            to => _auth.RoleGetAsync(new AuthRoleGetRequest { Role = Name }, to), EtcdErrors.RoleNotFound);
        await calls.RefuseAsync(
            to => _auth.RoleDeleteAsync(new AuthRoleDeleteRequest { Role = Name }, to), EtcdErrors.RoleNotFound);
    }
}
