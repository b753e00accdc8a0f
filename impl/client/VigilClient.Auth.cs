using Grpc.Core;
using Vigil.Api;

namespace Vigil.Client;

/// <content>Users, roles and permissions.</content>
public sealed partial class VigilClient
{
    /// <summary>Enables authentication. Every later request requires a user who has the necessary permission.</summary>
    /// <remarks>The user <c>root</c> must already exist and have the role <c>root</c>.</remarks>
    public Task<AuthEnableResponse> EnableAuthAsync(CancellationToken cancellationToken = default) =>
        SendAsync(
            new AuthEnableRequest(),
            isRead: false,
            static (auth, request, options) => auth.AuthEnableAsync(request, options),
            cancellationToken);

    /// <summary>Disables authentication, which gives every client full access.</summary>
    public Task<AuthDisableResponse> DisableAuthAsync(CancellationToken cancellationToken = default) =>
        SendAsync(
            new AuthDisableRequest(),
            isRead: false,
            static (auth, request, options) => auth.AuthDisableAsync(request, options),
            cancellationToken);

    /// <summary>
    /// Gets whether authentication is enabled, and the authentication revision, which counts the changes to users and
    /// roles.
    /// </summary>
    public Task<AuthStatusResponse> GetAuthStatusAsync(CancellationToken cancellationToken = default) =>
        SendAsync(
            new AuthStatusRequest(),
            isRead: true,
            static (auth, request, options) => auth.AuthStatusAsync(request, options),
            cancellationToken);

    /// <summary>Adds a user.</summary>
    /// <param name="name">The user name. It must not be empty.</param>
    /// <param name="password">
    /// The password, or <see langword="null"/> for a user who authenticates with a client certificate. The common name
    /// of that certificate must equal <paramref name="name"/>.
    /// </param>
    /// <param name="cancellationToken">A token that cancels the call. The change might still be applied.</param>
    public Task<AuthUserAddResponse> AddUserAsync(
        string name, string? password, CancellationToken cancellationToken = default) =>
        SendAsync(
            new AuthUserAddRequest
            {
                Name = StrictUtf8.Checked(name),
                Password = StrictUtf8.Checked(password ?? ""),
                Options = new UserAddOptions { NoPassword = password is null },
            },
            isRead: false,
            static (auth, request, options) => auth.UserAddAsync(request, options),
            cancellationToken);

    /// <summary>Changes a user's password. Tokens that were issued for the old password become invalid.</summary>
    /// <param name="name">The user name.</param>
    /// <param name="password">The new password.</param>
    /// <param name="cancellationToken">A token that cancels the call. The change might still be applied.</param>
    public Task<AuthUserChangePasswordResponse> ChangePasswordAsync(
        string name, string password, CancellationToken cancellationToken = default) =>
        SendAsync(
            new AuthUserChangePasswordRequest
            {
                Name = StrictUtf8.Checked(name),
                Password = StrictUtf8.Checked(password),
            },
            isRead: false,
            static (auth, request, options) => auth.UserChangePasswordAsync(request, options),
            cancellationToken);

    /// <summary>Deletes a user.</summary>
    /// <param name="name">The user name.</param>
    /// <param name="cancellationToken">A token that cancels the call. The change might still be applied.</param>
    public Task<AuthUserDeleteResponse> DeleteUserAsync(string name, CancellationToken cancellationToken = default) =>
        SendAsync(
            new AuthUserDeleteRequest { Name = StrictUtf8.Checked(name) },
            isRead: false,
            static (auth, request, options) => auth.UserDeleteAsync(request, options),
            cancellationToken);

    /// <summary>Gets the roles of a user.</summary>
    /// <param name="name">The user name.</param>
    /// <param name="cancellationToken">A token that cancels the call.</param>
    public Task<AuthUserGetResponse> GetUserAsync(string name, CancellationToken cancellationToken = default) =>
        SendAsync(
            new AuthUserGetRequest { Name = StrictUtf8.Checked(name) },
            isRead: true,
            static (auth, request, options) => auth.UserGetAsync(request, options),
            cancellationToken);

    /// <summary>Lists the names of all users.</summary>
    public Task<AuthUserListResponse> ListUsersAsync(CancellationToken cancellationToken = default) =>
        SendAsync(
            new AuthUserListRequest(),
            isRead: true,
            static (auth, request, options) => auth.UserListAsync(request, options),
            cancellationToken);

    /// <summary>Grants a role to a user.</summary>
    /// <param name="user">The user name.</param>
    /// <param name="role">The role name.</param>
    /// <param name="cancellationToken">A token that cancels the call. The change might still be applied.</param>
    public Task<AuthUserGrantRoleResponse> GrantRoleAsync(
        string user, string role, CancellationToken cancellationToken = default) =>
        SendAsync(
            new AuthUserGrantRoleRequest { User = StrictUtf8.Checked(user), Role = StrictUtf8.Checked(role) },
            isRead: false,
            static (auth, request, options) => auth.UserGrantRoleAsync(request, options),
            cancellationToken);

