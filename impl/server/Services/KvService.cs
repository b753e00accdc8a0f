using Google.Protobuf;
using Google.Protobuf.Collections;
using Grpc.Core;
using Vigil.Api;
using Vigil.Core;
using Vigil.Replica;
using Vigil.Server.Mapping;

namespace Vigil.Server;

/// <summary>etcd's <c>KV</c> service. Errors are <see cref="EtcdErrors"/>. Thread-safe.</summary>
[BindServiceMethod(typeof(WireBinding), nameof(WireBinding.Bind))]
internal sealed class KvService : KV.KVBase
{
    private readonly LocalMember _member;
    private readonly WatchableStore _store;

    /// <summary>Creates the service for <paramref name="member"/>.</summary>
    public KvService(LocalMember member)
    {
        _member = member;
        _store = member.Store;
    }

    /// <inheritdoc/>
    public override async Task<RangeResponse> Range(RangeRequest request, ServerCallContext context)
    {
        var op = request.ToOp();
        if (!request.Serializable)
        {
            await _member.Cluster.ConfirmReadAsync(context.CancellationToken);
        }

        var memory = CreateMemory(context);
        var range = (await ReadAsync(op, () => _store.Range(op, memory), memory, context)).ValueOrThrow();
        var response = range.ToWire(_member.Header(range.Revision));
        if (request.SeenRevision > 0)
        {
            response.OldestRevision = _store.OldestRevision;
            if (_store.Contains(request.SeenEpoch, request.SeenRevision) is { } containsSeen)
            {
                response.ContainsSeen = containsSeen;
            }
        }

        return response;
    }

    /// <inheritdoc/>
    public override async Task RangeStream(
        RangeRequest request, IServerStreamWriter<RangeStreamResponse> responseStream, ServerCallContext context)
    {
        AdmitInParts(request);
        if (!request.Serializable)
        {
            await _member.Cluster.ConfirmReadAsync(context.CancellationToken);
        }

        var parts = new RangeParts(request.ToOp(), _member.Limits.RequestBytesMax);
        var memory = CreateMemory(context);

        // The hold is never renewed, so a slow client can't delay compaction beyond the bound.
        using var hold = _store.HoldHistory(request.Revision);
        while (!parts.IsOver)
        {
            var op = parts.Next;
            var part = (await ReadAsync(op, () => _store.Range(op, memory), memory, context)).ValueOrThrow();
            await responseStream.WriteAsync(
                new RangeStreamResponse { RangeResponse = parts.Take(part, _member.Header) },
                context.CancellationToken);
            memory.Release();
        }
    }

    /// <inheritdoc/>
    public override async Task<PutResponse> Put(PutRequest request, ServerCallContext context)
    {
        AdmitSize(request);
        _member.Admit(_member.CostOf(request), context);
        var put = (await WriteAsync<PutResult>(request.ToOp(), context)).ValueOrThrow();
        return put.ToWire(_member.Header(put.Revision));
    }

    /// <inheritdoc/>
    public override async Task<DeleteRangeResponse> DeleteRange(DeleteRangeRequest request, ServerCallContext context)
    {
        AdmitSize(request);
        _member.Admit();
        var delete = (await WriteAsync<DeleteRangeResult>(request.ToOp(), context)).ValueOrThrow();
        return delete.ToWire(_member.Header(delete.Revision));
    }

    /// <inheritdoc/>
    public override async Task<TxnResponse> Txn(TxnRequest request, ServerCallContext context)
    {
        AdmitSize(request);
        var op = request.ToOp();
        TxnCheck.Shape(op, _member.Limits.TxnOpsMax).ThrowIfAny();
        var reading = request.Reading();
        if (reading == TxnReading.None)
        {
            var success = CostOf(request.Success);
            var failure = CostOf(request.Failure);
            _member.Admit(Math.Max(success, failure), context);
            TxnCheck.Changes(op).ThrowIfAny();
        }

        if (reading == TxnReading.Linearizable)
        {
            await _member.Cluster.ConfirmReadAsync(context.CancellationToken);
        }

        // A read-only transaction needs no entry in the log.
        var txn = (reading == TxnReading.None
            ? await WriteAsync<TxnResult>(op, context)
            : await ReadAsync(op, context)).ValueOrThrow();
        return txn.ToWire(_member.Header(txn.Revision));
    }

    /// <inheritdoc/>
    public override async Task<CompactionResponse> Compact(CompactionRequest request, ServerCallContext context)
    {
        _member.Admit();
        var command = new CompactCommand(request.Revision);
        var result = await _member.WriteAsync<CompactResult>(command, context);

        var compact = result.ValueOrThrow();
        if (request.Physical)
        {
            await _member.ScrubAsync();
        }
        else
        {
            _member.Supervisor.Run("kv.scrub", _member.ScrubAsync);
        }

        return new CompactionResponse { Header = _member.Header(compact.Revision) };
    }

    private ResponseMemory CreateMemory(ServerCallContext context) =>
        new(_member.Memory, context) { Pins = _member.EncodesResponses ? _store.Pins : null };

    private ValueTask<Result<TxnResult>> ReadAsync(TxnOp op, ServerCallContext context)
    {
        var memory = CreateMemory(context);
        return ReadAsync(op, () => _store.Read(op, memory), memory, context);
    }

    private ValueTask<T> ReadAsync<T>(Op op, Func<T> read, ResponseMemory memory, ServerCallContext context) =>
        _member.ReadAsync(context, may => may.Op(op), read, memory);

    private async ValueTask<Result<T>> WriteAsync<T>(Op op, ServerCallContext context)
        where T : class
    {
        if (_member.Budget.CheckOperands(op) is > StoreBudget.SmallKeptBytes and var keptBytes)
        {
            _member.Admit(keptBytes, context);
        }

        var result = await _member.ProposeAsync(new WriteCommand(op), context);
        return (await CreateMemory(context).ReadAsync(result, context.CancellationToken)).As<T>();
    }

    /// <remarks>
    /// Ranges that are sorted or filtered by revisions can't be read in parts. The error texts are etcd's.
    /// </remarks>
    private static void AdmitInParts(RangeRequest request)
    {
        var isByKey = request.SortOrder == RangeRequest.Types.SortOrder.None
            || request is
            {
                SortTarget: RangeRequest.Types.SortTarget.Key,
                SortOrder: RangeRequest.Types.SortOrder.Ascend,
            };
        var hasBounds = request.MinModRevision != 0 || request.MaxModRevision != 0
            || request.MinCreateRevision != 0 || request.MaxCreateRevision != 0;
        if (!isByKey || hasBounds)
        {
            throw new RpcException(new Status(
                StatusCode.Unimplemented,
                $"RangeStream does not support {(isByKey ? "revision filters" : "custom sort orders")}"));
        }
    }

    private void AdmitSize(IMessage write)
    {
        if (write.CalculateSize() > _member.Limits.RequestBytesMax)
        {
            throw EtcdErrors.RequestTooLarge.ToException();
        }
    }

    /// <summary>
    /// The maximum size that a branch adds. For a nested transaction, the larger of its branches counts, since it is
    /// not known yet which one will run.
    /// </summary>
    private long CostOf(RepeatedField<RequestOp> branch)
    {
        var bytes = 0L;
        foreach (var op in branch)
        {
            bytes += op.RequestPut is { } put ? _member.CostOf(put)
                : op.RequestTxn is { } nested ? Math.Max(CostOf(nested.Success), CostOf(nested.Failure))
                : 0;
        }

        return bytes;
    }
}
