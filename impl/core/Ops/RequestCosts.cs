namespace Vigil.Core;

/// <summary>Measures the stored data that a request would copy or compare, before the request is admitted.</summary>
/// <remarks>Takes the store's lock.</remarks>
internal sealed class RequestCosts(StoreLock storeLock, MvccStore mvcc)
{
    /// <summary>The most bytes of values that a request would write again, by puts that keep them.</summary>
    public long CountKeptBytes(Op op)
    {
        if (op is not PutOp { IgnoreValue: true } put)
        {
            return op is TxnOp txn ? Math.Max(txn.Success.Sum(CountKeptBytes), txn.Failure.Sum(CountKeptBytes)) : 0;
        }

        using (storeLock.Enter())
        {
            return mvcc.Keyspace.Keys.Find(put.Key)?.Live?.Version.Length ?? 0;
        }
    }

    /// <summary>Whether the pairs whose values a request may compare now take at most this many bytes.</summary>
    /// <remarks>Stops at the limit, so that its time is bounded too.</remarks>
    public bool ComparesAtMost(TxnOp request, long bytes)
    {
        return Fits(request);

        bool Fits(TxnOp txn)
        {
            foreach (var compare in txn.Compares.Where(static compare => compare.Target == CompareTarget.Value))
            {
                using (storeLock.Enter())
                {
                    if (mvcc.Writes.FindLive(compare.Range).Any(live => (bytes -= live.KeptBytes) < 0))
                    {
                        return false;
                    }
                }
            }

            return txn.Success.Concat(txn.Failure).OfType<TxnOp>().All(Fits);
        }
    }
}
