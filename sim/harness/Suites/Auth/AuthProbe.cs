using Google.Protobuf;
using Grpc.Core;
using Vigil.Api;

namespace Vigil.Sim.Harness.Suites.Auth;

/// <summary>Makes an operator's mistakes with users and roles; each must be refused with etcd's error.</summary>
internal sealed class AuthProbe(Api.Auth.AuthClient auth, CallOptions to, Action<string> fail)
{
    private const string Root = "root";
    private const string None = "none";

    private static readonly ByteString A = ByteString.CopyFromUtf8("a");
    private static readonly ByteString B = ByteString.CopyFromUtf8("b");

    /// <param name="role">A role that exists, and that root does not have.</param>
    /// <param name="isEnabled">Whether authentication is enabled, so that root can't be removed.</param>
    /// <exception cref="RpcException">A call failed with another error than the expected one.</exception>
    public async Task RunAsync(string role, bool isEnabled)
    {
        await RefusedAsync(EtcdErrors.UserEmpty, auth.UserAddAsync(new() { Password = "p" }, to));
        await RefusedAsync(EtcdErrors.UserAlreadyExist, auth.UserAddAsync(new() { Name = Root, Password = "p" }, to));
        await RefusedAsync(EtcdErrors.UserNotFound, auth.UserDeleteAsync(new() { Name = None }, to));
        await RefusedAsync(EtcdErrors.UserNotFound, auth.UserGrantRoleAsync(new() { User = None, Role = role }, to));
        await RefusedAsync(EtcdErrors.RoleNotFound, auth.UserGrantRoleAsync(new() { User = Root, Role = None }, to));
        await RefusedAsync(EtcdErrors.UserNotFound, auth.UserRevokeRoleAsync(new() { Name = None, Role = role }, to));
        await RefusedAsync(EtcdErrors.RoleNotGranted, auth.UserRevokeRoleAsync(new() { Name = Root, Role = role }, to));
        await RefusedAsync(EtcdErrors.RoleEmpty, auth.RoleAddAsync(new(), to));
        await RefusedAsync(EtcdErrors.RoleAlreadyExist, auth.RoleAddAsync(new() { Name = role }, to));
        await RefusedAsync(EtcdErrors.RoleNotFound, auth.RoleDeleteAsync(new() { Role = None }, to));
        await RefusedAsync(EtcdErrors.PermissionNotGiven, Grant(role, null));
        await RefusedAsync(EtcdErrors.InvalidAuthMgmt, Grant(role, new() { RangeEnd = B }));
        await RefusedAsync(EtcdErrors.InvalidAuthMgmt, Grant(role, new() { Key = B, RangeEnd = A }));
        await RefusedAsync(EtcdErrors.RoleNotFound, Grant(None, new() { Key = A }));
        await RefusedAsync(EtcdErrors.RoleNotFound, auth.RoleRevokePermissionAsync(new() { Role = None, Key = A }, to));
        await RefusedAsync(EtcdErrors.PermissionNotGranted, auth.RoleRevokePermissionAsync(new() { Role = role }, to));
        if (isEnabled)
        {
            await RefusedAsync(EtcdErrors.InvalidAuthMgmt, auth.UserDeleteAsync(new() { Name = Root }, to));
            await RefusedAsync(EtcdErrors.InvalidAuthMgmt, auth.RoleDeleteAsync(new() { Role = Root }, to));
            await RefusedAsync(
                EtcdErrors.InvalidAuthMgmt, auth.UserRevokeRoleAsync(new() { Name = Root, Role = Root }, to));
        }
    }

    private AsyncUnaryCall<AuthRoleGrantPermissionResponse> Grant(string role, Permission? permission) =>
        auth.RoleGrantPermissionAsync(new() { Name = role, Perm = permission }, to);

    private async Task RefusedAsync<T>(EtcdError error, AsyncUnaryCall<T> call)
    {
        try
        {
            await call;
            fail($"the operator got a {typeof(T).Name} instead of \"{error.Message}\"");
        }
        catch (RpcException refusal) when (AuthCaller.Says(refusal, error))
        {
            // The expected error.
        }
    }
}
