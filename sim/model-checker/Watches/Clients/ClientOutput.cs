namespace Vigil.Sim.ModelChecker;

/// <summary>The effects that an input of the client can have.</summary>
internal enum ClientOutputKind : byte
{
    /// <summary>The client sends a request on the target call. The argument is the message.</summary>
    Sent,

    /// <summary>The target call ends.</summary>
    Closed,

    /// <summary>The target consumer gets a response or a snapshot. The argument is the message.</summary>
    Received,

    /// <summary>The target consumer gets the compaction error. The argument is the server's message.</summary>
    Compacted,

    /// <summary>The target consumer gets the error that the store was reset.</summary>
    WasReset,
}

/// <summary>An effect of the client on a call or a consumer. Only a call has a member.</summary>
internal readonly record struct ClientOutput(
    ClientOutputKind Kind, int Target, int Argument = 0, MemberRole Member = MemberRole.Leader);
