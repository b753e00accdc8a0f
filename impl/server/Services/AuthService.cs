using Grpc.Core;
using Vigil.Api;
using Vigil.Api.Peers;
using Vigil.Replica;
using Vigil.Server.Auth;

namespace Vigil.Server;

/// <summary>etcd's <c>Auth</c> service: users, roles, permissions and logins. Thread-safe.</summary>
/// <remarks>Passwords are hashed and compared here, while the caller waits, and not in the node's loop.</remarks>
[BindServiceMethod(typeof(WireBinding), nameof(WireBinding.Bind))]
internal sealed class AuthService(LocalMember member, Passwords passwords, ITokenProvider tokens) : Api.Auth.AuthBase
{
    /// <summary>The memory that the changes in progress add.</summary>
    private long _pendingBytes;

    /// <inheritdoc/>
    public override async Task<AuthEnableResponse> AuthEnable(AuthEnableRequest request, ServerCallContext context)
    {
        await ChangeAsync(new AuthChange { Enable = request }, context);
        return new AuthEnableResponse { Header = member.Header() };
    }

    /// <inheritdoc/>
    public override async Task<AuthDisableResponse> AuthDisable(AuthDisableRequest request, ServerCallContext context)
    {
        await ChangeAsync(new AuthChange { Disable = request }, context);
        return new AuthDisableResponse { Header = member.Header() };
    }

    /// <inheritdoc/>
    /// <remarks>Needs no user, as in etcd 3.7: a client asks this to learn whether it has to log in.</remarks>
    public override async Task<AuthStatusResponse> AuthStatus(AuthStatusRequest request, ServerCallContext context)
    {
        await member.Cluster.ConfirmReadAsync(context.CancellationToken);
        var state = member.Auth.State;
        return new AuthStatusResponse
        {
            Header = member.Header(),
            Enabled = state.IsEnabled,
            AuthRevision = (ulong)state.Revision,
        };
    }

    /// <inheritdoc/>
    public override async Task<AuthenticateResponse> Authenticate(
        AuthenticateRequest request, ServerCallContext context)
    {
        await member.Cluster.ConfirmReadAsync(context.CancellationToken);
        while (true)
        {
            var who = await VerifyAsync(member.Auth.State, request, context.CancellationToken);
            try
            {
                var token = await tokens.AssignAsync(who, context.CancellationToken);
                return new AuthenticateResponse { Header = member.Header(), Token = token };
            }
            catch (RpcException e) when (EtcdErrors.AuthOldRevision.Is(e))
            {
                // The password was changed during the comparison: compare again with the new one.
            }
        }
    }

    /// <inheritdoc/>
    public override async Task<AuthUserAddResponse> UserAdd(AuthUserAddRequest request, ServerCallContext context)
    {
        var change = request.Clone();
        (change.Password, change.HashedPassword) =
            ("", request.Options is { NoPassword: true }
                ? ""
                : await passwords.ToStoreAsync(
                    request.Password, request.HashedPassword, context.CancellationToken));
        await ChangeAsync(new AuthChange { UserAdd = change }, context);
        return new AuthUserAddResponse { Header = member.Header() };
    }

    /// <inheritdoc/>
    public override async Task<AuthUserGetResponse> UserGet(AuthUserGetRequest request, ServerCallContext context)
    {
        var (state, who) = await ReadAsync(context);
        if (request.Name != who?.User)
        {
            ThrowIfRefused(new AuthCheck(state, who, store: null).Admin());
        }

        var response = new AuthUserGetResponse { Header = member.Header() };
        response.Roles.Add(state.Users.TryGetValue(request.Name, out var user)
            ? user.Roles
            : throw EtcdErrors.UserNotFound.ToException());
        return response;
    }

    /// <inheritdoc/>
    public override async Task<AuthUserListResponse> UserList(AuthUserListRequest request, ServerCallContext context)
    {
        var (state, who) = await ReadAsync(context);
        ThrowIfRefused(new AuthCheck(state, who, store: null).Admin());
        var response = new AuthUserListResponse { Header = member.Header() };
        response.Users.Add(state.Users.Keys);
        return response;
    }

    /// <inheritdoc/>
    public override async Task<AuthUserDeleteResponse> UserDelete(
        AuthUserDeleteRequest request, ServerCallContext context)
    {
        await ChangeAsync(new AuthChange { UserDelete = request }, context);
        return new AuthUserDeleteResponse { Header = member.Header() };
    }

    /// <inheritdoc/>
    public override async Task<AuthUserChangePasswordResponse> UserChangePassword(
        AuthUserChangePasswordRequest request, ServerCallContext context)
    {
        var change = new AuthUserChangePasswordRequest
        {
            Name = request.Name,
            HashedPassword = await passwords.ToStoreAsync(
                request.Password, request.HashedPassword, context.CancellationToken),
        };
        await ChangeAsync(new AuthChange { UserChangePassword = change }, context);
        return new AuthUserChangePasswordResponse { Header = member.Header() };
    }

    /// <inheritdoc/>
    public override async Task<AuthUserGrantRoleResponse> UserGrantRole(
        AuthUserGrantRoleRequest request, ServerCallContext context)
    {
        await ChangeAsync(new AuthChange { UserGrantRole = request }, context);
        return new AuthUserGrantRoleResponse { Header = member.Header() };
    }

