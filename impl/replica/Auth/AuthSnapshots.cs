using Google.Protobuf;
using Vigil.Api;
using Vigil.Api.Peers;

namespace Vigil.Replica;

/// <summary>Converts users and roles to their format in a member's snapshot and back.</summary>
internal static class AuthSnapshots
{
    public static AuthSnapshot Write(AuthState state)
    {
        var kept = new AuthSnapshot
        {
            Enabled = state.IsEnabled,
            Revision = state.Revision,
            EnabledSince = state.EnabledSince,
        };
        kept.Users.Add(state.Users.Values.Select(Write));
        kept.Roles.Add(state.Roles.Values.Select(Write));
        return kept;
    }

    public static AuthState Read(AuthSnapshot kept) => AuthSize.Measure(new AuthState
    {
        IsEnabled = kept.Enabled,
        Revision = kept.Revision,
        EnabledSince = kept.EnabledSince,
        Users = AuthState.Initial.Users.SetItems(kept.Users.Select(user => KeyValuePair.Create(
            user.User.Name.ToStringUtf8(), Read(user)))),
        Roles = AuthState.Initial.Roles.SetItems(kept.Roles.Select(role => KeyValuePair.Create(
            role.Name.ToStringUtf8(), Read(role)))),
    });

    private static KeptUser Write(AuthUser user)
    {
        var kept = new User
        {
            Name = ByteString.CopyFromUtf8(user.Name),
            Password = ByteString.CopyFromUtf8(user.Password ?? ""),
            Options = new UserAddOptions { NoPassword = user.Password is null },
        };
        kept.Roles.Add(user.Roles);
        return new KeptUser { User = kept, Since = user.Since };
    }

    private static AuthUser Read(KeptUser kept) => new(
        kept.User.Name.ToStringUtf8(),
        kept.User.Options is { NoPassword: true } ? null : kept.User.Password.ToStringUtf8(),
        AuthUser.NoRoles.Union(kept.User.Roles),
        kept.Since);

    private static Role Write(AuthRole role)
    {
        var kept = new Role { Name = ByteString.CopyFromUtf8(role.Name) };
        kept.KeyPermission.Add(role.Permissions.Select(permission => permission.ToWire()));
        return kept;
    }

    private static AuthRole Read(Role kept) => new(
        kept.Name.ToStringUtf8(),
        [.. kept.KeyPermission.Select(known =>
            new RolePermission(WireBytes.ToRange(known.Key, known.RangeEnd), known.PermType))]);
}
