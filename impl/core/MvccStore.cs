using System.Runtime.InteropServices;
using Vigil.Seams;

namespace Vigil.Core;

/// <summary>The keys and their history since the compacted revision.</summary>
/// <remarks>
/// Not thread-safe: <see cref="WatchableStore"/> guards it with its lock. Source: etcd <c>server/storage/mvcc</c>.
/// </remarks>
internal sealed class MvccStore
{
    /// <summary>The revision of the first write; revision 1 is the empty store.</summary>
    public const long FirstWriteRevision = 2;

    /// <summary>The memory of a lease in bytes, without its keys.</summary>
    public const long LeaseBytes = 320;

    /// <summary>
    /// The minimum time to live that is granted, in seconds: one and a half election time-outs, as in etcd.
    /// </summary>
    public const long LeaseSecondsMin = 2;

    /// <summary>
    /// The maximum time to live that may be requested, in seconds. Source: etcd <c>lease.MaxLeaseTTL</c>.
    /// </summary>
    public const long LeaseSecondsMax = 9_000_000_000;

    private readonly SortedKeys _keys;
    private readonly StoreScale _scale;
    private EventLog _log;
    private readonly List<Event> _changes = [];
    private readonly int _opsMax;
    private bool _isWriting;
    private long _keptBytes;

    /// <summary>The next revision whose keys must be scrubbed.</summary>
    private long _scrubNext = FirstWriteRevision;

    /// <summary>The compacted revision up to which scrubbing is complete.</summary>
    private long _scrubbed;

    /// <param name="options">The store's limits.</param>
    /// <param name="counts">The counts of the store that this one replaces; null for a new store.</param>
    public MvccStore(StoreOptions options, OpCounts? counts = null)
    {
        Counts = counts ?? new OpCounts();
        _opsMax = options.TxnOpsMax;
        _scale = options.Scale;
        _keys = new SortedKeys(_scale.IndexOrder);
        _log = new EventLog(FirstWriteRevision, _scale.HistorySegment);
    }

    /// <summary>The number of operations by kind.</summary>
    public OpCounts Counts { get; }

    /// <summary>The revision of the last write; 1 before the first.</summary>
    public long CurrentRevision { get; private set; } = 1;

    /// <summary>Revisions below this one can't be read; 0 before the first compaction.</summary>
    public long CompactRevision { get; private set; }

    /// <summary>The changes of the last write. Valid until the next write.</summary>
    public ReadOnlySpan<Event> LastChanges => CollectionsMarshal.AsSpan(_changes);

    /// <summary>The number of keys with retained versions, including deleted ones.</summary>
    public int KeyCount => _keys.Count;

    /// <summary>
    /// The memory of all retained versions and of the leases, in bytes. At least the size of a snapshot.
    /// </summary>
    public long SizeBytes => _keptBytes + (Leases.Count * LeaseBytes);

    private long WriteRevision => CurrentRevision + 1;

    public Result<PutResult> Put(PutOp op)
    {
        // Like in etcd, a single put checks the lease first, and one in a transaction checks the key first.
        var error = TxnCheck.Put(op);
        if (error == StoreError.None)
        {
            error = CheckLease(op);
        }

        if (error == StoreError.None)
        {
            error = CheckPut(op);
        }

        if (error != StoreError.None)
        {
            return error;
        }

        Begin();
        var result = Apply(op);
        Commit();
        return result;
    }

    public Result<DeleteRangeResult> DeleteRange(DeleteRangeOp op)
    {
        if (op.Range.Key.IsEmpty)
        {
            return StoreError.EmptyKey;
        }

        Begin();
        var result = Apply(op);
        Commit();
        return result;
    }

    private void Begin()
    {
        Invariant.Holds(!_isWriting, "One write at a time.");
        _isWriting = true;
        ForgetChanges();
    }

    private void ForgetChanges()
    {
        _changes.Clear();
    }

    private void Commit()
    {
        _isWriting = false;
        if (_changes.Count > 0)
        {
            _log.Append(LastChanges);
            CurrentRevision++;
        }
    }

    private StoreError CheckPut(PutOp op) =>
        (op.IgnoreValue || op.IgnoreLease) && _keys.Find(op.Key)?.Live is null
            ? StoreError.KeyNotFound
            : StoreError.None;

