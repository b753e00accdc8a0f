using Grpc.Core;
using Vigil.Api;
using Call = System.Func<Grpc.Core.CallInvoker, Grpc.Core.CallOptions, System.Threading.Tasks.Task>;

namespace Vigil.Sim.Suites;

/// <summary>
/// Every call that requires an operator, with subjects that don't exist, so that it has no effect if it is permitted.
/// </summary>
internal static class AuthOperatorCalls
{
    private const ulong Nobody = 1;
    private const string None = "none";

    /// <summary>The errors of calls that passed the permission check.</summary>
    private static readonly EtcdError[] Passed =
    [
        EtcdErrors.MemberNotFound, EtcdErrors.MemberBadURLs, EtcdErrors.BadLeaderTransferee, EtcdErrors.UserNotFound,
        EtcdErrors.RoleNotFound, EtcdErrors.RoleEmpty, EtcdErrors.NoInflightDowngrade, EtcdErrors.NotLeader,
    ];

    private static readonly (string Name, Call SendAsync)[] All =
    [
        ("HashKV", (server, to) => Maintain(server).HashKVAsync(new HashKVRequest(), to).ResponseAsync),
        ("Hash", (server, to) => Maintain(server).HashAsync(new HashRequest(), to).ResponseAsync),
        ("Defragment", (server, to) => Maintain(server).DefragmentAsync(new DefragmentRequest(), to).ResponseAsync),
        ("Snapshot", SnapshotAsync),
        ("MoveLeader", (server, to) =>
            Maintain(server).MoveLeaderAsync(new MoveLeaderRequest { TargetID = Nobody }, to).ResponseAsync),
        ("Alarm", (server, to) => Maintain(server).AlarmAsync(
            new AlarmRequest
            {
                Action = AlarmRequest.Types.AlarmAction.Deactivate, Alarm = AlarmType.Nospace, MemberID = Nobody,
            },
            to).ResponseAsync),
        ("Downgrade", (server, to) => Maintain(server).DowngradeAsync(
            new DowngradeRequest { Action = DowngradeRequest.Types.DowngradeAction.Cancel }, to).ResponseAsync),
        ("Compact", (server, to) =>
            new KV.KVClient(server).CompactAsync(new CompactionRequest { Revision = 1 }, to).ResponseAsync),
        ("MemberAdd", (server, to) =>
            Members(server).MemberAddAsync(new MemberAddRequest { PeerURLs = { None } }, to).ResponseAsync),
        ("MemberRemove", (server, to) =>
            Members(server).MemberRemoveAsync(new MemberRemoveRequest { ID = Nobody }, to).ResponseAsync),
        ("MemberUpdate", (server, to) => Members(server).MemberUpdateAsync(
            new MemberUpdateRequest { ID = Nobody, PeerURLs = { "http://none:1" } }, to).ResponseAsync),
        ("MemberPromote", (server, to) =>
            Members(server).MemberPromoteAsync(new MemberPromoteRequest { ID = Nobody }, to).ResponseAsync),
        ("UserList", (server, to) => Users(server).UserListAsync(new AuthUserListRequest(), to).ResponseAsync),
        ("UserGet", (server, to) =>
            Users(server).UserGetAsync(new AuthUserGetRequest { Name = None }, to).ResponseAsync),
        ("UserDelete", (server, to) =>
            Users(server).UserDeleteAsync(new AuthUserDeleteRequest { Name = None }, to).ResponseAsync),
        ("UserChangePassword", (server, to) => Users(server).UserChangePasswordAsync(
            new AuthUserChangePasswordRequest { Name = None, Password = None }, to).ResponseAsync),
        ("UserGrantRole", (server, to) => Users(server).UserGrantRoleAsync(
            new AuthUserGrantRoleRequest { User = None, Role = None }, to).ResponseAsync),
        ("UserRevokeRole", (server, to) => Users(server).UserRevokeRoleAsync(
            new AuthUserRevokeRoleRequest { Name = None, Role = None }, to).ResponseAsync),
        ("RoleList", (server, to) => Users(server).RoleListAsync(new AuthRoleListRequest(), to).ResponseAsync),
        ("RoleGet", (server, to) =>
            Users(server).RoleGetAsync(new AuthRoleGetRequest { Role = None }, to).ResponseAsync),
        ("RoleAdd", (server, to) => Users(server).RoleAddAsync(new AuthRoleAddRequest(), to).ResponseAsync),
        ("RoleDelete", (server, to) =>
            Users(server).RoleDeleteAsync(new AuthRoleDeleteRequest { Role = None }, to).ResponseAsync),
        ("RoleGrantPermission", (server, to) => Users(server).RoleGrantPermissionAsync(
            new AuthRoleGrantPermissionRequest { Name = None, Perm = new Permission { Key = Keys } },
            to).ResponseAsync),
        ("RoleRevokePermission", (server, to) => Users(server).RoleRevokePermissionAsync(
            new AuthRoleRevokePermissionRequest { Role = None, Key = Keys }, to).ResponseAsync),
    ];

    /// <summary>The number of calls.</summary>
    public static int Count => All.Length;

    private static Google.Protobuf.ByteString Keys => Google.Protobuf.ByteString.CopyFromUtf8("a");

    /// <summary>Returns a call.</summary>
    /// <param name="which">The index of the call, from 0.</param>
    public static AuthRequest Of(int which) => new(
        All[which].Name, new AuthNeeds([], []) { IsOfOperators = true }, async (server, options) =>
        {
            try
            {
                await All[which].SendAsync(server, options);
            }
            catch (RpcException e) when (Passed.Any(error => AuthCaller.Says(e, error))
                || e.Status.Detail == Server.MaintenanceService.SnapshotUnconfirmed.Detail)
            {
                // The call passed the permission check, which is all that is tested.
            }
        });

    private static async Task SnapshotAsync(CallInvoker server, CallOptions options)
    {
        using var call = Maintain(server).Snapshot(new SnapshotRequest(), options);
        while (await call.ResponseStream.MoveNext(options.CancellationToken))
        {
        }
    }

    private static Maintenance.MaintenanceClient Maintain(CallInvoker server) => new(server);

    private static Cluster.ClusterClient Members(CallInvoker server) => new(server);

    private static Api.Auth.AuthClient Users(CallInvoker server) => new(server);
}
