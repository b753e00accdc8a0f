using Google.Protobuf;
using Grpc.Core;
using Vigil.Model;
using Vigil.Sim.Harness.Checks.History;
using Vigil.Sim.Harness.Clusters;
using Vigil.Sim.Harness.Clusters.Clients;
using Vigil.Sim.Harness.Workloads;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Etcd;

/// <summary>One client of an <see cref="IEtcdAdapter"/>, which records its calls for the oracle.</summary>
internal sealed class AdapterCaller(
    SimWorld world, MachineProcess process, IEtcdAdapter adapter, HistoryRecorder history, int number)
{
    private const int MaxFinalReads = 120;
    private static readonly KeyRange Range = KeyRange.Prefix(Blob.Utf8("k"));
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(1);
    private static readonly int[] PausesMs = [0, 0, 10, 200, 1000, 3000];

    private readonly Dictionary<int, long> _modRevisions = [];
    private long _revision = 1;
    private long _compacted;

    /// <summary>Whether the calls are added to the trace, because no server reports them.</summary>
    public bool IsTraced { get; init; }

    /// <summary>Returns the name of a client's machine.</summary>
    public static string NameOf(int number) => $"client-{number}";

    /// <summary>Makes the calls. The watches continue afterwards.</summary>
    public async Task RunAsync(IEnumerable<ScriptStep> steps)
    {
        if (adapter.Features == AdapterFeatures.None)
        {
            world.Tally.Advice.Add(
                "the adapter gets no transactions, range deletes, future revisions or watches from now; "
                + "return AdapterFeatures.All from Features, without what your code lacks",
                1);
        }

        foreach (var (index, step) in steps.Index())
        {
            var site = $"{process.Name}.call{index}";
            await MakeAsync(step, site, value: $"{number}.{index}");
            await process.Delay(TimeSpan.FromMilliseconds(PausesMs[world.Choose($"{site}.pause", PausesMs.Length)]));
        }

        // Without this read, an adapter whose calls all fail would pass.
        for (var attempt = 1; !await ListAsync(revision: 0); attempt++)
        {
            if (attempt == MaxFinalReads)
            {
                world.Fail(VigilCluster.Progress, $"{attempt} reads of {process.Name} failed in a row.");
            }

            await process.Delay(RetryDelay);
        }
    }

    private bool Has(AdapterFeatures feature) => adapter.Features.HasFlag(feature);

    /// <summary>Makes the call of a step, or the nearest call that the adapter supports.</summary>
    private async Task MakeAsync(ScriptStep step, string site, string value)
    {
        var values = 0;
        var requests = new StepRequests(new LeaseBook(), () => _revision, _modRevisions, _ => NextValue());
        switch (step)
        {
            case PutStep one:
                var put = requests.Of(one with { PrevKv = one.PrevKv && Has(AdapterFeatures.PrevKv) });
                await RecordAsync(put, ModelMapping.ToApi(put), adapter.PutAsync, ModelMapping.FromApi);
                _modRevisions[one.Key] = _revision;
                break;
            case DeleteStep(var key, var count, var prevKv):
                var delete = StepRequests.Of(new DeleteStep(
                    key, Has(AdapterFeatures.RangeDeletes) ? count : 1, prevKv && Has(AdapterFeatures.PrevKv)));
                await RecordAsync(delete, ModelMapping.ToApi(delete), adapter.DeleteAsync, ModelMapping.FromApi);
                break;
            case TxnStep one when Has(AdapterFeatures.Transactions):
                var txn = requests.Of(one);
                await RecordAsync(txn, ModelMapping.ToApi(txn), adapter.TxnAsync, ModelMapping.FromApi);
                break;
            case TxnStep one:
                // A range delete is the other request that changes several keys in one revision.
                ScriptStep nearest = one.Puts is [var only]
                    ? new PutStep(only, PrevKv: true)
                    : new DeleteStep(Key: 0, Count: 3, PrevKv: true);
                await MakeAsync(nearest, site, value);
                break;
            case GetStep get:
                await ListAsync(ChooseFuture(site) ?? requests.Of(get).Revision);
                break;
            case CompactStep(var back):
                await CompactAsync(ChooseFuture(site) ?? Math.Max(1, _revision - back));
                break;
            case WatchStep watch:
                var (request, rest) = (RequestOf(watch, site), TimeSpan.FromMilliseconds(watch.RestMs + watch.Pace));
                _ = process.Spawn("watch", () => WatchAsync(request, rest));
                break;
            default:
                break;
        }

        Blob NextValue() => Blob.Utf8(values++ == 0 ? value : $"{value}.{values}");
    }

    private long? ChooseFuture(string site) =>
        Has(AdapterFeatures.FutureRevisions) && world.Choose($"{site}.future", 8) == 1 ? _revision + 3 : null;

    private WatchRequest RequestOf(WatchStep step, string site)
    {
        var isOfOneKey = step.Count == 1 && Has(AdapterFeatures.KeyWatches);
        return new WatchRequest(isOfOneKey ? KeyRange.Of(EdgeCaseKeys.KeyOf(step.Key)) : Range)
        {
            StartRevision = step.FromCompacted ? Math.Max(2, _compacted)
                : step.Back == 0 && Has(AdapterFeatures.WatchFromNow) ? 0
                : Math.Max(1, _revision - step.Back) + 1,
            PrevKv = Has(AdapterFeatures.PrevKv) && world.Choose($"{site}.prev-kv", 2) == 1,
        };
    }

    private async Task CompactAsync(long revision)
    {
        var isDone = await RecordAsync(
            new CompactRequest(revision),
            new Api.CompactionRequest { Revision = revision },
            adapter.CompactAsync,
            static response => new CompactResponse(response.Header.Revision));
        _compacted = isDone ? revision : _compacted;
    }

    private Task<bool> ListAsync(long revision)
    {
        var list = new RangeRequest(Range) { Revision = revision };
        return RecordAsync(list, ModelMapping.ToApi(list), adapter.RangeAsync, ModelMapping.FromApi);
    }

    /// <returns>Whether the call succeeded.</returns>
    private async Task<bool> RecordAsync<TRequest, TResponse>(
        Request request, TRequest message, Func<TRequest, Task<TResponse>> call, Func<TResponse, Response> convert)
        where TRequest : IMessage
        where TResponse : IMessage
    {
        var operation = history.Invoke(number, request);
        try
        {
            var response = WithHeader(await call(message));
            Log(() => $"{EtcdText.OfRequest("", message)} … {EtcdText.OfResponse(response)}");
            var result = convert(response);
            _revision = Math.Max(_revision, result.Revision);
            history.Return(operation, Outcome.Ok(result));
        }
        catch (RpcException failure)
        {
            Log(() => $"{EtcdText.OfRequest("", message)} … {failure.StatusCode}: {failure.Status.Detail}");
            history.Return(operation, ModelMapping.OutcomeOf(failure));
        }

        return operation.Outcome.IsOk;
    }

    /// <param name="request">The watch.</param>
    /// <param name="rest">The time that the consumer takes for each response.</param>
    private async Task WatchAsync(WatchRequest request, TimeSpan rest)
    {
        var watch = history.StartWatch(number, request);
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
                history.Compacted(watch, compacted.CompactRevision);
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
                history.Compacted(watch, response.CompactRevision);
                return;
            }

            if (start == 0 && watch.Items.Count == 0)
            {
                world.Check(response.Created, "The first response of a watch from now must set Created.");
                history.Created(watch, revision);
            }

            if (response.Events.Count > 0)
            {
                history.Events(watch, revision, [.. response.Events.Select(ModelMapping.FromApi)]);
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
