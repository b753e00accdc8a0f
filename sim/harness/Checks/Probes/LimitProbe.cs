using Google.Protobuf;
using Grpc.Core;
using Vigil.Api;
using Vigil.Server;

namespace Vigil.Sim.Harness.Checks.Probes;

/// <summary>Sends requests at the limits of their size, and one byte above. Nothing is written.</summary>
internal sealed class LimitProbe(CallInvoker server, ExpectedCalls calls, ServerLimits limits)
{
    /// <summary>An ID that no lease of an execution has, because those are counted from 1.</summary>
    private const long NoLease = 1L << 40;

    private static readonly ByteString Key = ByteString.CopyFromUtf8("probe");

    private readonly KV.KVClient _kv = new(server);

    /// <summary>Sends all requests.</summary>
    public async Task RunAsync()
    {
        var key = new PutRequest { Key = ByteString.CopyFrom(new byte[limits.KeyBytesMax]), Lease = NoLease };
        await RefuseAsync(key, EtcdErrors.LeaseNotFound);
        key.Key = ByteString.CopyFrom(new byte[limits.KeyBytesMax + 1]);
        await RefuseAsync(key, EtcdErrors.RequestTooLarge);
        var most = new PutRequest { Key = Key, Lease = NoLease };
        most.Value = ByteString.CopyFrom(new byte[limits.RequestBytesMax / 2]);
        most.Value = ByteString.CopyFrom(new byte[most.Value.Length + limits.RequestBytesMax - most.CalculateSize()]);
        await RefuseAsync(most, EtcdErrors.LeaseNotFound);
        most.Value = ByteString.CopyFrom(new byte[most.Value.Length + 1]);
        await RefuseAsync(most, EtcdErrors.RequestTooLarge);

        // The limit also applies to requests that store nothing.
        var end = ByteString.CopyFrom(new byte[limits.RequestBytesMax]);
        await calls.RefuseAsync(
            to => _kv.DeleteRangeAsync(new DeleteRangeRequest { Key = Key, RangeEnd = end }, to),
            EtcdErrors.RequestTooLarge);
        await RefuseAsync(
            new TxnRequest { Compare = { new Compare { Key = Key, RangeEnd = end } } }, EtcdErrors.RequestTooLarge);
    }

    private Task RefuseAsync(PutRequest put, EtcdError refusal) =>
        calls.RefuseAsync(to => _kv.PutAsync(put, to), refusal);

    private Task RefuseAsync(TxnRequest txn, EtcdError refusal) =>
        calls.RefuseAsync(to => _kv.TxnAsync(txn, to), refusal);
}
