using Google.Protobuf;
using Grpc.Core;
using Vigil.Model;
using Vigil.Sim.Harness;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Etcd;

/// <summary>One client of an <see cref="IEtcdAdapter"/>, which records its calls for the oracle.</summary>
internal sealed class AdapterCaller(
    SimWorld world,
    MachineProcess process,
    IEtcdAdapter adapter,
    HistoryRecorder history,
    int number,
    ClientScript script) : ScriptRunner(number, script, history, new LeaseBook())
{
    private const int MaxFinalReads = 120;
    private static readonly KeyRange Range = KeyRange.Prefix(Blob.Utf8("k"));
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(1);
    private static readonly int[] PausesMs = [0, 0, 10, 200, 1000, 3000];

    /// <summary>Whether the calls are added to the trace, because no server reports them.</summary>
    public bool IsTraced { get; init; }

    private string Site => $"{process.Name}.call{Position}";

    /// <summary>Returns the name of a client's machine.</summary>
    public static string NameOf(int number) => $"client-{number}";

    /// <summary>Makes the calls. The watches continue afterwards.</summary>
    public async Task RunAsync()
    {
        if (adapter.Features == AdapterFeatures.None)
        {
            world.Tally.Advice.Add(
                "the adapter gets no transactions, range deletes, future revisions or watches from now; "
                + "return AdapterFeatures.All from Features, without what your code lacks",
                1);
        }

        await RunScriptAsync();

        // Without this read, an adapter whose calls all fail would pass.
        for (var attempt = 1; !(await CallAsync(new RangeRequest(Range))).IsOk; attempt++)
        {
            if (attempt == MaxFinalReads)
            {
                world.Fail(VigilCluster.Progress, $"{attempt} reads of {process.Name} failed in a row.");
            }

            await process.Delay(RetryDelay);
        }
    }

    /// <summary>Makes the call of a step, or the nearest call that the adapter supports.</summary>
    public override Task TakeAsync(ScriptStep step) => step switch
    {
        PutStep put => base.TakeAsync(put with { PrevKv = put.PrevKv && Has(AdapterFeatures.PrevKv) }),
        DeleteStep(var key, var count, var prevKv) => base.TakeAsync(
            new DeleteStep(key, Has(AdapterFeatures.RangeDeletes) ? count : 1, prevKv && Has(AdapterFeatures.PrevKv))),

        // A range delete is the other request that changes several keys in one revision.
        TxnStep txn when !Has(AdapterFeatures.Transactions) => TakeAsync(
            txn.Puts is [var only] ? new PutStep(only, PrevKv: true) : new DeleteStep(Key: 0, Count: 3, PrevKv: true)),
        GetStep get => CallAsync(new RangeRequest(Range) { Revision = ChooseFuture() ?? Requests.Of(get).Revision }),
        CompactStep compact => base.TakeAsync(compact with { Exact = ChooseFuture() ?? 0 }),
        WatchStep watch => StartWatch(watch),
        _ => base.TakeAsync(step),
    };

    /// <inheritdoc/>
    protected override Task<Outcome> SendAsync(Operation operation) => operation.Request switch
    {
        PutRequest put => SendAsync(ModelMapping.ToApi(put), adapter.PutAsync, ModelMapping.FromApi),
        DeleteRangeRequest delete => SendAsync(ModelMapping.ToApi(delete), adapter.DeleteAsync, ModelMapping.FromApi),
        TxnRequest txn => SendAsync(ModelMapping.ToApi(txn), adapter.TxnAsync, ModelMapping.FromApi),
        RangeRequest range => SendAsync(ModelMapping.ToApi(range), adapter.RangeAsync, ModelMapping.FromApi),
        var compact => SendAsync(
            new Api.CompactionRequest { Revision = ((CompactRequest)compact).Revision },
            adapter.CompactAsync,
            static response => new CompactResponse(response.Header.Revision)),
    };

    /// <inheritdoc/>
    protected override Task ThinkAsync() =>
        process.Delay(TimeSpan.FromMilliseconds(PausesMs[world.Choose($"{Site}.pause", PausesMs.Length)]));

    private bool Has(AdapterFeatures feature) => adapter.Features.HasFlag(feature);

    private long? ChooseFuture() =>
        Has(AdapterFeatures.FutureRevisions) && world.Choose($"{Site}.future", 8) == 1 ? Requests.Newest + 3 : null;

    private async Task<Outcome> SendAsync<TRequest, TResponse>(
        TRequest message, Func<TRequest, Task<TResponse>> call, Func<TResponse, Response> convert)
        where TRequest : IMessage
        where TResponse : IMessage
    {
        try
        {
            var response = WithHeader(await call(message));
            Log(() => $"{EtcdText.OfRequest("", message)} … {EtcdText.OfResponse(response)}");
            return Outcome.Ok(convert(response));
        }
        catch (RpcException failure)
        {
            Log(() => $"{EtcdText.OfRequest("", message)} … {failure.StatusCode}: {failure.Status.Detail}");
            return ModelMapping.OutcomeOf(failure);
        }
    }

    /// <summary>Starts a watch, which continues beside the script.</summary>
    private Task StartWatch(WatchStep step)
    {
        var isOfOneKey = step.Count == 1 && Has(AdapterFeatures.KeyWatches);
        var request = new WatchRequest(isOfOneKey ? KeyRange.Of(EdgeCaseKeys.KeyOf(step.Key)) : Range)
        {
            StartRevision = step.FromCompacted ? Math.Max(2, Requests.Compacted)
                : step.Back == 0 && Has(AdapterFeatures.WatchFromNow) ? 0
                : Math.Max(1, Requests.Newest - step.Back) + 1,
            PrevKv = Has(AdapterFeatures.PrevKv) && world.Choose($"{Site}.prev-kv", 2) == 1,
        };
        _ = process.Spawn("watch", () => WatchAsync(request, TimeSpan.FromMilliseconds(step.RestMs + step.Pace)));
        return Task.CompletedTask;
    }

    /// <param name="request">The watch.</param>
    /// <param name="rest">The time that the consumer takes for each response.</param>
    private async Task WatchAsync(WatchRequest request, TimeSpan rest)
    {
        var watch = History.StartWatch(Number, request);
        while (watch.IsLive)
        {
            var last = watch.Items.OfType<WatchEvents>().LastOrDefault()?.Events[^1].Revision
                ?? watch.Items.OfType<WatchCreated>().FirstOrDefault()?.HeaderRevision;
            try
            {
                await ReadAsync(watch, last + 1 ?? request.StartRevision, rest);
            }
            catch (WatchCompactedException compacted)
            {
                History.Compacted(watch, compacted.CompactRevision);
            }
            catch (RpcException failure)
            {
                Log(() => $"watch {watch.Id} fails with {failure.StatusCode}: {failure.Status.Detail}");
            }

            await process.Delay(RetryDelay);
        }
    }

    private async Task ReadAsync(WatchRecord watch, long start, TimeSpan rest)
    {
        Log(() => $"watch {watch.Id} starts {(start == 0 ? "now" : $"at revision {start}")}");
        var request = new Api.WatchCreateRequest
        {
            Key = ModelMapping.ToApi(watch.Request.Range.Key),
            RangeEnd = ModelMapping.ToApi(watch.Request.Range.RangeEnd),
            StartRevision = start,
            PrevKv = watch.Request.PrevKv,
        };
        await foreach (var response in adapter.WatchAsync(request))
        {
            var revision = WithHeader(response).Header.Revision;
            Log(() => $"watch {watch.Id}: {EtcdText.OfResponse(response)}");
            if (response.CompactRevision > 0)
            {
                History.Compacted(watch, response.CompactRevision);
                return;
            }

            if (start == 0 && watch.Items.Count == 0)
            {
                world.Check(response.Created, "The first response of a watch from now must set Created.");
                History.Created(watch, revision);
            }

            if (response.Events.Count > 0)
            {
                History.Events(watch, revision, [.. response.Events.Select(ModelMapping.FromApi)]);
                await (rest > TimeSpan.Zero ? process.Delay(rest) : Task.CompletedTask);
            }
        }
    }

    private static T WithHeader<T>(T response)
        where T : IMessage =>
        response.Descriptor.FindFieldByName("header").Accessor.GetValue(response) is null
            ? throw new InvalidOperationException($"The adapter's {typeof(T).Name} has no header. Set Header.Revision.")
            : response;

    private void Log(Func<string> text)
    {
        if (IsTraced)
        {
            world.Log(process.Name, text);
        }
    }
}
