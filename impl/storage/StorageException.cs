namespace Vigil.Storage;

/// <summary>The exception that is thrown when the data on disk can't be used.</summary>
/// <remarks>
/// The data is corrupt, was not written by Vigil, has an unsupported version, or is already in use. The message
/// describes the problem, its location and a suggested fix. Nothing on disk was changed or deleted.
/// </remarks>
public sealed class StorageException : Exception
{
    /// <summary>Creates the exception.</summary>
    internal StorageException(string message)
        : base(message)
    {
    }

    /// <summary>Creates the exception with the one that caused it.</summary>
    internal StorageException(string message, Exception inner)
        : base(message, inner)
    {
    }
}
