using System.Collections.Immutable;

namespace Vigil.Model;

/// <summary>The complete, immutable state of an etcd store: each step returns a new state.</summary>
/// <remarks>
/// An example, starting from <see cref="Initial"/> at revision 1: put a=1 creates revision 2, put b=1 creates 3,
/// delete a creates 4, and deleting a again creates none and returns 4. A read at 3 finds a=1 until a compaction
/// above 3.
/// </remarks>
internal sealed class State
{
    /// <summary>The TTL of every lease; null when leases are assumed to exist.</summary>
    private readonly ImmutableSortedDictionary<long, long>? _leases;

    private State(
        long revision,
        long compactRevision,
        ImmutableSortedDictionary<Blob, KeyVersion> newest,
        ImmutableSortedSet<Blob> keys,
        ImmutableSortedDictionary<long, long>? leases)
    {
        Revision = revision;
        CompactRevision = compactRevision;
        Newest = newest;
        Keys = keys;
        _leases = leases;
    }

    /// <summary>The state of a new store: revision 1, no keys, nothing compacted.</summary>
    public static State Initial { get; } = new(
        revision: 1,
        compactRevision: 0,
        ImmutableSortedDictionary<Blob, KeyVersion>.Empty,
        ImmutableSortedSet<Blob>.Empty,
        ImmutableSortedDictionary<long, long>.Empty);

    /// <summary>
    /// The state of a new store that assumes that every lease exists until it is revoked. For callers that determine
    /// separately when a lease was granted, since a grant does not create a revision.
    /// </summary>
    /// <param name="grantedAgain">
    /// The leases that may be granted more than once, and so are never treated as permanently gone.
    /// </param>
    public static State TrustingLeases(IEnumerable<long> grantedAgain) => new(
        Initial.Revision, Initial.CompactRevision, Initial.Newest, Initial.Keys, leases: null)
    {
        GrantedAgain = [.. grantedAgain],
    };

    /// <summary>The revoked leases, when other leases are assumed to exist.</summary>
    private ImmutableSortedSet<long> Ended { get; init; } = [];

    /// <summary>The leases that may be granted again after a revocation, when leases are assumed to exist.</summary>
    private ImmutableSortedSet<long> GrantedAgain { get; init; } = [];

    /// <summary>The revision of the last write; 1 before the first.</summary>
    public long Revision { get; }

    /// <summary>The oldest revision that can still be read; 0 when nothing was compacted.</summary>
    public long CompactRevision { get; }

    /// <summary>The newest version of every key that ever existed, including tombstones.</summary>
    internal ImmutableSortedDictionary<Blob, KeyVersion> Newest { get; }

    /// <summary>
    /// The keys of <see cref="Newest"/>; unlike the map, the set can be searched for the start of a range.
    /// </summary>
    internal ImmutableSortedSet<Blob> Keys { get; }

    /// <summary>The current pair of <paramref name="key"/>; null when it does not exist.</summary>
    public KeyValue? Get(Blob key) => Newest.TryGetValue(key, out var version) ? version.LiveAt(Revision) : null;

    /// <summary>The current pairs of <paramref name="range"/>, in key order.</summary>
    public IReadOnlyList<KeyValue> Live(KeyRange range) => LiveAt(Newest, Keys, range, long.MaxValue);

    /// <summary>
    /// Applies one request atomically. Nothing changes when the response is a <see cref="RefusedResponse"/>.
    /// </summary>
    public StepResult Step(Request request, int maxTxnOps = TxnRequest.MaxOperations)
    {
        ArgumentNullException.ThrowIfNull(request);
        if (RequestCheck.Refuse(request, maxTxnOps) is { } malformed)
        {
            return Refused(malformed);
        }

        return request switch
        {
            CompactRequest compact => Compact(compact.Revision),
            LeaseGrantRequest grant => Grant(grant),
            LeaseRevokeRequest revoke => Revoke(revoke.Id),
            LeaseKeepAliveRequest keep =>
                new StepResult(this, new LeaseKeepAliveResponse(Revision, SecondsOf(keep.Id)), []),
            PutRequest put when !HasLease(put.Lease) => Refused(ModelError.LeaseNotFound),
            _ => Write((KvRequest)request),
        };
    }

    /// <summary>Creates the state at the next revision, with the given keys.</summary>
    internal State Written(
        ImmutableSortedDictionary<Blob, KeyVersion> newest, ImmutableSortedSet<Blob> keys) =>
        new(Revision + 1, CompactRevision, newest, keys, _leases) { Ended = Ended, GrantedAgain = GrantedAgain };

