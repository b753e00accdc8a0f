namespace Vigil.Server.Hosting;

/// <summary>The exception that is thrown when a member can't start with its configuration.</summary>
/// <remarks>The message contains the cause and a suggested fix. The member's data on disk is unchanged.</remarks>
public sealed class StartException : Exception
{
    /// <summary>Creates the exception with a message.</summary>
    internal StartException(string message)
        : base(message)
    {
    }

    /// <summary>Creates the exception with a message and a cause.</summary>
    internal StartException(string message, Exception inner)
        : base(message, inner)
    {
    }

    /// <summary>Whether the disk failed or is full, rather than the configuration being wrong.</summary>
    internal bool HasDiskFailed { get; init; }
}
