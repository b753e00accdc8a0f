using Vigil.Core;
using Vigil.Sim.Harness;
using Xunit;
using M = Vigil.Model;

namespace Vigil.Properties.Coyote;

/// <summary>Runs the tasks of a case on a store, and records what they see for the oracle.</summary>
/// <remarks>
/// Coyote runs one task at a time, and switches only in the store. So the tasks share the recorder and the
/// fields without a lock, and the order of the records is the true one.
/// </remarks>
internal sealed class RecordedStore
{
    /// <summary>The value of the last write, which is to both keys: every watch reads until it has seen it.</summary>
    public const string LastValue = "last";

    private const long Lease = 1;
    private const long LeaseSeconds = 3600;

    private readonly WatchableStore _store = SmallStore.Create();
    private readonly HistoryRecorder _recorder = new(TimeProvider.System);
    private long _newest = 1;
    private int _values;
    private int _busy;

    /// <summary>Runs until every watch has delivered the last write or was compacted; otherwise it deadlocks.</summary>
    public async Task<ExecutionHistory> RunAsync(StoreCase test)
    {
        var sharesStream = test.Tasks.Any(steps => steps.OfType<Step.OnSharedStream>().Any());
        using var shared = sharesStream ? new SharedStream(_store) : null;
        for (var i = 0; i < test.Before; i++)
        {
            Put(client: 0, "a");
        }

        _busy = test.Tasks.Length;
        var tasks = test.Tasks.Select((steps, client) => Task.Run(() => RunAsync(client, steps, shared)));
        await Task.WhenAll(tasks.ToArray());
        if (shared is not null)
        {
            await shared.CheckAsync(_store.CurrentRevision);
        }

        return _recorder.Finish(_store.CurrentRevision, converged: true);
    }

    /// <summary>The model's form of a key or a value.</summary>
    public static M.Blob ToBlob(Bytes bytes) => M.Blob.Wrap(bytes.Span.ToArray());

    private async Task RunAsync(int client, Step[] steps, SharedStream? shared)
    {
        RecordedWatch? watch = null;
        foreach (var step in steps)
        {
            switch (step)
            {
                case Step.Put put:
                    Put(client, put.Key);
                    break;
                case Step.PutBoth:
                    PutBoth(client, $"v{++_values}");
                    break;
                case Step.Delete delete:
                    Call(
                        client,
                        new M.DeleteRangeRequest(M.KeyRange.Of(ToBlob(delete.Key))),
                        () => _store.DeleteRange(new DeleteRangeOp(KeyRange.Exact(delete.Key))),
                        done => new M.DeleteRangeResponse(done.Revision, done.Deleted, []));
                    break;
                case Step.Compact compact:
                    var revision = Back(compact.Back);
                    Call(
                        client,
                        new M.CompactRequest(revision),
                        () => _store.Compact(revision),
                        done => new M.CompactResponse(done.Revision));
                    break;
                case Step.Watch start:
                    watch = new RecordedWatch(_store, _recorder, client, start.Key, start.Back is { } n ? Back(n) : 0);
                    break;
                case Step.Read:
                    watch?.Read();
                    break;
                case Step.Drop:
                    watch?.Drop();
                    break;
                case Step.Range range:
                    ReadAll(client, range.Back is { } back ? Back(back) : 0, () => _store);
                    break;
                case Step.OnStore onStore:
                    Call(client, onStore.Call);
                    break;
                case Step.OnSharedStream onStream:
                    shared?.Call(client, onStream.Call);
                    break;
            }
        }

        if (--_busy == 0)
        {
            PutBoth(client, LastValue);
        }

        if (watch is not null)
        {
            await watch.ReadToEndAsync();
        }
    }

