using System.Collections.Immutable;

namespace Vigil.Replica;

/// <summary>The users, roles and permissions at one auth revision. Immutable.</summary>
internal sealed record AuthState
{
    /// <summary>The name of the user and role with full access.</summary>
    public const string Root = "root";

    /// <summary>The initial state: no users, and authentication disabled.</summary>
    public static AuthState Initial { get; } = new();

    /// <summary>Whether authentication is enabled.</summary>
    public bool IsEnabled { get; init; }

    /// <summary>The auth revision, which counts the changes from 1. It is not a revision of the store.</summary>
    public long Revision { get; init; } = 1;

    /// <summary>The auth revision at which authentication was last enabled; older credentials are invalid.</summary>
    public long EnabledSince { get; init; }

    /// <summary>The memory of the users and roles, which <see cref="AuthSize"/> measures.</summary>
    public long SizeBytes { get; init; }

    /// <summary>The users by name.</summary>
    public ImmutableSortedDictionary<string, AuthUser> Users { get; init; } =
        ImmutableSortedDictionary.Create<string, AuthUser>(StringComparer.Ordinal);

    /// <summary>The roles by name.</summary>
    public ImmutableSortedDictionary<string, AuthRole> Roles { get; init; } =
        ImmutableSortedDictionary.Create<string, AuthRole>(StringComparer.Ordinal);

    /// <summary>The permissions of a user's roles.</summary>
    public IEnumerable<RolePermission> PermissionsOf(AuthUser user)
    {
        foreach (var name in user.Roles)
        {
            if (Roles.TryGetValue(name, out var role))
            {
                foreach (var permission in role.Permissions)
                {
                    yield return permission;
                }
            }
        }
    }

    /// <summary>The next state, in which a user is added or replaced.</summary>
    public AuthState With(AuthUser user) => Next() with { Users = Users.SetItem(user.Name, user) };

    /// <summary>The next state, in which a role is added or replaced.</summary>
    public AuthState With(AuthRole role) => Next() with { Roles = Roles.SetItem(role.Name, role) };

    /// <summary>The same state with the next revision.</summary>
    public AuthState Next() => this with { Revision = Revision + 1 };
}
