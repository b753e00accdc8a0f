namespace Vigil.Sim.Harness;

/// <summary>How a healed cluster loses one member, while the others must continue to serve.</summary>
internal enum MemberLoss
{
    /// <summary>No member is lost.</summary>
    None,

    /// <summary>The process is killed, and its connections are reset.</summary>
    Killed,

    /// <summary>The machine fails without resetting its connections.</summary>
    Silent,

    /// <summary>The process is paused.</summary>
    Paused,

    /// <summary>The member is partitioned from all other processes.</summary>
    Isolated,

    /// <summary>The member is partitioned from the other members, but clients can reach it.</summary>
    CutOff,

    /// <summary>The disk hangs forever while the process keeps running.</summary>
    Stuck,
}