    /// <summary>The pairs of a range that were live at a revision, in key order.</summary>
    internal static List<KeyValue> LiveAt(
        ImmutableSortedDictionary<Blob, KeyVersion> newest,
        ImmutableSortedSet<Blob> keys,
        KeyRange range,
        long revision)
    {
        var live = new List<KeyValue>();
        if (range.IsSingleKey)
        {
            Add(range.Key);
            return live;
        }

        var first = keys.IndexOf(range.Key);
        for (var i = first < 0 ? ~first : first; i < keys.Count && range.Contains(keys[i]); i++)
        {
            Add(keys[i]);
        }

        return live;

        void Add(Blob key)
        {
            if (newest.TryGetValue(key, out var version) && version.LiveAt(revision) is { } kv)
            {
                live.Add(kv);
            }
        }
    }

    /// <summary>True when every compare holds in this state.</summary>
    internal bool Holds(IReadOnlyList<Compare> compares)
    {
        for (var i = 0; i < compares.Count; i++)
        {
            if (!Holds(compares[i]))
            {
                return false;
            }
        }

        return true;
    }

    private bool Holds(Compare compare)
    {
        if (compare.Range.IsSingleKey)
        {
            return compare.HoldsFor(Get(compare.Range.Key));
        }

        var live = LiveAt(Newest, Keys, compare.Range, long.MaxValue);
        if (live.Count == 0)
        {
            return compare.HoldsFor(null);
        }

        foreach (var kv in live)
        {
            if (!compare.HoldsFor(kv))
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>
    /// Validates an operation against this state, including the operations of the branches that a transaction would
    /// execute.
    /// </summary>
    private ModelError? Refuse(KvRequest request)
    {
        switch (request)
        {
            case DeleteRangeRequest:
                return null;
            case PutRequest { IgnoreValue: true } or PutRequest { IgnoreLease: true }
                when Get(((PutRequest)request).Key) is null:
                return ModelError.KeyNotFound;
            case PutRequest put:
                return HasLease(put.Lease) ? null : ModelError.LeaseNotFound;
            case RangeRequest range when range.Revision > Revision:
                return ModelError.FutureRevision;
            case RangeRequest range:
                return range.Revision > 0 && range.Revision < CompactRevision ? ModelError.Compacted : null;
            case TxnRequest txn:
                foreach (var operation in Holds(txn.Compares) ? txn.Success : txn.Failure)
                {
                    if (Refuse(operation) is { } error)
                    {
                        return error;
                    }
                }

                return null;
            default:
                throw new InvalidOperationException($"There is no operation of kind {request.GetType().Name}.");
        }
    }

    private StepResult Compact(long revision)
    {
        if (revision == 0 && CompactRevision == 0)
        {
            return new StepResult(this, new CompactResponse(Revision), []);
        }

        if (revision <= CompactRevision)
        {
            return Refused(ModelError.Compacted);
        }

        // Compacted versions stay in memory because earlier states share them; no read can reach them.
        return revision > Revision
            ? Refused(ModelError.FutureRevision)
            : new StepResult(
                new State(Revision, revision, Newest, Keys, _leases) { Ended = Ended, GrantedAgain = GrantedAgain },
                new CompactResponse(Revision), []);
    }

    private StepResult Grant(LeaseGrantRequest grant)
    {
        if (_leases is not null && _leases.ContainsKey(grant.Id))
        {
            return Refused(ModelError.LeaseExists);
        }

        var seconds = Math.Max(grant.Seconds, LeaseGrantRequest.MinSeconds);
        var next = new State(Revision, CompactRevision, Newest, Keys, _leases?.Add(grant.Id, seconds));
        return new StepResult(next, new LeaseGrantResponse(Revision, grant.Id, seconds), []);
    }

    private StepResult Revoke(long id)
    {
        if (id == 0 || !HasLease(id))
        {
            return Refused(ModelError.LeaseNotFound);
        }

        var transaction = new Transaction(this);
        transaction.DeleteWithLease(id);
        var written = transaction.Commit();
        var next = new State(written.Revision, CompactRevision, written.Newest, written.Keys, _leases?.Remove(id))
        {
            Ended = _leases is null && !GrantedAgain.Contains(id) ? Ended.Add(id) : Ended,
            GrantedAgain = GrantedAgain,
        };
        return new StepResult(next, new LeaseRevokeResponse(next.Revision), transaction.Changes);
    }

    private StepResult Write(KvRequest request)
    {
        if (Refuse(request) is { } error)
        {
            return Refused(error);
        }

        var transaction = new Transaction(this);
        var response = transaction.Apply(request);
        return new StepResult(transaction.Commit(), response, transaction.Changes);
    }

    /// <summary>True for every lease that exists, and for 0, which means no lease.</summary>
    private bool HasLease(long id) => id == 0 || (_leases is null ? !Ended.Contains(id) : _leases.ContainsKey(id));

    private long SecondsOf(long id) => _leases is null ? 0 : _leases.GetValueOrDefault(id);

    private StepResult Refused(ModelError error) => new(this, new RefusedResponse(error), []);
}