    private PutResult Apply(PutOp op)
    {
        Counts.Puts++;
        var index = _keys.Find(op.Key) ?? new KeyIndex(op.Key);
        var before = index.Live;
        var value = op.IgnoreValue && before is not null ? before.Value : op.Value;
        var lease = op.IgnoreLease && before is not null ? before.Lease : op.Lease;
        var created = before?.CreateRevision ?? WriteRevision;
        var version = (before?.Version ?? 0) + 1;

        var kv = new KeyValue(index.Key, value, created, WriteRevision, version, lease);
        Record(index, kv, before);
        return new PutResult(WriteRevision, op.PrevKv ? before : null);
    }

    private DeleteRangeResult Apply(DeleteRangeOp op)
    {
        Counts.Deletes++;
        var deleted = new List<KeyIndex>();
        if (op.Range.IsSingle)
        {
            if (_keys.Find(op.Range.Key) is { Live: not null } index)
            {
                deleted.Add(index);
            }
        }
        else
        {
            var cursor = _keys.Seek(op.Range.Key);
            while (cursor.TryNext(out var index) && op.Range.Contains(index.Key))
            {
                if (index.Live is not null)
                {
                    deleted.Add(index);
                }
            }
        }

        var before = new List<KeyValue>(op.PrevKv ? deleted.Count : 0);
        foreach (var index in deleted)
        {
            var live = index.Live;
            if (op.PrevKv && live is not null)
            {
                before.Add(live);
            }

            Record(index, KeyValue.Tombstone(index.Key, WriteRevision), live);
        }

        return new DeleteRangeResult(_changes.Count > 0 ? WriteRevision : CurrentRevision, deleted.Count, before);
    }

    private void Record(KeyIndex index, KeyValue kv, KeyValue? before)
    {
        var change = new Event(kv, before, _changes.Count);
        _keys.Append(index, change);
        _changes.Add(change);
        _keptBytes += change.Kv.KeptBytes;
        Leases.Move(index.Key, before?.Lease ?? 0, kv.Lease);
    }

    // --- Reads a range of keys, at the current or an earlier revision.

    /// <summary>
    /// Finds the key-value pairs of a range. Filtering and sorting them doesn't need the store, and so happens later.
    /// </summary>
    public Result<FoundRange> Find(RangeOp op)
    {
        var error = TxnCheck.Range(op);
        if (error == StoreError.None)
        {
            error = CheckRevision(op.Revision);
        }

        return error == StoreError.None ? Read(op) : error;
    }

    public StoreError CheckRevision(long revision)
    {
        if (revision > CurrentRevision)
        {
            return StoreError.FutureRevision;
        }

        return revision > 0 && revision < CompactRevision ? StoreError.Compacted : StoreError.None;
    }

    private FoundRange Read(RangeOp op)
    {
        Counts.Ranges++;

        // In a transaction that has already written, the current revision is the one being written.
        var now = _isWriting && _changes.Count > 0 ? WriteRevision : CurrentRevision;
        var revision = op.Revision > 0 ? op.Revision : now;

        var isLimitedNow = op.Limit > 0 && !FoundRange.IsLimitedLate(op);
        var keep = op.CountOnly ? 0 : isLimitedNow ? op.Limit : long.MaxValue;
        var kvs = new List<KeyValue>();
        var isWhole = Collect(op, revision, keep, kvs, out var count);
        if (!isWhole && !op.SkipsCount)
        {
            count = CountByIndex(op.Range, revision);
        }

        return new FoundRange(op, now, kvs, count);
    }

