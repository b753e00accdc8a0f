using Vigil.Api.Peers;
using Vigil.Core;

namespace Vigil.Replica;

/// <summary>Measures the heap that users, roles and permissions hold in a 64-bit process.</summary>
internal static class AuthSize
{
    /// <summary>A user, its node in the dictionary, and its set of roles.</summary>
    private const int UserBytes = 48 + 56 + 32;

    /// <summary>A role, its node in the dictionary, and its list of permissions.</summary>
    private const int RoleBytes = 32 + 56 + 24;

    /// <summary>A node in a user's set of roles.</summary>
    private const int GrantBytes = 48;

    /// <summary>A node in a role's list of permissions.</summary>
    private const int PermissionBytes = 80;

    /// <summary>Returns a state with its size, which is measured from all its users and roles.</summary>
    public static AuthState Measure(AuthState state) =>
        state with { SizeBytes = state.Users.Values.Sum(Of) + state.Roles.Values.Sum(Of) };

    /// <summary>Returns the state after a change with its size. Measures only what the change touches.</summary>
    public static AuthState Measure(AuthState before, AuthChange change, AuthState after)
    {
        if (change.RoleDelete is not null)
        {
            return Measure(after);
        }

        var user = change.UserAdd?.Name ?? change.UserDelete?.Name ?? change.UserChangePassword?.Name
            ?? change.UserGrantRole?.User ?? change.UserRevokeRole?.Name ?? "";
        var role = change.RoleAdd?.Name ?? change.RoleGrantPermission?.Name ?? change.RoleRevokePermission?.Role ?? "";
        return after with { SizeBytes = before.SizeBytes + Touched(after) - Touched(before) };

        long Touched(AuthState state) =>
            Of(state.Users.GetValueOrDefault(user)) + Of(state.Roles.GetValueOrDefault(role));
    }

    /// <summary>Returns the bytes that a change would add; 0 if it adds none, or would be rejected.</summary>
    public static long GrowthOf(AuthState state, AuthChange change)
    {
        var next = state;
        return AuthChanges.Apply(ref next, change) is null ? Math.Max(0, next.SizeBytes - state.SizeBytes) : 0;
    }

    /// <summary>The size of a string.</summary>
    public static long Of(string? text) => string.IsNullOrEmpty(text) ? 0 : (22 + (2L * text.Length) + 7) & ~7L;

    private static long Of(AuthUser? user) => user is null
        ? 0
        : UserBytes + Of(user.Name) + Of(user.Password) + user.Roles.Sum(static role => GrantBytes + Of(role));

    private static long Of(AuthRole? role) => role is null
        ? 0
        : RoleBytes + Of(role.Name) + role.Permissions.Sum(static permission => PermissionBytes
            + MemoryTally.SizeOfArray<byte>(permission.Range.Key.Length)
            + MemoryTally.SizeOfArray<byte>(permission.Range.End.Length));
}
