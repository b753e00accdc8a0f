namespace Vigil.Interop.Soak;

/// <summary>The fault in one round.</summary>
internal enum Strike
{
    /// <summary>SIGKILL to a follower.</summary>
    KillOne,

    /// <summary>SIGKILL to the leader.</summary>
    KillLeader,

    /// <summary>SIGKILL to all members at once.</summary>
    KillAll,

    /// <summary>SIGKILL to a follower, and again while it starts.</summary>
    KillTwice,

    /// <summary>SIGSTOP to a follower, and SIGCONT some seconds later.</summary>
    PauseOne,

    /// <summary>SIGSTOP to the leader, which still believes that it leads when it continues.</summary>
    PauseLeader,
}
