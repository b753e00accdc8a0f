namespace Vigil.Replica;

/// <summary>What a member did because a share of its memory was in use.</summary>
internal enum Shortage
{
    /// <summary>A call was rejected.</summary>
    Rejected,

    /// <summary>A call whose client was stalled was ended.</summary>
    Aborted,

    /// <summary>A message from another member was dropped.</summary>
    Dropped,
}
