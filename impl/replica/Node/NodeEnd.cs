namespace Vigil.Replica;

/// <summary>Why a node's loop ended.</summary>
internal enum NodeEnd
{
    /// <summary>The member was stopped.</summary>
    Stopped,

    /// <summary>
    /// The member was removed from the cluster permanently: restarting it on the same disk would end the same way.
    /// </summary>
    Removed,
}
