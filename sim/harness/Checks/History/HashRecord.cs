namespace Vigil.Sim.Harness;

/// <summary>A hash that a member reported of its key-value history.</summary>
/// <param name="Member">The member's name.</param>
/// <param name="Requested">The revision that was requested; 0 for the newest.</param>
/// <param name="Compacted">The compacted revision at that time; 0 when nothing was compacted.</param>
/// <param name="Revision">The last revision that the hash covers.</param>
/// <param name="Hash">The hash.</param>
internal sealed record HashRecord(string Member, long Requested, long Compacted, long Revision, uint Hash)
{
    /// <summary>Whether a client requested it; otherwise it was read at the end of the execution.</summary>
    public bool IsOfClient { get; init; }

    /// <summary>A readable form for reports.</summary>
    public override string ToString() =>
        $"the hash {Hash:x8} of {Member} at revision {Revision}, compacted at {Compacted}";
}
