namespace Vigil.Sim.ModelChecker;

/// <summary>The effects that an input of the client can have.</summary>
internal enum ClientOutputKind : byte
{
    /// <summary>The client sends a request on the target call. The argument is the message.</summary>
    Sent,

    /// <summary>The target call ends. The argument is the <see cref="MemberRole"/> of its member.</summary>
    Closed,

    /// <summary>The target consumer gets a response or a snapshot. The argument is the message.</summary>
    Received,

    /// <summary>The target consumer gets the compaction error. The argument is the compacted revision.</summary>
    Compacted,

    /// <summary>The target consumer gets the error that the store was reset.</summary>
    WasReset,
}

/// <summary>An effect of the client on a call or a consumer.</summary>
internal readonly record struct ClientOutput(ClientOutputKind Kind, int Target, int Argument);
