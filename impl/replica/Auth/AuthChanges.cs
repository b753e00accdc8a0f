using Vigil.Api;
using Vigil.Api.Peers;
using Vigil.Seams;

namespace Vigil.Replica;

/// <summary>
/// Applies changes of users, roles and permissions. Pure functions, so that every member gets the same result.
/// </summary>
/// <remarks>Source: etcd <c>server/auth/store.go</c>, including the order of the checks.</remarks>
internal static class AuthChanges
{
    /// <summary>Applies a change.</summary>
    /// <param name="state">Replaced by the next state; unchanged if the change is refused or has no effect.</param>
    /// <param name="change">The change; not a login.</param>
    /// <returns>The reason for a refusal; null if the change was accepted.</returns>
    public static EtcdError? Apply(ref AuthState state, AuthChange change)
    {
        var outcome = change.ChangeCase switch
        {
            AuthChange.ChangeOneofCase.Enable => Enable(state),
            AuthChange.ChangeOneofCase.Disable => state.IsEnabled ? state.Next() with { IsEnabled = false } : state,
            AuthChange.ChangeOneofCase.UserAdd => Add(state, change.UserAdd),
            AuthChange.ChangeOneofCase.UserDelete => Delete(state, change.UserDelete),
            AuthChange.ChangeOneofCase.UserChangePassword => ChangePassword(state, change.UserChangePassword),
            AuthChange.ChangeOneofCase.UserGrantRole => Grant(state, change.UserGrantRole),
            AuthChange.ChangeOneofCase.UserRevokeRole => Revoke(state, change.UserRevokeRole),
            AuthChange.ChangeOneofCase.RoleAdd => Add(state, change.RoleAdd),
            AuthChange.ChangeOneofCase.RoleDelete => Delete(state, change.RoleDelete),
            AuthChange.ChangeOneofCase.RoleGrantPermission => Grant(state, change.RoleGrantPermission),
            AuthChange.ChangeOneofCase.RoleRevokePermission => Revoke(state, change.RoleRevokePermission),
            _ => throw Invariant.Unreachable("The change of users or roles is of an unknown kind."),
        };
        state = outcome.Next is { } next && !ReferenceEquals(next, state)
            ? AuthSize.Measure(state, change, next)
            : state;
        return outcome.Refusal;
    }

    private static Outcome Enable(AuthState state) =>
        state.IsEnabled ? state
        : !state.Users.TryGetValue(AuthState.Root, out var root) ? EtcdErrors.RootUserNotExist
        : !root.Roles.Contains(AuthState.Root) ? EtcdErrors.RootRoleNotExist
        : state with { IsEnabled = true, EnabledSince = state.Revision };

    private static Outcome Add(AuthState state, AuthUserAddRequest request) =>
        request.Name.Length == 0 ? EtcdErrors.UserEmpty
        : state.Users.ContainsKey(request.Name) ? EtcdErrors.UserAlreadyExist
        : state.With(new AuthUser(
            request.Name,
            request.Options is { NoPassword: true } ? null : request.HashedPassword,
            AuthUser.NoRoles,
            state.Revision + 1));

    private static Outcome Delete(AuthState state, AuthUserDeleteRequest request) =>
        state.IsEnabled && request.Name == AuthState.Root ? EtcdErrors.InvalidAuthMgmt
        : !state.Users.ContainsKey(request.Name) ? EtcdErrors.UserNotFound
        : state.Next() with { Users = state.Users.Remove(request.Name) };

    private static Outcome ChangePassword(AuthState state, AuthUserChangePasswordRequest request) =>
        !state.Users.TryGetValue(request.Name, out var user) ? EtcdErrors.UserNotFound
        : state.With(user with
        {
            Password = user.Password is null ? null : request.HashedPassword,
            Since = state.Revision + 1,
        });

    private static Outcome Grant(AuthState state, AuthUserGrantRoleRequest request) =>
        !state.Users.TryGetValue(request.User, out var user) ? EtcdErrors.UserNotFound
        : request.Role != AuthState.Root && !state.Roles.ContainsKey(request.Role) ? EtcdErrors.RoleNotFound
        : user.Roles.Contains(request.Role) ? state
        : state.With(user with { Roles = user.Roles.Add(request.Role) });

    private static Outcome Revoke(AuthState state, AuthUserRevokeRoleRequest request) =>
        state.IsEnabled && request is { Name: AuthState.Root, Role: AuthState.Root } ? EtcdErrors.InvalidAuthMgmt
        : !state.Users.TryGetValue(request.Name, out var user) ? EtcdErrors.UserNotFound
        : !user.Roles.Contains(request.Role) ? EtcdErrors.RoleNotGranted
        : state.With(user with { Roles = user.Roles.Remove(request.Role) });

    private static Outcome Add(AuthState state, AuthRoleAddRequest request) =>
        request.Name.Length == 0 ? EtcdErrors.RoleEmpty
        : state.Roles.ContainsKey(request.Name) ? EtcdErrors.RoleAlreadyExist
        : state.With(new AuthRole(request.Name, []));

    private static Outcome Delete(AuthState state, AuthRoleDeleteRequest request)
    {
        if (state.IsEnabled && request.Role == AuthState.Root)
        {
            return EtcdErrors.InvalidAuthMgmt;
        }

        if (!state.Roles.ContainsKey(request.Role))
        {
            return EtcdErrors.RoleNotFound;
        }

        var users = state.Users.Values
            .Where(user => user.Roles.Contains(request.Role))
            .Select(user => KeyValuePair.Create(user.Name, user with { Roles = user.Roles.Remove(request.Role) }));
        return state.Next() with { Roles = state.Roles.Remove(request.Role), Users = state.Users.SetItems(users) };
    }

    private static Outcome Grant(AuthState state, AuthRoleGrantPermissionRequest request)
    {
        if (request.Perm is not { } granted)
        {
            return EtcdErrors.PermissionNotGiven;
        }

        var permission = new RolePermission(WireBytes.ToRange(granted.Key, granted.RangeEnd), granted.PermType);
        if (permission.Range.Key.IsEmpty || permission.Range.IsEmpty)
        {
            return EtcdErrors.InvalidAuthMgmt;
        }

        if (!state.Roles.TryGetValue(request.Name, out var role))
        {
            return EtcdErrors.RoleNotFound;
        }

        var others = role.Permissions.RemoveAll(known => known.Range == permission.Range);
        var place = others.FindIndex(known => known.Range.Key > permission.Range.Key);
        return state.With(role with { Permissions = others.Insert(place < 0 ? others.Count : place, permission) });
    }

    private static Outcome Revoke(AuthState state, AuthRoleRevokePermissionRequest request)
    {
        if (!state.Roles.TryGetValue(request.Role, out var role))
        {
            return EtcdErrors.RoleNotFound;
        }

        var range = WireBytes.ToRange(request.Key, request.RangeEnd);
        var others = role.Permissions.RemoveAll(known => known.Range == range);
        return others.Count == role.Permissions.Count
            ? EtcdErrors.PermissionNotGranted
            : state.With(role with { Permissions = others });
    }

    /// <summary>The next state, or the reason for a refusal.</summary>
    private readonly record struct Outcome(AuthState? Next, EtcdError? Refusal)
    {
        public static implicit operator Outcome(AuthState next) => new(next, null);

        public static implicit operator Outcome(EtcdError refusal) => new(null, refusal);
    }
}