    /// <inheritdoc/>
    public override async Task<AuthUserRevokeRoleResponse> UserRevokeRole(
        AuthUserRevokeRoleRequest request, ServerCallContext context)
    {
        await ChangeAsync(new AuthChange { UserRevokeRole = request }, context);
        return new AuthUserRevokeRoleResponse { Header = member.Header() };
    }

    /// <inheritdoc/>
    public override async Task<AuthRoleAddResponse> RoleAdd(AuthRoleAddRequest request, ServerCallContext context)
    {
        await ChangeAsync(new AuthChange { RoleAdd = request }, context);
        return new AuthRoleAddResponse { Header = member.Header() };
    }

    /// <inheritdoc/>
    public override async Task<AuthRoleGetResponse> RoleGet(AuthRoleGetRequest request, ServerCallContext context)
    {
        var (state, who) = await ReadAsync(context);
        if (who is null || !state.Users.TryGetValue(who.User, out var user) || !user.Roles.Contains(request.Role))
        {
            ThrowIfRefused(new AuthCheck(state, who, store: null).Admin());
        }

        var role = state.Roles.GetValueOrDefault(request.Role) ?? throw EtcdErrors.RoleNotFound.ToException();
        var response = new AuthRoleGetResponse { Header = member.Header() };
        response.Perm.Add(role.Name == AuthState.Root
            ? [RolePermission.Everything]
            : role.Permissions.Select(permission => permission.ToWire()));
        return response;
    }

    /// <inheritdoc/>
    public override async Task<AuthRoleListResponse> RoleList(AuthRoleListRequest request, ServerCallContext context)
    {
        var (state, who) = await ReadAsync(context);
        ThrowIfRefused(new AuthCheck(state, who, store: null).Admin());
        var response = new AuthRoleListResponse { Header = member.Header() };
        response.Roles.Add(state.Roles.Keys);
        return response;
    }

    /// <inheritdoc/>
    public override async Task<AuthRoleDeleteResponse> RoleDelete(
        AuthRoleDeleteRequest request, ServerCallContext context)
    {
        await ChangeAsync(new AuthChange { RoleDelete = request }, context);
        return new AuthRoleDeleteResponse { Header = member.Header() };
    }

    /// <inheritdoc/>
    public override async Task<AuthRoleGrantPermissionResponse> RoleGrantPermission(
        AuthRoleGrantPermissionRequest request, ServerCallContext context)
    {
        await ChangeAsync(new AuthChange { RoleGrantPermission = request }, context);
        return new AuthRoleGrantPermissionResponse { Header = member.Header() };
    }

    /// <inheritdoc/>
    public override async Task<AuthRoleRevokePermissionResponse> RoleRevokePermission(
        AuthRoleRevokePermissionRequest request, ServerCallContext context)
    {
        await ChangeAsync(new AuthChange { RoleRevokePermission = request }, context);
        return new AuthRoleRevokePermissionResponse { Header = member.Header() };
    }

    /// <summary>Verifies a user's password.</summary>
    /// <exception cref="RpcException">The user or the password is wrong; the error does not say which.</exception>
    private async Task<AuthInfo> VerifyAsync(
        AuthState state, AuthenticateRequest request, CancellationToken cancellationToken)
    {
        if (!state.IsEnabled)
        {
            throw EtcdErrors.AuthNotEnabled.ToException();
        }

        var user = state.Users.GetValueOrDefault(request.Name);
        if (user is { Password: null })
        {
            throw EtcdErrors.NoPasswordUser.ToException();
        }

        return await passwords.VerifyAsync(request.Password, user?.Password, cancellationToken)
            ? new AuthInfo(request.Name, state.Revision)
            : throw EtcdErrors.AuthFailed.ToException();
    }

    private static void ThrowIfRefused(EtcdError? refusal)
    {
        if (refusal is not null)
        {
            throw refusal.ToException();
        }
    }

    /// <summary>The current users and roles, and the caller.</summary>
    private async ValueTask<(AuthState State, AuthInfo? Who)> ReadAsync(ServerCallContext context)
    {
        await member.Cluster.ConfirmReadAsync(context.CancellationToken);
        var who = await member.Authenticator.FindAsync(context);
        return (member.Auth.State, who);
    }

    private async ValueTask ChangeAsync(AuthChange change, ServerCallContext context)
    {
        var who = await member.Authenticator.FindAsync(context);
        if (who is not null)
        {
            (change.User, change.Revision) = (who.User, who.Revision);
        }

        // The limit depends on the member, so it applies only before the change is proposed.
        var (state, maxBytes) = (member.Auth.State, member.Memory.Plan.UserBytes);
        var growth = new AuthCheck(state, who, store: null).Admin() is null ? AuthSize.GrowthOf(state, change) : 0;
        var pendingBytes = Interlocked.Add(ref _pendingBytes, growth);
        try
        {
            if (growth > 0 && state.SizeBytes + pendingBytes > maxBytes)
            {
                throw new RpcException(WireBinding.OutOfMemoryFor(
                    $"the change needs {growth} bytes, and the limit is {maxBytes} bytes for all users, roles and"
                    + " permissions; delete some of them, or give the members more memory"));
            }

            await member.Cluster.ChangeAuthAsync(change, context.CancellationToken);
        }
        finally
        {
            Interlocked.Add(ref _pendingBytes, -growth);
        }
    }
}
