namespace Vigil.Core;

/// <summary>Executes puts, deletes and transactions. Each is validated, and creates at most one revision.</summary>
/// <remarks>
/// Results have an <see cref="UnreadResult"/> in place of key-value pairs, so that executing costs the same whatever is
/// returned. Guarded by the store's lock. Source: etcd <c>server/etcdserver/txn</c>.
/// </remarks>
internal sealed class TxnExecutor(Keyspace keyspace, RangeReader ranges, OpCounts counts, int maxOps)
{
    /// <summary>Those of the request that is being executed or searched; null for none.</summary>
    private Operands? _operands;

    /// <summary>Whether the values for comparisons are noted, and not read.</summary>
    private bool _isSearching;

    /// <summary>Executes a put, a delete or a transaction.</summary>
    /// <param name="op">The request.</param>
    /// <param name="operands">Read just before. What has changed since is read under the lock.</param>
    public Result<OpResult> Execute(Op op, Operands? operands = null)
    {
        (_operands, _isSearching) = (operands, false);
        var result = op switch
        {
            PutOp put => Put(put),
            DeleteRangeOp delete => DeleteRange(delete),
            _ => Txn((TxnOp)op),
        };
        _operands = null;
        return result;
    }

    /// <summary>Notes the values that a request needs next. Changes nothing.</summary>
    public void FindOperands(Op op, Operands operands)
    {
        (_operands, _isSearching) = (operands, true);
        var plan = op is not TxnOp txn ? new Plan(true, [op], [])
            : TxnCheck.Txn(txn, maxOps) == StoreError.None ? Decide(txn)
            : null;
        if (plan is not null && !operands.AreMissing)
        {
            NoteKept(plan, operands);
        }

        _operands = null;
    }

    /// <summary>The current versions of the keys in a range, in order.</summary>
    public IEnumerable<IndexEntry> FindLive(KeyRange range)
    {
        var cursor = keyspace.Keys.Seek(range.Key, KeyFilter.Live);
        while (cursor.TryNext(out var index) && range.Contains(index.Key))
        {
            if (index.Live is { } live)
            {
                yield return live;
            }
        }
    }

    private void NoteKept(Plan plan, Operands operands)
    {
        foreach (var put in plan.Ops.OfType<PutOp>().Where(static put => put.IgnoreValue))
        {
            if (keyspace.Keys.Find(put.Key)?.Live is { Version.Segment.IsInMemory: false } live)
            {
                operands.Note(live);
            }
        }

        plan.Nested.ForEach(nested => NoteKept(nested, operands));
    }

    private Result<OpResult> Put(PutOp op)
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

        keyspace.Begin();
        var result = Apply(op);
        keyspace.Commit();
        return result;
    }

    private Result<OpResult> DeleteRange(DeleteRangeOp op)
    {
        if (op.Range.Key.IsEmpty)
        {
            return StoreError.EmptyKey;
        }

        keyspace.Begin();
        var result = Apply(op);
        keyspace.Commit();
        return result;
    }

    private StoreError CheckPut(PutOp op) =>
        (op.IgnoreValue || op.IgnoreLease) && keyspace.Keys.Find(op.Key)?.Live is null
            ? StoreError.KeyNotFound
            : StoreError.None;

    private StoreError CheckLease(PutOp op) =>
        op.Lease == 0 || keyspace.Leases.Find(op.Lease) is not null ? StoreError.None : StoreError.LeaseNotFound;

    private OpResult Apply(PutOp op)
    {
        counts.Puts++;
        var index = keyspace.Keys.FindOrAdd(op.Key);
        var before = index.Live;
        var previous = op.PrevKv && before is not null ? Previous(KeyRange.Exact(op.Key)) : null;
        var value = op.IgnoreValue && before is { } live
            ? _operands?.FindKept(live) ?? keyspace.Values.CopyValue(live)
            : op.Value;
        var lease = op.IgnoreLease && before is not null ? before.Value.Version.Lease : op.Lease;
        var created = before?.Version.CreateRevision ?? keyspace.WriteRevision;
        var version = (before?.Version.Number ?? 0) + 1;

        var kv = new KeyValue(op.Key, value, created, keyspace.WriteRevision, version, lease);
        keyspace.Record(index, kv);
        var result = new PutResult(keyspace.WriteRevision, PrevKv: null);
        return previous is null ? result : new UnreadResult(previous, result);
    }

    /// <summary>The pairs of a range as they are now, before it is changed.</summary>
    private FoundRange Previous(KeyRange range) =>
        new(new RangeOp(range), keyspace.LatestRevision, keyspace.NextChange);

    private OpResult Apply(DeleteRangeOp op)
    {
        counts.Deletes++;
        var single = op.Range.IsSingle ? keyspace.Keys.Find(op.Range.Key) : null;
        var deleted = !op.Range.IsSingle ? (int)keyspace.Keys.CountLive(op.Range) : single is { IsLive: true } ? 1 : 0;
        var previous = op.PrevKv && deleted > 0 ? Previous(op.Range) : null;
        if (single is { IsLive: true } found)
        {
            keyspace.Delete(found);
        }
        else if (deleted > 0)
        {
            keyspace.LastChanges.Expect(deleted);
            var cursor = keyspace.Keys.Seek(op.Range.Key, KeyFilter.Live);
            while (cursor.TryNext(out var index) && op.Range.Contains(index.Key))
            {
                if (index.IsLive)
                {
                    keyspace.Delete(index);
                }
            }
        }

        var result = new DeleteRangeResult(keyspace.LatestRevision, deleted, PrevKvs: []);
        return previous is null ? result : new UnreadResult(previous, result);
    }

    // --- Transactions: evaluate the comparisons, validate the operations, then write.

    private Result<OpResult> Txn(TxnOp txn)
    {
        var error = TxnCheck.Txn(txn, maxOps);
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

        counts.Txns++;
        if (!plan.Writes)
        {
            return Apply(plan);
        }

        keyspace.Begin();
        var result = Apply(plan);
        keyspace.Commit();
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
        if (_isSearching && _operands is not null && compare.Target == CompareTarget.Value)
        {
            return _operands.Note(compare, FindLive(compare.Range), keyspace.CurrentRevision);
        }

        var isAny = false;
        foreach (var live in FindLive(compare.Range))
        {
            isAny = true;
            if (!Holds(compare, live))
            {
                return false;
            }
        }

        return isAny || compare.HoldsFor(null);
    }

    private bool Holds(Compare compare, in IndexEntry live) => compare.Target == CompareTarget.Value
        ? _operands?.Holds(compare, live) ?? compare.HoldsFor(keyspace.Values.Read(live))
        : compare.HoldsFor(live.With(default));

    private StoreError Check(Plan plan)
    {
        var next = 0;
        foreach (var op in plan.Ops)
        {
            var error = op switch
            {
                PutOp put => CheckPut(put) is var missing and not StoreError.None ? missing : CheckLease(put),
                RangeOp range => keyspace.CheckRevision(range.Revision),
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
                RangeOp range => new UnreadResult(ranges.Read(range)),
                _ => Apply(plan.Nested[next++]),
            });
        }

        return new TxnResult(keyspace.LatestRevision, plan.Succeeded, responses);
    }

    /// <summary>The operations that a transaction will run, after its comparisons were evaluated.</summary>
    private sealed record Plan(bool Succeeded, IReadOnlyList<Op> Ops, List<Plan> Nested)
    {
        public bool Writes => Ops.Any(static op => op is PutOp or DeleteRangeOp) || Nested.Exists(static p => p.Writes);
    }
}
