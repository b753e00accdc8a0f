using Vigil.Core;
using Vigil.Embedded;
using Vigil.Model;
using Vigil.Server.Mapping;
using Vigil.Sim.Harness.Checks.History;
using Vigil.Sim.Harness.Checks.Oracle;
using Vigil.Sim.Harness.Clusters.Clients;
using Vigil.Sim.Harness.Workloads;
using static Vigil.Sim.Harness.Clusters.Clients.ModelMapping;

namespace Vigil.Sim.Harness.Clusters.Embedded;

/// <summary>Runs a client's script on an embedded store. After a crash, it continues with the next step.</summary>
/// <remarks>Steps for operators and leases are skipped. <c>EmbeddedApiTest</c> checks leases.</remarks>
internal sealed class EmbeddedCaller(
    int number, ClientScript script, EmbeddedApp app, HistoryRecorder history, Action<Law, string> fail)
{
    private readonly Queue<ScriptStep> _steps = new(script.Steps);
    private readonly ClientKnowledge _knowledge = new(number, new LeaseBook());
    private CancellationTokenSource _cancellation = new();

    /// <summary>The pause after each step.</summary>
    public TimeSpan ThinkTime { get; init; }

    public List<EmbeddedConsumer> Consumers { get; } = [];

    /// <summary>The script's task in the current process.</summary>
    public Task Running { get; private set; } = Task.CompletedTask;

    /// <summary>Continues the script and the watches on a store that was just opened.</summary>
    public void Continue(VigilStore store)
    {
        _cancellation = new CancellationTokenSource();
        Consumers.ForEach(consumer => consumer.Start(store));
        Running = app.Process.Spawn($"client {number}", () => RunAsync(store));
    }

    /// <summary>Cancels the current call and all watches. The watches resume after a pause.</summary>
    public void Cancel(TimeSpan pause)
    {
        var current = _cancellation;
        _cancellation = new CancellationTokenSource();
        current.Cancel();
        Consumers.ForEach(consumer => consumer.Interrupt(pause));
    }

    /// <summary>Sends a request, and records it with its outcome.</summary>
    public async Task<Outcome> CallAsync(VigilStore store, Request request)
    {
        var (operation, outcome, token) = (history.Invoke(number, request), Outcome.Unknown, _cancellation.Token);

        // A store in memory responds synchronously. Other threads may run before and after that.
        await Task.Yield();
        try
        {
            outcome = Outcome.Ok(await SendAsync(store, request, token));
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
        history.Return(operation, outcome);
        _knowledge.Learn(request, outcome);
        return outcome;
    }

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

    private async Task RunAsync(VigilStore store)
    {
        while (!app.IsStopping && _steps.TryDequeue(out var step))
        {
            await (step switch
            {
                PutStep put => CallAsync(store, _knowledge.Requests.Of(put)),
                DeleteStep delete => CallAsync(store, StepRequests.Of(delete)),
                GetStep get => CallAsync(store, _knowledge.Requests.Of(get) with { Serializable = false }),
                TxnStep txn => CallAsync(store, _knowledge.Requests.Of(txn)),
                CompactStep { Exact: >= 0 } compact => CallAsync(store, _knowledge.RequestOf(compact)),
                WatchStep { Exact: >= 0 } watch => WatchAsync(store, watch),
                PauseStep pause => ReaderPauses.YieldAsync(pause.Steps),
                _ => Task.CompletedTask,
            });
            await Task.Delay(ThinkTime, app.Process.Clock);
        }
    }

    private async Task WatchAsync(VigilStore store, WatchStep step)
    {
        Consumers.Add(new EmbeddedConsumer(number, step, _knowledge.RequestOf(step), app, history, fail));
        Consumers[^1].Start(store);
        await Task.Yield();
    }
}
