using System.Runtime.InteropServices;
using Vigil.Seams;
using Change = Vigil.Core.RevisionIndex.Change;

namespace Vigil.Core;

/// <summary>The keys and their history since the compacted revision.</summary>
/// <remarks>
/// The index is in memory, and the values are in <see cref="Segments"/>. Not thread-safe: <see cref="WatchableStore"/>
/// guards it with its lock. Source: etcd <c>server/storage/mvcc</c>.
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

    private readonly KeyTree _keys;
    private readonly StoreScale _scale;
    private readonly ValueReader _values = new();
    private RevisionIndex _log;
    private readonly List<Event> _changes = [];

    /// <summary>The keys of <see cref="_changes"/>.</summary>
    private readonly List<Change> _changed = [];
    private readonly int _opsMax;
    private bool _isWriting;
    private long _keptBytes;
    private long _valueBytes;

    /// <summary>The next revision whose keys must be scrubbed.</summary>
    private long _scrubNext = FirstWriteRevision;

    /// <summary>The number of its changes that were scrubbed for the current compacted revision.</summary>
    private int _scrubPlace;

    /// <summary>The compacted revision up to which scrubbing is complete.</summary>
    private long _scrubbed;

    /// <summary>The rest of the segment in memory that is being compacted; null if none is.</summary>
    private Queue<IndexEntry>? _moving;

    /// <param name="options">The store's limits.</param>
    /// <param name="counts">The counts of the store that this one replaces; null for a new store.</param>
    public MvccStore(StoreOptions options, OpCounts? counts = null)
    {
        Counts = counts ?? new OpCounts();
        _opsMax = options.TxnOpsMax;
        _scale = options.Scale;
        _keys = new KeyTree(_scale.IndexOrder);
        _log = new RevisionIndex(FirstWriteRevision, _scale.HistoryChunk);
        Segments = new ValueSegments(_scale);
    }

    /// <summary>The number of operations by kind.</summary>
    public OpCounts Counts { get; }

    /// <summary>The values of all versions.</summary>
    public ValueSegments Segments { get; }

    /// <summary>The revision of the last write; 1 before the first.</summary>
    public long CurrentRevision { get; private set; } = 1;

    /// <summary>Revisions below this one can't be read; 0 before the first compaction.</summary>
    public long CompactRevision { get; private set; }

    /// <summary>The changes of the last write, without previous pairs. Valid until the next write.</summary>
    public ReadOnlySpan<Event> LastChanges => CollectionsMarshal.AsSpan(_changes);

    /// <summary>The number of keys with retained versions, including deleted ones.</summary>
    public int KeyCount => _keys.Count;

    /// <summary>
    /// The size of all retained versions and of the leases, in bytes. At least the size of a snapshot.
    /// </summary>
    public long SizeBytes => _keptBytes + (Leases.Count * LeaseBytes);

    /// <summary>The part of <see cref="SizeBytes"/> that is always in memory: all but the values.</summary>
    public long IndexBytes => SizeBytes - _valueBytes;

    private long WriteRevision => CurrentRevision + 1;

    /// <summary>
    /// Throws again if a value could not be read: a write or a delivery to a watcher may have been left half done.
    /// </summary>
    public void ThrowIfFailed() => _values.ThrowIfFailed();

    /// <summary>One of <see cref="LastChanges"/>, with its previous pair.</summary>
    public Event WithPrevious(Event change)
    {
        var index = _changed[change.Revision.Sub].Index;
        return index.LiveBefore(index.Find(change.Revision)) is { } before
            ? new Event(change.Kv, _values.Read(before), change.Revision.Sub)
            : change;
    }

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
        _changed.Clear();
    }

    private void Commit()
    {
        _isWriting = false;
        if (_changes.Count > 0)
        {
            _log.Append(CollectionsMarshal.AsSpan(_changed));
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
        var previous = (op.PrevKv || op.IgnoreValue) && before is { } live ? _values.Read(live) : null;
        var value = op.IgnoreValue && previous is not null ? previous.Value : op.Value;
        var lease = op.IgnoreLease && before is not null ? before.Value.Version.Lease : op.Lease;
        var created = before?.Version.CreateRevision ?? WriteRevision;
        var version = (before?.Version.Number ?? 0) + 1;

        var kv = new KeyValue(index.Key, value, created, WriteRevision, version, lease);
        Record(index, kv);
        return new PutResult(WriteRevision, op.PrevKv ? previous : null);
    }

    private DeleteRangeResult Apply(DeleteRangeOp op)
    {
        Counts.Deletes++;
        var deleted = new List<KeyIndex>();
        if (op.Range.IsSingle)
        {
            if (_keys.Find(op.Range.Key) is { IsLive: true } index)
            {
                deleted.Add(index);
            }
        }
        else
        {
            var cursor = _keys.Seek(op.Range.Key);
            while (cursor.TryNext(out var index) && op.Range.Contains(index.Key))
            {
                if (index.IsLive)
                {
                    deleted.Add(index);
                }
            }
        }

        var before = new List<KeyValue>(op.PrevKv ? deleted.Count : 0);
        foreach (var index in deleted)
        {
            if (op.PrevKv && index.Live is { } live)
            {
                before.Add(_values.Read(live));
            }

            Record(index, KeyValue.Tombstone(index.Key, WriteRevision));
        }

        return new DeleteRangeResult(_changes.Count > 0 ? WriteRevision : CurrentRevision, deleted.Count, before);
    }

    private void Record(KeyIndex index, KeyValue kv)
    {
        var (leased, sub) = (index.Live?.Version.Lease ?? 0, _changes.Count);
        var entry = new IndexEntry(index.Key, Segments.Append(kv, sub));
        _keys.Append(index, entry.Version);
        _changes.Add(new Event(kv, prevKv: null, sub));
        _changed.Add(new Change(index, sub));
        Count(entry);
        Leases.Move(index.Key, leased, kv.Lease);
    }

    private void Count(in IndexEntry entry) =>
        (_keptBytes, _valueBytes) = (_keptBytes + entry.KeptBytes, _valueBytes + entry.Version.Length);

    // --- Reads a range of keys, at the current or an earlier revision.

    /// <summary>
    /// Begins to find the versions of a range; <see cref="Collect(FoundRange, int)"/> finds them. Filtering, sorting
    /// and reading them doesn't need the store, and so happens later.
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

    public StoreError CheckRevision(long revision) => CheckRevision(revision, CurrentRevision, CompactRevision);

    public static StoreError CheckRevision(long revision, long current, long compacted)
    {
        if (revision > current)
        {
            return StoreError.FutureRevision;
        }

        return revision > 0 && revision < compacted ? StoreError.Compacted : StoreError.None;
    }

    private FoundRange Read(RangeOp op)
    {
        Counts.Ranges++;

        // In a transaction that has already written, the current revision is the one being written.
        var now = _isWriting && _changes.Count > 0 ? WriteRevision : CurrentRevision;
        var revision = op.Revision > 0 ? op.Revision : now;

        var beyond = op.SkipsCount || op.Range.IsSingle ? 0 : ChangesAfter(revision);
        return new FoundRange(op, now, revision) { Beyond = beyond };
    }

    /// <summary>Visits up to <paramref name="keysMax"/> more keys of a range at a readable revision.</summary>
    public FoundRange Collect(FoundRange found, int keysMax)
    {
        var (range, keep) = (found.Op.Range, found.Keep);
        var cursor = _keys.Seek(found.Next ?? throw Invariant.Unreachable("A range is searched until it is complete."));
        found.Next = null;
        while (cursor.TryNext(out var index) && range.Contains(index.Key))
        {
            if (keysMax-- == 0)
            {
                found.Next = index.Key;
                break;
            }

            if (index.At(found.Revision) is { } entry && ++found.Count <= keep)
            {
                found.Entries.Add(entry);
            }

            if (range.IsSingle)
            {
                break;
            }

            Counts.Visited++;
            if (found.Count > keep && found.Beyond-- <= 0)
            {
                found.Count = found.Op.SkipsCount ? found.Count : CountByIndex(range, found.Revision);
                break;
            }
        }

        return found;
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
            count -= CountCreated(later, _log[later], range);
        }

        return _isWriting && revision <= CurrentRevision
            ? count - CountCreated(WriteRevision, CollectionsMarshal.AsSpan(_changed), range)
            : count;
    }

    /// <summary>The number of keys of a range that changes have created, less those that they have deleted.</summary>
    private int CountCreated(long revision, ReadOnlySpan<Change> changes, KeyRange range)
    {
        var created = 0;
        foreach (var (index, sub) in changes)
        {
            Counts.Visited++;
            if (range.Contains(index.Key))
            {
                var version = index.Versions[index.Find(new Revision(revision, sub))];
                created += version.Number == 1 ? 1 : version.IsTombstone ? -1 : 0;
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
            return compare.HoldsFor(_keys.Find(compare.Range.Key)?.Live is { } only ? Operand(only) : null);
        }

        var isAny = false;
        var cursor = _keys.Seek(compare.Range.Key);
        while (cursor.TryNext(out var index) && compare.Range.Contains(index.Key))
        {
            if (index.Live is { } live)
            {
                isAny = true;
                if (!compare.HoldsFor(Operand(live)))
                {
                    return false;
                }
            }
        }

        return isAny || compare.HoldsFor(null);

        KeyValue Operand(IndexEntry entry) =>
            compare.Target == CompareTarget.Value ? _values.Read(entry) : entry.With(default);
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
                RangeOp range => Collect(Read(range), int.MaxValue).Arrange(_values),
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
            if (_keys.Find(key) is { IsLive: true } index)
            {
                Record(index, KeyValue.Tombstone(index.Key, WriteRevision));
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

    // --- Serves watchers that are behind.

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
                var revision = versions[i].ModRevision;
                var isCut = stepsMax-- <= 0 && versions[i - 1].ModRevision != revision;
                if (isCut || !Offer(watcher, index, i))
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
            foreach (var (index, sub) in _log[revision])
            {
                if (watcher.Options.Range.Contains(index.Key)
                    && !Offer(watcher, index, index.Find(new Revision(revision, sub))))
                {
                    return revision;
                }
            }
        }

        return last + 1;
    }

    private bool Offer(Watcher watcher, KeyIndex index, int place)
    {
        var version = index.Versions[place];
        if (!watcher.Wants(version.IsTombstone ? EventType.Delete : EventType.Put))
        {
            return true;
        }

        // The same before and after the memory is freed, as on every other member.
        var hasPrevious = watcher.WantsPrevious && version.ModRevision > CompactRevision;
        var previous = hasPrevious && index.LiveBefore(place) is { } before ? _values.Read(before) : null;
        var kv = _values.Read(new IndexEntry(index.Key, version));
        return watcher.Buffer.TryAdd(new Event(kv, previous, version.Sub));
    }

    // --- Compaction: revisions become unreadable at once, and their memory is freed in small steps.

    /// <summary>True while compacted history still takes memory.</summary>
    public bool NeedsScrub => CompactRevision > _scrubbed || _moving is not null;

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

        (CompactRevision, _scrubPlace) = (revision, 0);
        return new CompactResult(CurrentRevision);
    }

    /// <summary>
    /// Frees the memory of up to <paramref name="revisionsMax"/> compacted revisions. The cost depends on the changes
    /// in them, not on the number of keys: only keys that changed since the last compaction can have versions to
    /// remove. After that, each call moves as many versions out of a segment in memory that is mostly garbage.
    /// </summary>
    public void Scrub(int revisionsMax)
    {
        if (CompactRevision > _scrubbed)
        {
            ScrubRevisions(revisionsMax);
        }

        if (CompactRevision == _scrubbed)
        {
            CompactSegment(revisionsMax);
        }
    }

    /// <summary>Appends a version again, if it is still needed where it was read.</summary>
    public void Move(KeyValue kv, in KeyVersion from)
    {
        if (Locate(kv.Key, from) is var (index, place))
        {
            index.Replace(place, Segments.Append(kv, from.Sub));
            Segments.Free(new IndexEntry(kv.Key, from));
        }
    }

    private (KeyIndex Index, int Place)? Locate(Bytes key, in KeyVersion version) =>
        _keys.Find(key) is { } index && index.Find(version.Revision) is >= 0 and var place
        && index.Versions[place].Segment == version.Segment
            ? (index, place)
            : null;

    private void CompactSegment(int versionsMax)
    {
        var bytes = 0L;
        while (versionsMax-- > 0 && bytes < _scale.MovedAtOnce && _moving?.TryDequeue(out var entry) == true)
        {
            if (!entry.Version.Segment.IsInMemory)
            {
                // It was flushed since, and is compacted outside the lock.
                _moving = null;
            }
            else if (Locate(entry.Key, entry.Version) is not null)
            {
                Move(_values.Read(entry), entry.Version);
                bytes += entry.KeptBytes;
            }
        }

        if (_moving is null or { Count: 0 })
        {
            _moving = Segments.FindWastefulInMemory() is { } next ? new Queue<IndexEntry>(next.ReadIndex()) : null;
        }
    }

    private void ScrubRevisions(int revisionsMax)
    {
        var stop = Math.Min(CompactRevision, _scrubNext + revisionsMax - 1);

        // Revisions may be large, so the changes are limited too. A write frees more than it adds.
        var left = Math.Max(Math.Min(_scale.ScrubbedAtOnce, revisionsMax + 8L), 2 * _changes.Count);
        while (_scrubNext <= stop && left > 0)
        {
            var changes = _log[_scrubNext];
            for (; _scrubPlace < changes.Length && left > 0; _scrubPlace++, left--)
            {
                ScrubKey(changes[_scrubPlace].Index);
            }

            (_scrubNext, _scrubPlace) = _scrubPlace < changes.Length ? (_scrubNext, _scrubPlace) : (_scrubNext + 1, 0);
        }

        if (_scrubNext > CompactRevision)
        {
            // The last write's changes may reference keys that were removed.
            ForgetChanges();

            // A tombstone at the compacted revision is kept for watchers from there; the next compaction visits it
            // again.
            _scrubbed = CompactRevision;
            _scrubNext = Math.Max(FirstWriteRevision, CompactRevision);
        }

        _log.TrimBefore(_scrubNext);
    }

    private void ScrubKey(KeyIndex index)
    {
        if (!index.IsEmpty)
        {
            var freed = index.Compact(CompactRevision, Segments);
            (_keptBytes, _valueBytes) = (_keptBytes - freed.Kept, _valueBytes - freed.Values);
            if (index.IsEmpty)
            {
                _keys.Remove(index.Key);
            }
        }
    }

    // --- Exports and restores the whole retained history, for hashes, backups and new members.

    /// <summary>Collects the retained changes of up to <paramref name="keysMax"/> keys.</summary>
    /// <param name="from">The first key, inclusive.</param>
    /// <param name="revision">The last revision to include.</param>
    /// <param name="keysMax">At least 1.</param>
    /// <param name="entries">The list to append to.</param>
    /// <returns>The key to continue from; null at the end.</returns>
    public Bytes? Collect(Bytes from, long revision, int keysMax, List<IndexEntry> entries)
    {
        var cursor = _keys.Seek(from);
        while (cursor.TryNext(out var index))
        {
            if (keysMax-- == 0)
            {
                return index.Key;
            }

            index.CopyTo(entries, CompactRevision, revision);
        }

        return null;
    }

    /// <summary>Builds the index of a new store from segments, which no other store may have.</summary>
    /// <exception cref="InvalidDataException">A revision is missing in the snapshot.</exception>
    public void Restore(Manifest manifest)
    {
        Invariant.Holds(CurrentRevision == 1, "Only a new store is restored.");

        var mark = manifest.Mark;
        CompactRevision = _scrubbed = mark.CompactRevision;
        CurrentRevision = mark.Revision;
        foreach (var lease in mark.Leases)
        {
            Leases.Add(new Lease(lease.Id, lease.Seconds, lease.Grant));
        }

        Leases.Grants = mark.Grants;
        foreach (var state in manifest.Segments)
        {
            Segments.Add(state.Segment);
        }

        _scrubNext = Math.Max(FirstWriteRevision, CompactRevision);
        var (revisions, keys) = (new List<Revision>(), new List<KeyIndex>());
        foreach (var index in manifest.ReadKeys())
        {
            index.Compact(CompactRevision, Segments);
            foreach (var version in index.Versions)
            {
                Count(new IndexEntry(index.Key, version));
                if (version.ModRevision >= _scrubNext)
                {
                    revisions.Add(version.Revision);
                    keys.Add(index);
                }
            }

            if (!index.IsEmpty)
            {
                _keys.Add(index);
                Leases.Move(index.Key, 0, index.Live?.Version.Lease ?? 0);
            }
        }

        RestoreLog(CollectionsMarshal.AsSpan(revisions), CollectionsMarshal.AsSpan(keys));
    }

    private void RestoreLog(Span<Revision> revisions, Span<KeyIndex> keys)
    {
        revisions.Sort(keys);
        _log = new RevisionIndex(_scrubNext, _scale.HistoryChunk);
        if (_scrubNext == CompactRevision && (revisions.IsEmpty || revisions[0].Main != _scrubNext))
        {
            // etcd retains no delete at the compacted revision, so that revision may have no changes left.
            _log.Append([]);
        }

        var changes = new List<Change>();
        for (var i = 0; i < revisions.Length; changes.Clear())
        {
            for (; i < revisions.Length && revisions[i].Main == _log.Next; i++)
            {
                changes.Add(new Change(keys[i], revisions[i].Sub));
            }

            if (changes.Count == 0)
            {
                throw new InvalidDataException($"The snapshot has nothing of revision {_log.Next}.");
            }

            _log.Append(CollectionsMarshal.AsSpan(changes));
        }

        if (_log.Next != CurrentRevision + 1)
        {
            throw new InvalidDataException($"The snapshot should reach revision {CurrentRevision}, and does not.");
        }
    }
}
