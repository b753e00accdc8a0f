using Vigil.Core;

namespace Vigil.Server;

/// <summary>Keeps a reported hash of a revision valid after a compaction at that revision. Thread-safe.</summary>
/// <remarks>
/// etcd computes such a hash during every compaction. That would read all values here, so only the hashes that clients
/// have requested are kept. Source: etcd <c>server/storage/mvcc/hash.go</c>.
/// </remarks>
internal sealed class ReportedHashes
{
    /// <summary>As many as etcd keeps.</summary>
    public const int MaxCount = 10;

    /// <summary>Guarded by itself; the latest hash is last.</summary>
    private readonly List<HashResult> _reported = [];

    /// <summary>Returns the hash to report.</summary>
    /// <param name="requested">The revision in the request; 0 for the current revision.</param>
    /// <param name="computed">The hash of the history that the store has now.</param>
    public HashResult Stabilize(long requested, HashResult computed)
    {
        lock (_reported)
        {
            var earlier = _reported.Find(hash => hash.HashRevision == computed.HashRevision);
            if (earlier is not null && computed.HashRevision == computed.CompactRevision)
            {
                return requested > 0 ? earlier with { Revision = computed.Revision } : computed;
            }

            _reported.RemoveAll(hash => hash.HashRevision == computed.HashRevision);
            _reported.RemoveRange(0, _reported.Count < MaxCount ? 0 : 1);
            _reported.Add(computed);
            return computed;
        }
    }
}
