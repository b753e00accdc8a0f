namespace Vigil.Core;

/// <summary>Represents a change to a store in the form that a replicated log records.</summary>
/// <remarks>
/// Stores that apply the same commands in the same order have the same state. The effect of a command depends only on
/// the command and the state of the store. IDs and times are determined before the command is created.
/// </remarks>
public abstract record StoreCommand
{
    /// <summary>Reads a command from the result of <see cref="ToBytes"/>, of this release or an earlier one.</summary>
    /// <exception cref="InvalidDataException">The bytes are not a command.</exception>
    public static StoreCommand Parse(ReadOnlySpan<byte> bytes) => CommandFormat.Read(bytes);

    /// <summary>Serializes the command for a log or for another replica. The bytes have no checksum.</summary>
    /// <exception cref="ArgumentException">No store can apply the command.</exception>
    public byte[] ToBytes()
    {
        CommandArguments.Check(this);
        return CommandFormat.Write(this);
    }
}

/// <summary>Represents a command that puts a key, deletes keys or runs a transaction.</summary>
/// <param name="Op">
/// The operation: a <see cref="PutOp"/>, a <see cref="DeleteRangeOp"/> or a <see cref="TxnOp"/>.
/// </param>
public sealed record WriteCommand(Op Op) : StoreCommand;

/// <summary>Represents a command that compacts history, like <see cref="WatchableStore.Compact"/>.</summary>
/// <param name="Revision">The first revision that stays readable.</param>
public sealed record CompactCommand(long Revision) : StoreCommand;

/// <summary>Represents a command that grants a lease, like <see cref="WatchableStore.GrantLease"/>.</summary>
/// <param name="Id">The ID of the lease, which must not be 0.</param>
/// <param name="Seconds">The time to live, in seconds.</param>
public sealed record GrantLeaseCommand(long Id, long Seconds) : StoreCommand;

/// <summary>Represents a command that revokes a lease, like <see cref="WatchableStore.RevokeLease"/>.</summary>
/// <param name="Id">The ID of the lease.</param>
/// <param name="Grant">
/// The <see cref="LeaseInfo.Grant"/> number of the lease that has expired. Use 0 to revoke the lease that currently has
/// the ID, as a client's request does.
/// </param>
public sealed record RevokeLeaseCommand(long Id, long Grant = 0) : StoreCommand;

/// <summary>Represents the result of a command.</summary>
/// <param name="Error">
/// The reason why the command was rejected, or <see cref="StoreError.None"/> if it succeeded. A rejected command
/// changes nothing.
/// </param>
/// <param name="Value">
/// The result, or <see langword="null"/> if the command was rejected. The result has the same type as the result of the
/// corresponding method of the store.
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

    /// <summary>Converts the result to the type that the corresponding method of the store returns.</summary>
    /// <exception cref="InvalidCastException">The result belongs to a different kind of command.</exception>
    public Result<T> As<T>()
        where T : class => Error != StoreError.None
            ? Error : (T)(Value ?? throw new InvalidCastException("The result has no value."));
}
