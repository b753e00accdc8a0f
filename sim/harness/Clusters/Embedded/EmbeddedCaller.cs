using Vigil.Core;
using Vigil.Embedded;
using Vigil.Model;
using Vigil.Replica;
using Vigil.Server.Mapping;
using static Vigil.Sim.Harness.ModelMapping;

namespace Vigil.Sim.Harness;

/// <summary>Runs a client's script on an embedded store. After a crash, it continues with the next step.</summary>
/// <remarks>Steps for operators and leases are skipped. <c>EmbeddedApiTest</c> checks leases.</remarks>
internal sealed class EmbeddedCaller(
    int number, ClientScript script, EmbeddedApp app, HistoryRecorder history, Action<Law, string> fail)
    : ScriptRunner(number, script, history, new LeaseBook())
{
    private CancellationTokenSource _cancellation = new();
    private VigilStore? _store;

    /// <summary>The pause after each step.</summary>
    public TimeSpan ThinkTime { get; init; }

    public List<EmbeddedConsumer> Consumers { get; } = [];

    /// <summary>The script's task in the current process.</summary>
    public Task Running { get; private set; } = Task.CompletedTask;

    /// <inheritdoc/>
    protected override bool IsStopping => app.IsStopping;

    private VigilStore Store => _store ?? throw new InvalidOperationException("The store did not open.");

    /// <summary>Continues the script and the watches on a store that was just opened.</summary>
    public void Continue(VigilStore store)
    {
        (_store, _cancellation) = (store, new CancellationTokenSource());
        Consumers.ForEach(consumer => consumer.Start(store));
        Running = app.Process.Spawn($"client {Number}", RunScriptAsync);
    }

    /// <summary>Cancels the current call and all watches. The watches resume after a pause.</summary>
    public void Cancel(TimeSpan pause)
    {
        var current = _cancellation;
        _cancellation = new CancellationTokenSource();
        current.Cancel();
        Consumers.ForEach(consumer => consumer.Interrupt(pause));
    }

    /// <inheritdoc/>
    public override Task TakeAsync(ScriptStep step) => step switch
    {
        GetStep get => base.TakeAsync(get with { Serializable = false }),
        CompactStep { Exact: < 0 } => Task.CompletedTask,
        WatchStep { Exact: >= 0 } watch => WatchAsync(watch),
        StreamStep { Resumes: true, Watches: [var only] } => TakeAsync(only),
        _ => base.TakeAsync(step),
    };

    /// <summary>Sends a request for keys, or a compaction.</summary>
    public static async Task<Response> SendAsync(VigilStore store, Request request, CancellationToken token)
    {
        OpResult result = request switch
        {
            PutRequest put => await store.PutAsync(ToApi(put).ToOp(), token),
            DeleteRangeRequest delete => await store.DeleteAsync(ToApi(delete).ToOp(), token),
            RangeRequest range => await store.GetAsync(ToApi(range).ToOp(), token),
            TxnRequest txn => await store.TxnAsync(ToApi(txn).ToOp(), token),
            _ => await store.CompactAsync(((CompactRequest)request).Revision, token),
        };
        return ToModel(result);
    }

    /// <summary>Converts a result of the store to a response of the model.</summary>
    public static Response ToModel(OpResult result)
    {
        var header = new Api.ResponseHeader { Revision = result.Revision };
        return result switch
        {
            PutResult put => FromApi(put.ToWire(header)),
            DeleteRangeResult delete => FromApi(delete.ToWire(header)),
            RangeResult range => FromApi(range.ToWire(header)),
            TxnResult txn => FromApi(txn.ToWire(header)),
            _ => new CompactResponse(result.Revision),
        };
    }

    /// <inheritdoc/>
    protected override async Task<Outcome> SendAsync(Operation operation)
    {
        var (outcome, token) = (Outcome.Unknown, _cancellation.Token);

        // A store in memory responds synchronously. Other threads may run before and after that.
        await Task.Yield();
        try
        {
            outcome = Outcome.Ok(await SendAsync(Store, operation.Request, token));
        }
        catch (StoreException rejected)
        {
            outcome = OutcomeOf(rejected.Error.ToException());
        }
        catch (Exception e) when (app.Explains(e) || (e as OperationCanceledException)?.CancellationToken == token)
        {
            // The outcome is recorded as unknown.
        }

        await Task.Yield();
        return outcome;
    }

    /// <inheritdoc/>
    protected override Task ThinkAsync() => Task.Delay(ThinkTime, app.Process.Clock);

    private async Task WatchAsync(WatchStep step)
    {
        Consumers.Add(new EmbeddedConsumer(Number, step, Requests.Of(step), app, History, fail));
        Consumers[^1].Start(Store);
        await Task.Yield();
    }
}
