namespace Vigil.Storage;

/// <summary>The exception that is thrown when the data on disk can't be used.</summary>
/// <remarks>
/// The data is corrupt, was not written by Vigil, has an unsupported version, or is already in use.
/// <see cref="Error"/> tells these cases apart. The message describes the problem, its location and a suggested fix.
/// Nothing on disk was changed or deleted.
/// </remarks>
public sealed class StorageException : Exception
{
    /// <summary>Creates the exception.</summary>
    internal StorageException(string message, StorageError error = StorageError.Damaged)
        : base(message) => Error = error;

    /// <summary>Creates the exception with the one that caused it.</summary>
    internal StorageException(string message, Exception inner)
        : base(message, inner)
    {
        if (inner is StorageException cause)
        {
            (Error, LibraryMessage) = (cause.Error, cause.LibraryMessage);
        }
    }

    /// <summary>Gets the reason why the data can't be used.</summary>
    public StorageError Error { get; }

    /// <summary>The message for an embedded store, if <see cref="Exception.Message"/> advises an operator.</summary>
    internal string? LibraryMessage { get; init; }

    /// <summary>Returns the exception with advice that suits the user of an embedded store.</summary>
    internal StorageException ForLibrary() => LibraryMessage is { } message ? new(message, Error) : this;
}
