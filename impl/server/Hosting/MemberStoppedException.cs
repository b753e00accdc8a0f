namespace Vigil.Server.Hosting;

/// <summary>Specifies why a member stopped on its own.</summary>
public enum MemberStop
{
    /// <summary>The disk failed or is full. Acknowledged writes are not lost.</summary>
    DiskFailed,

    /// <summary>The member was removed from its cluster.</summary>
    Removed,

    /// <summary>The member reached an invalid state because of a bug or corrupt data.</summary>
    Broken,
}

/// <summary>The exception that is thrown when a member has stopped on its own.</summary>
/// <remarks>The message contains the cause and a suggested fix.</remarks>
public sealed class MemberStoppedException : Exception
{
    /// <summary>Creates the exception with a cause.</summary>
    internal MemberStoppedException(MemberStop stop, string message, Exception? inner = null)
        : base(message, inner)
    {
        Stop = stop;
    }

    /// <summary>Gets the reason why the member stopped.</summary>
    public MemberStop Stop { get; }
}
