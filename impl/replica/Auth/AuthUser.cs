using System.Collections.Immutable;

namespace Vigil.Replica;

/// <summary>A user.</summary>
/// <param name="Name">The user's name; not empty.</param>
/// <param name="Password">
/// The hash by <c>Passwords</c>; null for a user without a password, who uses a client certificate.
/// </param>
/// <param name="Roles">The names of the user's roles, in order.</param>
/// <param name="Since">The auth revision at which the user's credentials were last changed.</param>
internal sealed record AuthUser(string Name, string? Password, ImmutableSortedSet<string> Roles, long Since)
{
    /// <summary>An empty set of roles.</summary>
    public static ImmutableSortedSet<string> NoRoles { get; } =
        ImmutableSortedSet.Create<string>(StringComparer.Ordinal);
}
