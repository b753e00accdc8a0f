using Vigil.Seams;

namespace Vigil.Core;

/// <summary>Changes the store, and passes each change to the watchers before it releases the store's lock.</summary>
internal sealed class StoreWriter(
    StoreLock storeLock, MvccStore mvcc, WatchDelivery delivery, ReadPins pins, StoreOptions options)
{
    /// <summary>Called under the lock with the changes of each revision. Only the simulator sets it.</summary>
    public Action<ReadOnlySpan<Event>>? OnWritten { get; set; }

    /// <inheritdoc cref="WatchableStore.Execute"/>
    public CommandResult Execute(StoreCommand command) => command switch
    {
        WriteCommand { Op: PutOp or DeleteRangeOp or TxnOp } write => Execute(write.Op),
        CompactCommand compact => CommandResult.Of(ExecuteCompaction(compact.Revision)),
        GrantLeaseCommand grant => Write(grant, static (store, lease) => store.GrantLease(lease.Id, lease.Seconds)),
        RevokeLeaseCommand revoke => Write(revoke, static (store, lease) => store.RevokeLease(lease.Id, lease.Grant)),
        _ => throw Invariant.Unreachable("Unknown kind of command."),
    };

    /// <inheritdoc cref="WatchableStore.Execute"/>
    public CommandResult Execute(Op op) => Write(
        (op, operands: Operands.Read(op, storeLock, mvcc, pins)),
        static (store, write) => store.Writes.Execute(write.op, write.operands));

    /// <summary>Begins an epoch, which names the following revisions.</summary>
    /// <param name="id">See <see cref="Epoch.Id"/>.</param>
    /// <param name="first">The revision to skip to; null to continue with the next revision.</param>
    /// <param name="doubted">See <see cref="Epoch.Doubted"/>.</param>
    public void BeginEpoch(long id, long? first = null, long doubted = 0)
    {
        using (storeLock.Enter())
        {
            var current = mvcc.CurrentRevision;
            mvcc.Keyspace.Begin(new Epoch(id, current, first ?? (current + 1), Math.Clamp(doubted, 0, current - 1)));
            if (first is not null)
            {
                delivery.CancelSkipped();
            }
        }
    }

    /// <summary>
    /// Replaces the store's content with a snapshot. Existing watchers stay: they receive what they missed from the
    /// snapshot's history, or are canceled if it was compacted.
    /// </summary>
    /// <param name="keyspace">Of the same history, and not older than this store.</param>
    public void Install(Keyspace keyspace)
    {
        using (storeLock.Enter())
        {
            var before = mvcc.CurrentRevision;
            Invariant.Holds(keyspace.CurrentRevision >= before, "The snapshot is older than the store.");
            mvcc.Replace(keyspace);
            delivery.FallBehind(before + 1);
            delivery.CancelSkipped();
        }
    }

    private Result<CompactResult> ExecuteCompaction(long revision)
    {
        using (storeLock.Enter())
        {
            var result = mvcc.Compactor.Compact(revision);
            if (result.IsOk)
            {
                delivery.CancelCompacted();
            }

            return result;
        }
    }

    private CommandResult Write<TOp, T>(TOp op, Func<MvccStore, TOp, Result<T>> write)
        where T : class
    {
        using (storeLock.Enter())
        {
            mvcc.ThrowIfFailed();
            var before = mvcc.CurrentRevision;
            try
            {
                var result = CommandResult.Of(write(mvcc, op));
                var written = mvcc.CurrentRevision > before ? mvcc.CurrentRevision : (long?)null;
                if (written is not null)
                {
                    OnWritten?.Invoke([.. mvcc.Keyspace.LastChanges]);
                    delivery.Notify();
                    if (mvcc.Compactor.NeedsScrub)
                    {
                        mvcc.Compactor.Scrub(options.ScrubRevisionsMax);
                    }

                    mvcc.Keyspace.ForgetChanges();
                }

                return result.Value is OpResult done && UnreadResult.IsIn(done)
                    ? result with
                    {
                        Value = new UnreadAnswer(storeLock, mvcc, pins, options, done) { Written = written },
                    }
                    : result;
            }
            catch (Exception e) when (mvcc.Keyspace.IsWriting || mvcc.CurrentRevision > before)
            {
                mvcc.Fail(e);
                throw;
            }
        }
    }
}