    private void Call(int client, StoreCall call)
    {
        switch (call)
        {
            case StoreCall.GrantLease:
                Call(
                    client,
                    new M.LeaseGrantRequest(Lease, LeaseSeconds),
                    () => _store.GrantLease(Lease, LeaseSeconds),
                    done => new M.LeaseGrantResponse(done.Revision, done.Lease.Id, done.Lease.Seconds));
                break;
            case StoreCall.ApplyLeasedPut:
                var value = $"v{++_values}";
                Call(
                    client,
                    new M.PutRequest(ToBlob("a"), ToBlob(value)) { Lease = Lease },
                    () => _store.Apply(new WriteCommand(new PutOp("a", value) { Lease = Lease })).As<PutResult>(),
                    done => new M.PutResponse(done.Revision, null));
                break;
            case StoreCall.RevokeLease:
                Call(
                    client,
                    new M.LeaseRevokeRequest(Lease),
                    () => _store.RevokeLease(Lease),
                    done => new M.LeaseRevokeResponse(done.Revision));
                break;
            case StoreCall.FindLease:
                Assert.True(_store.FindLease(Lease) is null or { Seconds: LeaseSeconds, Keys.Count: <= 1 });
                break;
            case StoreCall.ListLeases:
                Assert.True(_store.ListLeases() is [] or [{ Id: Lease }]);
                break;
            case StoreCall.Scrub:
                _store.Scrub(revisionsMax: 1);
                break;
            case StoreCall.ReadSnapshot:
                ReadAll(client, revision: 0, () => new WatchableStore(_store.ReadSnapshot().Value));
                break;
            case StoreCall.Hash:
                ReadRevision(client, () => _store.Hash().Value.Revision);
                break;
            case StoreCall.ReadStats:
                ReadRevision(client, () => _store.ReadStats().Revision);
                break;
            case StoreCall.CurrentRevision:
                ReadRevision(client, () => _store.CurrentRevision);
                break;
            case StoreCall.CompactRevision:
                Assert.True(_store.CompactRevision <= _store.CurrentRevision);
                break;
            case StoreCall.SizeBytes:
                Assert.True(_store.SizeBytes >= 0);
                break;
        }
    }

    private void ReadAll(int client, long revision, Func<WatchableStore> source) => Call(
        client,
        new M.RangeRequest(M.KeyRange.All) { Revision = revision },
        () => source().Range(new RangeOp(KeyRange.All) { Revision = revision }),
        done => new M.RangeResponse(done.Revision, [.. done.Kvs.Select(WatchMapping.ToModel)], done.Count, done.More));

    /// <summary>Records a revision as the read of a missing key, which the oracle orders with the writes.</summary>
    private void ReadRevision(int client, Func<long> read)
    {
        var operation = _recorder.Invoke(client, new M.RangeRequest(M.KeyRange.Of(ToBlob("missing"))));
        _recorder.Return(operation, Outcome.Ok(new M.RangeResponse(read(), [], Count: 0, More: false)));
    }

    private long Back(int revisions) => Math.Max(1, _newest - revisions);

    private void Put(int client, string key)
    {
        var value = $"v{++_values}";
        Call(
            client,
            new M.PutRequest(ToBlob(key), ToBlob(value)),
            () => _store.Put(new PutOp(key, value)),
            done => new M.PutResponse(done.Revision, null));
    }

    private void PutBoth(int client, string value) => Call(
        client,
        new M.TxnRequest
        {
            Success = [new M.PutRequest(ToBlob("a"), ToBlob(value)), new M.PutRequest(ToBlob("b"), ToBlob(value))],
        },
        () => _store.Txn(new TxnOp([], [new PutOp("a", value), new PutOp("b", value)], [])),
        done => new M.TxnResponse(
            done.Revision, done.Succeeded, [.. done.Responses.Select(put => new M.PutResponse(put.Revision, null))]));

    private void Call<T>(int client, M.Request request, Func<Result<T>> call, Func<T, M.Response> translate)
        where T : class
    {
        var operation = _recorder.Invoke(client, request);
        var result = call();
        if (result.IsOk)
        {
            var response = translate(result.Value);
            _newest = Math.Max(_newest, response.Revision);
            _recorder.Return(operation, Outcome.Ok(response));
        }
        else
        {
            _recorder.Return(operation, Outcome.Refused(Enum.Parse<M.ModelError>($"{result.Error}")));
        }
    }
}
