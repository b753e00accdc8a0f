using System.Collections.Immutable;
using Vigil.Model;

namespace Vigil.Sim.Suites;

/// <summary>The permissions of all users at one moment, as known to the operator. Immutable.</summary>
internal sealed record AuthRights
{
    /// <summary>Whether authentication is enabled.</summary>
    public bool IsEnabled { get; init; }

    /// <summary>How often authentication was enabled or disabled.</summary>
    public int Epoch { get; init; }

    /// <summary>How often each user's password was changed, by user name.</summary>
    public ImmutableSortedDictionary<string, int> Credentials { get; init; } = Empty<int>();

    /// <summary>The roles of each user, by user name.</summary>
    public ImmutableSortedDictionary<string, ImmutableList<string>> RolesOf { get; init; } =
        Empty<ImmutableList<string>>();

    /// <summary>The permissions of each role, by role name.</summary>
    public ImmutableSortedDictionary<string, ImmutableList<Permission>> Roles { get; init; } =
        Empty<ImmutableList<Permission>>();

    /// <summary>The empty list of roles.</summary>
    public ImmutableList<string> NoRoles => [];

    /// <summary>The empty list of permissions.</summary>
    public ImmutableList<Permission> NoPermissions => [];

    /// <summary>Determines the expected result of a request.</summary>
    /// <param name="user">The name of the user.</param>
    /// <param name="shown">The password number and the epoch in which the user's token was created.</param>
    /// <param name="needs">The permissions that the request needs.</param>
    public AuthVerdict Judge(string user, (int Credentials, int Epoch) shown, AuthNeeds needs)
    {
        if (!IsEnabled)
        {
            return AuthVerdict.Allowed;
        }

        if (shown != (Credentials[user], Epoch))
        {
            return AuthVerdict.Unknown;
        }

        var granted = RolesOf[user].SelectMany(role => Roles.GetValueOrDefault(role) ?? []).ToList();
        return !needs.IsOfOperators
            && needs.Reads.All(range => Permission.Allow(granted, range, toWrite: false))
            && needs.Writes.All(range => Permission.Allow(granted, range, toWrite: true))
            ? AuthVerdict.Allowed
            : AuthVerdict.Denied;
    }

    /// <summary>Whether a user has neither a password nor roles, as after its deletion.</summary>
    public bool IsDeleted(string user) => Credentials[user] < 0 && RolesOf[user].IsEmpty;

    private static ImmutableSortedDictionary<string, T> Empty<T>() =>
        ImmutableSortedDictionary.Create<string, T>(StringComparer.Ordinal);
}

/// <summary>The result of the permission check.</summary>
internal enum AuthVerdict
{
    /// <summary>The request is permitted.</summary>
    Allowed,

    /// <summary>The user lacks a permission.</summary>
    Denied,

    /// <summary>The token is no longer valid.</summary>
    Unknown,
}
