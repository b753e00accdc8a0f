namespace Vigil.Interop.Fuzz.Wire;

/// <summary>The outcome of a message.</summary>
internal enum Outcome
{
    /// <summary>The server ended the call with a status.</summary>
    Ended,

    /// <summary>The server reset the stream.</summary>
    Reset,

    /// <summary>The server closed the connection.</summary>
    Closed,

    /// <summary>The client canceled the call, because it never ends by itself or took too long.</summary>
    Left,
}
