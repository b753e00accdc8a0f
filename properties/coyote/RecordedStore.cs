using Vigil.Core;
using Vigil.Sim.Harness.Checks.History;
using M = Vigil.Model;

namespace Vigil.Properties.Coyote;

/// <summary>Runs the tasks of a case on a store, and records what they see for the oracle.</summary>
/// <remarks>
/// Coyote runs one task at a time, and switches only where they synchronize. So the tasks share the recorder and the
/// fields without a lock, and the order of the records is the true one.
/// </remarks>
internal sealed class RecordedStore
{
    /// <summary>The value of the last write, which is to both keys: every watch reads until it has seen it.</summary>
    public const string LastValue = "last";

    private readonly WatchableStore _store = SmallStore.Create();
    private readonly HistoryRecorder _recorder = new(TimeProvider.System);
    private long _newest = 1;
    private int _values;
    private int _busy;

    /// <summary>Runs until every watch has delivered the last write or was compacted; otherwise it deadlocks.</summary>
    public async Task<ExecutionHistory> RunAsync(StoreCase test)
    {
        for (var i = 0; i < test.Before; i++)
        {
            Put(client: 0, "a");
        }

        _busy = test.Tasks.Length;
        await Task.WhenAll(test.Tasks.Select((steps, client) => Task.Run(() => RunAsync(client, steps))).ToArray());
        return _recorder.Finish(_store.CurrentRevision, converged: true);
    }

    /// <summary>The model's form of a key or a value.</summary>
    public static M.Blob ToBlob(Bytes bytes) => M.Blob.Wrap(bytes.Span.ToArray());

    private async Task RunAsync(int client, Step[] steps)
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
        where T : OpResult
    {
        var operation = _recorder.Invoke(client, request);
        var result = call();
        if (result.IsOk)
        {
            _newest = Math.Max(_newest, result.Value.Revision);
            _recorder.Return(operation, Outcome.Ok(translate(result.Value)));
        }
        else
        {
            _recorder.Return(operation, Outcome.Refused(Enum.Parse<M.ModelError>($"{result.Error}")));
        }
    }
}
