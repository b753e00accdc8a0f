using Vigil.Api.Peers;
using Vigil.Core;

namespace Vigil.Replica;

/// <summary>Computes the hashes that members compare.</summary>
internal static class DataHashes
{
    /// <summary>Hashes a member's history. The result is empty if the member doesn't have the revision.</summary>
    /// <param name="store">The member's store.</param>
    /// <param name="verification">Says whether the history is a copy.</param>
    /// <param name="revision">The last revision to include; 0 for the current revision.</param>
    public static HashAnswer Of(WatchableStore store, DataVerification verification, long revision)
    {
        var hash = store.Hash(revision);
        return !hash.IsOk ? new HashAnswer() : new HashAnswer
        {
            Kind = StoreHash.Kind,
            Hash = hash.Value.Hash,
            Revision = hash.Value.HashRevision,
            CompactRevision = hash.Value.CompactRevision,
            IsCopy = verification.IsCopy,
        };
    }

    /// <summary>Whether two hashes cover the same part of the history with the same algorithm.</summary>
    public static bool AreComparable(HashAnswer left, HashAnswer right) =>
        left.Kind == right.Kind && left.Revision == right.Revision && left.CompactRevision == right.CompactRevision;
}
