using Vigil.Core;

namespace Vigil.Replica;

/// <summary>Applies commands to the store and the lessor, after checking the user's permissions.</summary>
/// <remarks>
/// Not thread-safe, and not concurrent with auth changes: whether a command is permitted depends on what was applied
/// before it.
/// </remarks>
internal sealed class CommandGate(WatchableStore store, Lessor lessor, AuthStore auth)
{
    /// <summary>Applies a command. The caller must read or discard the store's result.</summary>
    /// <param name="command">The command.</param>
    /// <param name="who">The user that requests it; null if unauthenticated.</param>
    public ApplyResult Apply(StoreCommand command, AuthInfo? who)
    {
        if (auth.Check(who, store).Command(command) is { } refusal)
        {
            return new ApplyResult(default, Refusal: refusal);
        }

        var changesLease = command is GrantLeaseCommand or RevokeLeaseCommand;
        return new ApplyResult(changesLease ? lessor.Apply(command, store.Execute) : store.Execute(command));
    }
}
