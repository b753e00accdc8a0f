namespace Vigil.Sim.RaceFinder;

/// <summary>The results of the native functions of sockets, as .NET numbers them on every system.</summary>
internal enum Errno
{
    /// <summary>No error.</summary>
    Success = 0,

    /// <summary>EADDRINUSE.</summary>
    AddressInUse = 0x10003,

    /// <summary>EADDRNOTAVAIL.</summary>
    AddressNotAvailable = 0x10004,

    /// <summary>EAFNOSUPPORT.</summary>
    FamilyNotSupported = 0x10005,

    /// <summary>EAGAIN.</summary>
    WouldBlock = 0x10006,

    /// <summary>ECONNREFUSED.</summary>
    ConnectionRefused = 0x1000E,

    /// <summary>ECONNRESET.</summary>
    ConnectionReset = 0x1000F,

    /// <summary>EINPROGRESS.</summary>
    InProgress = 0x1001A,

    /// <summary>EINVAL.</summary>
    Invalid = 0x1001C,

    /// <summary>EISCONN.</summary>
    IsConnected = 0x1001E,

    /// <summary>ENOTCONN.</summary>
    NotConnected = 0x10038,

    /// <summary>EPIPE.</summary>
    BrokenPipe = 0x10043,

    /// <summary>ETIMEDOUT.</summary>
    TimedOut = 0x1004D,
}
