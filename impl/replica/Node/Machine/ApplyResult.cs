using Vigil.Api;
using Vigil.Core;

namespace Vigil.Replica;

/// <summary>The result of applying an entry of the log on this member.</summary>
/// <param name="Store">The result of a store command, which is yet to be read or discarded.</param>
/// <param name="Alarms">The alarms that an alarm request changed.</param>
/// <param name="Refusal">
/// Why a membership or auth change was refused, or why its user lacks the permission for a command; null if nothing
/// was refused.
/// </param>
/// <param name="Token">The token that a login issued.</param>
internal readonly record struct ApplyResult(
    CommandResult Store,
    IReadOnlyList<AlarmMember>? Alarms = null,
    EtcdError? Refusal = null,
    string? Token = null)
{
    /// <summary>Returns this result, or throws its refusal.</summary>
    /// <exception cref="Grpc.Core.RpcException">The proposal was refused.</exception>
    public ApplyResult ValueOrThrow() => Refusal is null ? this : throw Refusal.ToException();
}
