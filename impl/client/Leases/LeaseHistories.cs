using System.Collections.Immutable;
using Google.Protobuf;
using Grpc.Core;
using Vigil.Api;

namespace Vigil.Client.Leases;

/// <summary>The writes that a store must keep for each lease that a client holds.</summary>
/// <remarks>
/// A restored backup can contain a lease without the keys that were attached to it later. Each method can be called
/// from any thread.
/// </remarks>
internal sealed class LeaseHistories
{
    /// <summary>Guards the fields below.</summary>
    private readonly object _gate = new();
    private readonly Dictionary<long, History> _held = [];

    /// <summary>The cluster that granted the latest lease.</summary>
    private ulong _clusterId;

    /// <summary>Records the writes of a lease that was just granted, until the token is canceled.</summary>
    public void Follow(long leaseId, CancellationToken ending)
    {
        lock (_gate)
        {
            _held[leaseId] = new History(_clusterId, ByteString.Empty, ImmutableSortedDictionary<long, long>.Empty);
        }

        ending.UnsafeRegister(_ => Update(leaseId, static _ => null), state: null);
    }

    /// <summary>Records a request that has succeeded, if it grants a lease or attaches a key to one.</summary>
    public void Record<TRequest, TResponse>(TRequest request, TResponse response)
    {
        switch (request, response)
        {
            case (PutRequest put, PutResponse { Header: { } header }):
                Record(put, header);
                break;
            case (TxnRequest txn, TxnResponse { Header: { } header }):
                Record(txn, header);
                break;
            case (_, LeaseGrantResponse { Header: { } header }):
                lock (_gate)
                {
                    _clusterId = header.ClusterId;
                }

                break;
        }
    }

    /// <summary>Checks that the store that renewed a lease still has its writes.</summary>
    /// <exception cref="StoreResetException">The store was reset.</exception>
    public async Task VerifyAsync(long leaseId, ResponseHeader renewal, Func<RangeRequest, Task<RangeResponse>> read)
    {
        if (Update(leaseId, static held => held) is not { } history)
        {
            return;
        }

        await new StoreMark(history.ClusterId, Revision: 0).VerifyAsync(renewal, history.Key, read);
        foreach (var (epoch, revision) in history.Revisions)
        {
            try
            {
                var present = await new StoreMark(history.ClusterId, revision, epoch)
                    .VerifyAsync(renewal, history.Key, read);
                if (present.Epoch != epoch)
                {
                    // The present epoch continues the earlier one, so later renewals need no read.
                    Update(leaseId, held => held.Revisions.GetValueOrDefault(epoch) == revision
                        ? (held with { Revisions = held.Revisions.Remove(epoch) }).With(present)
                        : held);
                }
            }
            catch (RpcException e) when (Refusals.IsDenial(e))
            {
                // A user who may only write the key can't ask for its history.
            }
        }
    }

    private void Record(TxnRequest txn, ResponseHeader header)
    {
        foreach (var op in txn.Success.Concat(txn.Failure))
        {
            if (op.RequestPut is { } put)
            {
                Record(put, header);
            }
            else if (op.RequestTxn is { } nested)
            {
                Record(nested, header);
            }
        }
    }

    private void Record(PutRequest put, ResponseHeader header)
    {
        if (put.Lease != 0)
        {
            Attach(put.Lease, put.Key, header);
        }
    }

    private void Attach(long leaseId, ByteString key, ResponseHeader header) =>
        Update(leaseId, held => held.With(header) with { Key = key });

    /// <returns>The new history; null if the lease isn't held.</returns>
    private History? Update(long leaseId, Func<History, History?> change)
    {
        lock (_gate)
        {
            return _held.Remove(leaseId, out var held) && change(held) is { } changed ? _held[leaseId] = changed : null;
        }
    }

    /// <param name="ClusterId">The cluster that granted the lease.</param>
    /// <param name="Key">A key of the lease, which its user is likely allowed to read.</param>
    /// <param name="Revisions">The last write of each epoch: a write after a restore must not hide others.</param>
    private sealed record History(ulong ClusterId, ByteString Key, ImmutableSortedDictionary<long, long> Revisions)
    {
        public History With(ResponseHeader write) => write.Revision > Revisions.GetValueOrDefault(write.Epoch)
            ? this with { Revisions = Revisions.SetItem(write.Epoch, write.Revision) }
            : this;
    }
}
