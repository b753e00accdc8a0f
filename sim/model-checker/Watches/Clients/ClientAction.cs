namespace Vigil.Sim.ModelChecker;

/// <summary>The actions of a client, its consumers, the network and the members.</summary>
internal enum ClientActionKind : byte
{
    /// <summary>A member makes a write. The argument is a <see cref="WriteKind"/>.</summary>
    Write,

    /// <summary>A member compacts. The argument is the revision.</summary>
    Compact,

    /// <summary>A request arrives on the target call. The argument is the message.</summary>
    Serve,

    /// <summary>The sender of the target call runs until it waits for the store or for a flush.</summary>
    RunSender,

    /// <summary>The interval of progress notifications passes on the target call.</summary>
    Tick,

    /// <summary>A response arrives on the target call. The argument is the message.</summary>
    Deliver,

    /// <summary>The target call breaks.</summary>
    Break,

    /// <summary>The target timer of the client fires.</summary>
    FireTimer,

    /// <summary>The target consumer starts its watch. The argument is the start revision.</summary>
    Watch,

    /// <summary>The target consumer asks for its next response.</summary>
    Pull,

    /// <summary>The target consumer requests progress. The argument is 1 if a response is owed.</summary>
    RequestProgress,

    /// <summary>The target consumer cancels its watch.</summary>
    Cancel,

    /// <summary>The target consumer crashes while it processes a response, and starts again.</summary>
    Crash,

    /// <summary>The member goes back to the argument's revision. The target is a <see cref="ResetKind"/>.</summary>
    Reset,

    /// <summary>The target timer of the client's periodic checks fires.</summary>
    PeriodicCheck,
}

/// <summary>The ways in which a member starts again with an earlier state.</summary>
internal enum ResetKind : byte
{
    /// <summary>The directory is copied back. With no revision it was deleted; with all, the member crashed.</summary>
    CopyBack,

    /// <summary>A new cluster is forced, which skips revisions.</summary>
    Force,

    /// <summary>A backup is restored, which skips revisions and changes the cluster ID.</summary>
    Restore,
}

/// <summary>An action of the system, which is also the input of the client or member that it concerns.</summary>
/// <param name="Kind">Determines what the target and the argument mean.</param>
/// <param name="Target">The index of a call, timer or consumer.</param>
/// <param name="Argument">A write, a revision, or a number from the <see cref="MessageTable"/>.</param>
internal readonly record struct ClientAction(ClientActionKind Kind, int Target, int Argument = 0);
