using Google.Protobuf;
using Grpc.Core;
using Vigil.Model;
using Vigil.Sim.Harness.Checks.History;
using Vigil.Sim.Harness.Clusters;
using Vigil.Sim.Harness.Clusters.Clients;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Etcd;

/// <summary>One client of an <see cref="IEtcdAdapter"/>, which records its calls for the oracle.</summary>
internal sealed class AdapterCaller(
    SimWorld world, MachineProcess process, IEtcdAdapter adapter, HistoryRecorder history, int number)
{
    private const int Calls = 10;
    private const int Keys = 3;
    private const int MaxFinalReads = 120;
    private static readonly KeyRange Range = KeyRange.Prefix(Blob.Utf8("k"));
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(1);
    private static readonly int[] PausesMs = [0, 0, 10, 200, 1000, 3000];

    private long _revision = 1;

    private enum Call
    {
        None,
        Put,
        Delete,
        List,
        ListEarlier,
        Compact,
        Watch,
    }

    /// <summary>Whether the calls are added to the trace, because no server reports them.</summary>
    public bool IsTraced { get; init; }

    /// <summary>Makes the calls. The watches continue afterwards.</summary>
    public async Task RunAsync()
    {
        Call[] kinds = [.. Enum.GetValues<Call>(), Call.Put, Call.Put];
        for (var index = 0; index < Calls; index++)
        {
            var site = $"{process.Name}.call{index}";
            var kind = index == 0 && world.Choose($"{site}.watch", 4) > 0
                ? Call.Watch
                : kinds[world.Choose(site, kinds.Length)];
            await MakeAsync(kind, site, value: $"{number}.{index}");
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

    private Task MakeAsync(Call kind, string site, string value)
    {
        var key = Blob.Utf8($"k{world.Choose($"{site}.key", Keys)}");
        var revision = Math.Max(1, _revision - world.Choose($"{site}.age", 4));
        switch (kind)
        {
            case Call.Put:
                var put = new PutRequest(key, Blob.Utf8(value));
                return RecordAsync(put, ModelMapping.ToApi(put), adapter.PutAsync, ModelMapping.FromApi);
            case Call.Delete:
                var delete = new DeleteRangeRequest(KeyRange.Of(key));
                return RecordAsync(delete, ModelMapping.ToApi(delete), adapter.DeleteAsync, ModelMapping.FromApi);
            case Call.List or Call.ListEarlier:
                return ListAsync(kind == Call.List ? 0 : revision);
            case Call.Compact:
                return RecordAsync(
                    new CompactRequest(revision),
                    new Api.CompactionRequest { Revision = revision },
                    adapter.CompactAsync,
                    static response => new CompactResponse(response.Header.Revision));
            case Call.Watch:
                _ = process.Spawn("watch", () => WatchAsync(revision + 1));
                return Task.CompletedTask;
            default:
                return Task.CompletedTask;
        }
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

    private async Task WatchAsync(long start)
    {
        var watch = history.StartWatch(number, new WatchRequest(Range) { StartRevision = start });
        while (watch.IsLive)
        {
            var last = watch.Items.OfType<WatchEvents>().LastOrDefault()?.Events[^1].Revision;
            try
            {
                await ReadAsync(watch, last + 1 ?? start);
            }
            catch (Client.WatchCompactedException compacted)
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

    private async Task ReadAsync(WatchRecord watch, long start)
    {
        Log(() => $"watch {watch.Id} starts at revision {start}");
        var request = new Api.WatchCreateRequest
        {
            Key = ModelMapping.ToApi(Range.Key),
            RangeEnd = ModelMapping.ToApi(Range.RangeEnd),
            StartRevision = start,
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

            if (response.Events.Count > 0)
            {
                history.Events(watch, revision, [.. response.Events.Select(ModelMapping.FromApi)]);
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
