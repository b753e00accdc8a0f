using System.ComponentModel;

namespace Vigil.Core;

/// <summary>
/// A change to a store, as recorded in a replicated log: applying the same commands creates the same store.
/// </summary>
/// <remarks>
/// Its effect depends only on the store and the command. IDs and times are determined before the command is created.
/// </remarks>
public abstract record StoreCommand;

/// <summary>Puts or deletes keys, or runs a transaction.</summary>
/// <param name="Op">A <see cref="PutOp"/>, a <see cref="DeleteRangeOp"/> or a <see cref="TxnOp"/>.</param>
public sealed record WriteCommand(Op Op) : StoreCommand;

/// <summary>Compacts history, as <see cref="WatchableStore.Compact"/> does.</summary>
/// <param name="Revision">The first revision that stays readable.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record CompactCommand(long Revision) : StoreCommand;

/// <summary>Grants a lease, as <see cref="WatchableStore.GrantLease"/> does.</summary>
/// <param name="Id">Not 0.</param>
/// <param name="Seconds">The time to live.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record GrantLeaseCommand(long Id, long Seconds) : StoreCommand;

/// <summary>Revokes a lease, as <see cref="WatchableStore.RevokeLease"/> does.</summary>
/// <param name="Id">The ID of the lease.</param>
/// <param name="Grant">
/// The grant that has expired, see <see cref="LeaseInfo.Grant"/>; 0 for the current one, if a client revokes the
/// lease.
/// </param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record RevokeLeaseCommand(long Id, long Grant = 0) : StoreCommand;

/// <summary>The result of a command.</summary>
/// <param name="Error">The reason why the command was rejected; it changed nothing then.</param>
/// <param name="Value">
/// The result, of the type that the store's method returns; null if the command was rejected.
/// </param>
public readonly record struct CommandResult(StoreError Error, object? Value)
{
    internal static CommandResult Of<T>(Result<T> result)
        where T : class => new(result.Error, result.IsOk ? result.Value : null);

    /// <summary>The same result, with its key-value pairs if it has an <see cref="UnreadAnswer"/>.</summary>
    internal CommandResult Read(IResponseMemory? memory = null) =>
        Value is UnreadAnswer answer ? this with { Value = answer.Read(memory) } : this;

    /// <summary>Awaits a result, and reads it.</summary>
    internal static async ValueTask<CommandResult> ReadAsync(ValueTask<CommandResult> unread) => (await unread).Read();

    /// <summary>Releases a result that nobody will read.</summary>
    internal void Discard() => (Value as UnreadAnswer)?.Dispose();

    /// <summary>Converts the result to the type that the store's method returns.</summary>
    /// <exception cref="InvalidCastException">The result is that of another kind of command.</exception>
    public Result<T> As<T>()
        where T : class => Error != StoreError.None
            ? Error : (T)(Value ?? throw new InvalidCastException("It has no value."));
}
