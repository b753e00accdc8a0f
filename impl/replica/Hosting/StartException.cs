namespace Vigil.Server.Hosting;

/// <summary>
/// A member can't start with its configuration. The message contains the cause and a remedy; nothing on its disk was
/// changed.
/// </summary>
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