    /// <summary>Revokes a role from a user.</summary>
    /// <param name="user">The user name.</param>
    /// <param name="role">The role name.</param>
    /// <param name="cancellationToken">A token that cancels the call. The change might still be applied.</param>
    public Task<AuthUserRevokeRoleResponse> RevokeRoleAsync(
        string user, string role, CancellationToken cancellationToken = default) =>
        SendAsync(
            new AuthUserRevokeRoleRequest { Name = StrictUtf8.Checked(user), Role = StrictUtf8.Checked(role) },
            isRead: false,
            static (auth, request, options) => auth.UserRevokeRoleAsync(request, options),
            cancellationToken);

    /// <summary>Adds a role without any permissions.</summary>
    /// <param name="role">The role name. It must not be empty.</param>
    /// <param name="cancellationToken">A token that cancels the call. The change might still be applied.</param>
    public Task<AuthRoleAddResponse> AddRoleAsync(string role, CancellationToken cancellationToken = default) =>
        SendAsync(
            new AuthRoleAddRequest { Name = StrictUtf8.Checked(role) },
            isRead: false,
            static (auth, request, options) => auth.RoleAddAsync(request, options),
            cancellationToken);

    /// <summary>Deletes a role and revokes it from all users.</summary>
    /// <param name="role">The role name.</param>
    /// <param name="cancellationToken">A token that cancels the call. The change might still be applied.</param>
    public Task<AuthRoleDeleteResponse> DeleteRoleAsync(string role, CancellationToken cancellationToken = default) =>
        SendAsync(
            new AuthRoleDeleteRequest { Role = StrictUtf8.Checked(role) },
            isRead: false,
            static (auth, request, options) => auth.RoleDeleteAsync(request, options),
            cancellationToken);

    /// <summary>Gets the permissions of a role.</summary>
    /// <param name="role">The role name.</param>
    /// <param name="cancellationToken">A token that cancels the call.</param>
    public Task<AuthRoleGetResponse> GetRoleAsync(string role, CancellationToken cancellationToken = default) =>
        SendAsync(
            new AuthRoleGetRequest { Role = StrictUtf8.Checked(role) },
            isRead: true,
            static (auth, request, options) => auth.RoleGetAsync(request, options),
            cancellationToken);

    /// <summary>Lists the names of all roles.</summary>
    public Task<AuthRoleListResponse> ListRolesAsync(CancellationToken cancellationToken = default) =>
        SendAsync(
            new AuthRoleListRequest(),
            isRead: true,
            static (auth, request, options) => auth.RoleListAsync(request, options),
            cancellationToken);

    /// <summary>Grants a role permission to read a range of keys, to write it, or both.</summary>
    /// <param name="role">The role name.</param>
    /// <param name="type">
    /// The kind of access to grant. It replaces the role's existing permission for the same range.
    /// </param>
    /// <param name="range">The keys that the permission applies to.</param>
    /// <param name="cancellationToken">A token that cancels the call. The change might still be applied.</param>
    public Task<AuthRoleGrantPermissionResponse> GrantPermissionAsync(
        string role, Permission.Types.Type type, KeySelector range, CancellationToken cancellationToken = default) =>
        SendAsync(
            new AuthRoleGrantPermissionRequest
            {
                Name = StrictUtf8.Checked(role),
                Perm = new Permission { PermType = type, Key = range.Key, RangeEnd = range.RangeEnd },
            },
            isRead: false,
            static (auth, request, options) => auth.RoleGrantPermissionAsync(request, options),
            cancellationToken);

    /// <summary>Revokes a role's permission for a range of keys.</summary>
    /// <param name="role">The role name.</param>
    /// <param name="range">The range of keys. It must exactly match the range that was granted.</param>
    /// <param name="cancellationToken">A token that cancels the call. The change might still be applied.</param>
    public Task<AuthRoleRevokePermissionResponse> RevokePermissionAsync(
        string role, KeySelector range, CancellationToken cancellationToken = default) =>
        SendAsync(
            new AuthRoleRevokePermissionRequest
            {
                Role = StrictUtf8.Checked(role),
                Key = range.Key,
                RangeEnd = range.RangeEnd,
            },
            isRead: false,
            static (auth, request, options) => auth.RoleRevokePermissionAsync(request, options),
            cancellationToken);

    private Task<TResponse> SendAsync<TRequest, TResponse>(
        TRequest request,
        bool isRead,
        Func<Auth.AuthClient, TRequest, CallOptions, AsyncUnaryCall<TResponse>> send,
        CancellationToken cancellationToken) =>
        _requests.SendAsync(
            request, isRead, (endpoint, change, options) => send(endpoint.Auth, change, options), cancellationToken);
}