    /// <summary>Collects the first pairs of a range.</summary>
    /// <param name="op">The request.</param>
    /// <param name="revision">The revision to read.</param>
    /// <param name="keep">The maximum number of pairs.</param>
    /// <param name="kvs">The list to append to.</param>
    /// <param name="count">
    /// The number of keys in the range; if the result is false, only that there are more than <paramref name="keep"/>.
    /// </param>
    /// <returns>Whether the whole range was visited, because counting it in another way would not be faster.</returns>
    private bool Collect(RangeOp op, long revision, long keep, List<KeyValue> kvs, out long count)
    {
        count = 0;
        if (op.Range.IsSingle)
        {
            if (_keys.Find(op.Range.Key)?.At(revision) is { } only)
            {
                count = 1;
                kvs.AddRange(keep > 0 ? [only] : []);
            }

            return true;
        }

        var cursor = _keys.Seek(op.Range.Key);

        var beyond = op.SkipsCount ? 0 : ChangesAfter(revision);
        while (cursor.TryNext(out var index) && op.Range.Contains(index.Key))
        {
            Counts.Visited++;
            if (index.At(revision) is { } kv)
            {
                count++;
                if (kvs.Count < keep)
                {
                    kvs.Add(kv);
                }
            }

            if (count > keep && beyond-- <= 0)
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>The number of changes that a read at <paramref name="revision"/> does not see.</summary>
    private long ChangesAfter(long revision) => revision > CurrentRevision ? 0
        : _log.CountAfter(revision) + (_isWriting ? _changes.Count : 0);

    /// <summary>
    /// Counts the keys of a range: the index knows how many there are now, and the changes since the revision are
    /// undone.
    /// </summary>
    private long CountByIndex(KeyRange range, long revision)
    {
        var count = _keys.CountLive(range);
        for (var later = revision + 1; later <= CurrentRevision; later++)
        {
            count -= CountCreated(_log[later], range);
        }

        return _isWriting && revision <= CurrentRevision ? count - CountCreated(LastChanges, range) : count;
    }

    /// <summary>The number of keys of a range that changes have created, less those that they have deleted.</summary>
    private int CountCreated(ReadOnlySpan<Event> changes, KeyRange range)
    {
        var created = 0;
        foreach (var change in changes)
        {
            Counts.Visited++;
            if (range.Contains(change.Kv.Key))
            {
                created += change.IsCreate ? 1 : change.Kv.IsTombstone ? -1 : 0;
            }
        }

        return created;
    }

    // --- Transactions: evaluate the comparisons, validate the operations, then write.

    public Result<TxnResult> Txn(TxnOp txn)
    {
        var error = TxnCheck.Txn(txn, _opsMax);
        if (error != StoreError.None)
        {
            return error;
        }

        // Nested transactions are decided together with the outer one, before anything is written. So all validation
        // happens before the first change, and nothing ever has to be rolled back.
        var plan = Decide(txn);
        error = Check(plan);
        if (error != StoreError.None)
        {
            return error;
        }

        Counts.Txns++;
        Begin();
        var result = Apply(plan);
        Commit();
        return result;
    }

    private Plan Decide(TxnOp txn)
    {
        var succeeded = true;
        foreach (var compare in txn.Compares)
        {
            succeeded = succeeded && Holds(compare);
        }

        var ops = succeeded ? txn.Success : txn.Failure;
        var nested = new List<Plan>();
        foreach (var op in ops)
        {
            if (op is TxnOp inner)
            {
                nested.Add(Decide(inner));
            }
        }

        return new Plan(succeeded, ops, nested);
    }

    private bool Holds(Compare compare)
    {
        if (compare.Range.IsSingle)
        {
            return compare.HoldsFor(_keys.Find(compare.Range.Key)?.Live);
        }

        var isAny = false;
        var cursor = _keys.Seek(compare.Range.Key);
        while (cursor.TryNext(out var index) && compare.Range.Contains(index.Key))
        {
            if (index.Live is { } live)
            {
                isAny = true;
                if (!compare.HoldsFor(live))
                {
                    return false;
                }
            }
        }

        return isAny || compare.HoldsFor(null);
    }

    private StoreError Check(Plan plan)
    {
        var next = 0;
        foreach (var op in plan.Ops)
        {
            var error = op switch
            {
                PutOp put => CheckPut(put) is var missing and not StoreError.None ? missing : CheckLease(put),
                RangeOp range => CheckRevision(range.Revision),
                TxnOp => Check(plan.Nested[next++]),
                _ => StoreError.None,
            };
            if (error != StoreError.None)
            {
                return error;
            }
        }

        return StoreError.None;
    }

    private TxnResult Apply(Plan plan)
    {
        var responses = new List<OpResult>(plan.Ops.Count);
        var next = 0;
        foreach (var op in plan.Ops)
        {
            responses.Add(op switch
            {
                PutOp put => Apply(put),
                DeleteRangeOp delete => Apply(delete),
                RangeOp range => Read(range).Arrange(),
                _ => Apply(plan.Nested[next++]),
            });
        }

        return new TxnResult(_changes.Count > 0 ? WriteRevision : CurrentRevision, plan.Succeeded, responses);
    }

    /// <summary>The operations that a transaction will run, after its comparisons were evaluated.</summary>
    private sealed record Plan(bool Succeeded, IReadOnlyList<Op> Ops, List<Plan> Nested);

    // --- Leases: grants, revocations, and the check of the lease that a put names.

    public LeaseSet Leases { get; } = new();

    public Result<LeaseGrantResult> GrantLease(long id, long seconds)
    {
        if (seconds > LeaseSecondsMax)
        {
            return StoreError.LeaseTtlTooLarge;
        }

        if (Leases.Find(id) is not null)
        {
            return StoreError.LeaseExists;
        }

        var lease = new Lease(id, Math.Max(seconds, LeaseSecondsMin), ++Leases.Grants);
        Leases.Add(lease);
        Counts.Grants++;
        return new LeaseGrantResult(CurrentRevision, lease.Info);
    }

    /// <param name="id">The ID of the lease.</param>
    /// <param name="grant">The grant to revoke, see <see cref="LeaseInfo.Grant"/>; 0 for the current one.</param>
    public Result<LeaseRevokeResult> RevokeLease(long id, long grant)
    {
        if (Leases.Find(id) is not { } lease || (grant != 0 && grant != lease.Grant))
        {
            return StoreError.LeaseNotFound;
        }

        Begin();
        var keys = lease.Keys.ToArray();
        foreach (var key in keys)
        {
            if (_keys.Find(key) is { Live: { } live } index)
            {
                Record(index, KeyValue.Tombstone(index.Key, WriteRevision), live);
            }
        }

        var deleted = _changes.Count;
        Commit();
        Leases.Remove(lease);
        Counts.Revokes++;
        return new LeaseRevokeResult(CurrentRevision, deleted);
    }

    private StoreError CheckLease(PutOp op) =>
        op.Lease == 0 || Leases.Find(op.Lease) is not null ? StoreError.None : StoreError.LeaseNotFound;

    // --- Serves watchers that are behind. Each change references the previous key-value pair: Event.PrevKv.

    /// <summary>
    /// Copies matching events from history to the watcher's buffer, from its next revision on, until the buffer is
    /// full, the current revision is reached, or <paramref name="stepsMax"/> revisions were examined.
    /// </summary>
    /// <returns>
    /// The first revision that was not examined or did not fit; the current revision + 1 if there was none.
    /// </returns>
    public long ReadHistory(Watcher watcher, int stepsMax) =>
        watcher.Options.Range.IsSingle ? ReadKeyHistory(watcher, stepsMax) : ReadLog(watcher, stepsMax);

    private long ReadKeyHistory(Watcher watcher, int stepsMax)
    {
        if (_keys.Find(watcher.Options.Range.Key) is { } index)
        {
            var versions = index.Versions;
            for (var i = index.FirstAfter(watcher.NextRevision - 1); i < versions.Length; i++)
            {
                var revision = versions[i].Revision.Main;
                var hasOther = i + 1 < versions.Length && versions[i + 1].Revision.Main == revision;

                var isCut = stepsMax-- <= 0 && versions[i - 1].Revision.Main != revision;
                if (isCut || !Offer(watcher, versions[i]))
                {
                    return revision;
                }
            }
        }

        return CurrentRevision + 1;
    }

    private long ReadLog(Watcher watcher, int stepsMax)
    {
        // Revision 1 may be requested, but has no changes.
        var first = Math.Max(watcher.NextRevision, FirstWriteRevision);
        var last = Math.Min(CurrentRevision, first + stepsMax - 1);
        for (var revision = first; revision <= last; revision++)
        {
            foreach (var change in _log[revision])
            {
                if (watcher.Options.Range.Contains(change.Kv.Key) && !Offer(watcher, change))
                {
                    return revision;
                }
            }
        }

        return last + 1;
    }

    private bool Offer(Watcher watcher, Event change)
    {
        var isWanted = watcher.Wants(change);

        // The same before and after the memory is freed, as on every other member.
        var compacted = CompactRevision;
        return !isWanted || watcher.Buffer.TryAdd(change.After(compacted));
    }

    // --- Compaction: revisions become unreadable at once, and their memory is freed in small steps.

    /// <summary>True while compacted history still takes memory.</summary>
    public bool NeedsScrub => CompactRevision > _scrubbed;

    /// <summary>
    /// Makes every revision below <paramref name="revision"/> unreadable. <see cref="Scrub"/> frees the memory.
    /// </summary>
    public Result<CompactResult> Compact(long revision)
    {
        if (revision == 0 && CompactRevision == 0)
        {
            // Like etcd: before the first compaction, compacting at 0 succeeds and changes nothing.
            return new CompactResult(CurrentRevision);
        }

        if (revision <= CompactRevision)
        {
            return StoreError.Compacted;
        }

        if (revision > CurrentRevision)
        {
            return StoreError.FutureRevision;
        }

        CompactRevision = revision;
        return new CompactResult(CurrentRevision);
    }

    /// <summary>
    /// Frees the memory of up to <paramref name="revisionsMax"/> compacted revisions. The cost depends on the changes
    /// in them, not on the number of keys: only keys that changed since the last compaction can have versions to
    /// remove.
    /// </summary>
    public void Scrub(int revisionsMax)
    {
        if (!NeedsScrub)
        {
            return;
        }

        var stop = Math.Min(CompactRevision, _scrubNext + revisionsMax - 1);
        for (; _scrubNext <= stop; _scrubNext++)
        {
            foreach (var change in _log[_scrubNext])
            {
                ScrubKey(change.Kv.Key);
            }
        }

        if (_scrubNext > CompactRevision)
        {
            // The last write's changes still reference the pairs that they replaced.
            _log.ForgetPrevious(CompactRevision);
            ForgetChanges();

            // A tombstone at the compacted revision is kept for watchers from there; the next compaction visits it
            // again.
            _scrubbed = CompactRevision;
            _scrubNext = Math.Max(FirstWriteRevision, CompactRevision);
        }

        _log.TrimBefore(_scrubNext);
    }

    private void ScrubKey(Bytes key)
    {
        if (_keys.Find(key) is { } index)
        {
            _keptBytes -= index.Compact(CompactRevision);
            if (index.IsEmpty)
            {
                _keys.Remove(index);
            }
        }
    }

    // --- Exports and restores the whole retained history, for hashes, backups and new members.

    /// <summary>Collects the retained changes of up to <paramref name="keysMax"/> keys.</summary>
    /// <param name="from">The first key, inclusive.</param>
    /// <param name="revision">The last revision to include.</param>
    /// <param name="keysMax">At least 1.</param>
    /// <param name="events">The list to append to.</param>
    /// <returns>The key to continue from; null at the end.</returns>
    public Bytes? Collect(Bytes from, long revision, int keysMax, List<Event> events)
    {
        var cursor = _keys.Seek(from);
        while (cursor.TryNext(out var index))
        {
            if (keysMax-- == 0)
            {
                return index.Key;
            }

            index.CopyTo(events, CompactRevision, revision);
        }

        return null;
    }

    /// <summary>Loads a snapshot; the store must be new.</summary>
    /// <exception cref="InvalidDataException">A revision is missing in the snapshot.</exception>
    public void Restore(StoreSnapshot snapshot)
    {
        Invariant.Holds(CurrentRevision == 1, "Only a new store is restored.");

        CompactRevision = _scrubbed = snapshot.CompactRevision;
        CurrentRevision = snapshot.Revision;
        foreach (var lease in snapshot.Leases)
        {
            Leases.Add(new Lease(lease.Id, lease.Seconds, lease.Grant));
        }

        Leases.Grants = snapshot.Grants;

        // Snapshots of earlier releases have previous pairs that were compacted.
        var first = _scrubNext = Math.Max(FirstWriteRevision, CompactRevision);
        var events = snapshot.Events.Select(change => change.After(CompactRevision));
        foreach (var change in events)
        {
            var index = _keys.Find(change.Kv.Key) ?? new KeyIndex(change.Kv.Key);
            Leases.Move(index.Key, index.Live?.Lease ?? 0, change.Kv.Lease);

            _keys.Append(index, change);
            _keptBytes += change.Kv.KeptBytes;
        }

        _log = new EventLog(first, _scale.HistorySegment);
        if (first == CompactRevision && events.All(change => change.Revision.Main != first))
        {
            // etcd retains no delete at the compacted revision, so that revision may have no changes left.
            _log.Append([]);
        }

        var written = events.Where(change => change.Revision.Main >= first).OrderBy(change => change.Revision);
        foreach (var changes in written.GroupBy(change => change.Revision.Main))
        {
            if (changes.Key != _log.Next)
            {
                throw new InvalidDataException($"The snapshot has nothing of revision {_log.Next}.");
            }

            _log.Append(changes.ToArray());
        }

        if (_log.Next != CurrentRevision + 1)
        {
            throw new InvalidDataException($"The snapshot should reach revision {CurrentRevision}, and does not.");
        }
    }
}
