namespace Vigil.Sim.Harness;

/// <summary>A deliberate bug that a search switches on by a setting instead of a patch.</summary>
internal enum BugOption
{
    /// <summary>The bug is its patch.</summary>
    None,

    /// <summary>Reads rely on the leader's lease.</summary>
    LeaseReads,

    /// <summary>The caller of a Raft node numbers its reads from 1 after each restart.</summary>
    ReadsFromOne,
}
