using Grpc.Core;
using Vigil.Model;
using Vigil.Sim.Harness;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Suites;

/// <summary>Sends messages of etcd's API as they are, and checks what the model doesn't know about leases.</summary>
internal sealed class ModeledStore(SimWorld world, CallInvoker server, ModelStore model, StoreRunner runner)
{
    private readonly Api.KV.KVClient _kv = new(server);
    private readonly Api.Lease.LeaseClient _lease = new(server);

    /// <summary>The model.</summary>
    public ModelStore Model => model;

    /// <summary>The current state of the model.</summary>
    public State State => Model.State;

    /// <summary>The TTL of each lease in seconds, and the virtual time of its grant.</summary>
    public SortedDictionary<long, (long Seconds, TimeSpan At)> Leases { get; } = [];

    /// <summary>The number of requests that may have been written to the log.</summary>
    public int Writes { get; private set; }

    /// <summary>Reads a range.</summary>
    public Task SendAsync(Api.RangeRequest range) =>
        CompareAsync(ModelMapping.FromApi(range), _kv.RangeAsync(range), ModelMapping.FromApi);

    /// <summary>Reads a range in parts, which is refused with an order or a filter.</summary>
    public async Task StreamAsync(Api.RangeRequest range)
    {
        var isByKey = range.SortOrder == default
            || range is { SortOrder: Api.RangeRequest.Types.SortOrder.Ascend, SortTarget: 0 };
        if (!isByKey || (range.MinModRevision | range.MaxModRevision | range.MinCreateRevision
            | range.MaxCreateRevision) != 0)
        {
            var end = (await Task.WhenAny(JoinAsync())).Exception?.InnerException as RpcException;
            Compare($"{range.ToText()} in parts", [end?.StatusCode], [StatusCode.Unimplemented]);
        }

        (range.SortOrder, range.SortTarget) = (default, default);
        range.MinModRevision = range.MaxModRevision = range.MinCreateRevision = range.MaxCreateRevision = 0;
        await CompareAsync(ModelMapping.FromApi(range), JoinAsync(), ModelMapping.FromApi);

        async Task<Api.RangeResponse> JoinAsync()
        {
            using var call = _kv.RangeStream(range);
            var whole = new Api.RangeResponse();
            while (await call.ResponseStream.MoveNext(CancellationToken.None))
            {
                whole.MergeFrom(call.ResponseStream.Current.RangeResponse);
            }

            return whole;
        }
    }

    /// <summary>Puts a key.</summary>
    public Task SendAsync(Api.PutRequest put) =>
        CompareAsync(ModelMapping.FromApi(put), _kv.PutAsync(put), ModelMapping.FromApi);

    /// <summary>Deletes a range.</summary>
    public Task SendAsync(Api.DeleteRangeRequest delete) =>
        CompareAsync(ModelMapping.FromApi(delete), _kv.DeleteRangeAsync(delete), ModelMapping.FromApi);

    /// <summary>Runs a transaction.</summary>
    public Task SendAsync(Api.TxnRequest txn) =>
        CompareAsync(ModelMapping.FromApi(txn), _kv.TxnAsync(txn), ModelMapping.FromApi);

    /// <summary>Compacts the history.</summary>
    public Task SendAsync(Api.CompactionRequest compact) => CompareAsync(
        new CompactRequest(compact.Revision),
        _kv.CompactAsync(compact),
        static answer => new CompactResponse(answer.Header.Revision));

    /// <summary>Grants a lease.</summary>
    public Task SendAsync(Api.LeaseGrantRequest grant) =>
        CompareAsync(grant, _lease.LeaseGrantAsync(grant).ResponseAsync);

    /// <summary>Compares the answer to a request that has just been sent.</summary>
    public Task<Response> CompareAsync<T>(Request request, Task<T> call, Func<T, Response> translate)
    {
        Writes += request is RangeRequest ? 0 : 1;
        return runner.SendAsync(request, _ => LibraryTarget.ResponseOfAsync(call, translate));
    }

    /// <summary>The same for a grant.</summary>
    public async Task CompareAsync(Api.LeaseGrantRequest grant, Task<Api.LeaseGrantResponse> call)
    {
        var at = world.Scheduler.Now;
        var request = new LeaseGrantRequest(grant.ID, grant.TTL);
        if (await CompareAsync(request, call, ModelMapping.FromApi) is LeaseGrantResponse granted)
        {
            Leases[granted.Id] = (granted.Seconds, at);
        }
    }

    /// <summary>Revokes a lease.</summary>
    public Task SendAsync(Api.LeaseRevokeRequest revoke)
    {
        Leases.Remove(revoke.ID);
        return CompareAsync(
            new LeaseRevokeRequest(revoke.ID),
            _lease.LeaseRevokeAsync(revoke),
            static answer => new LeaseRevokeResponse(answer.Header.Revision));
    }

    /// <summary>Renews leases on one stream, and ends its requests before it reads the responses.</summary>
    public async Task SendAsync(IReadOnlyList<Api.LeaseKeepAliveRequest> renewals)
    {
        using var call = _lease.LeaseKeepAlive();
        var writing = world.Test.Spawn("renewals", async () =>
        {
            foreach (var renewal in renewals)
            {
                await call.RequestStream.WriteAsync(renewal);
            }

            await call.RequestStream.CompleteAsync();
        });
        var answers = new List<(long, long, long)>();
        while (await call.ResponseStream.MoveNext(CancellationToken.None))
        {
            var answer = call.ResponseStream.Current;
            answers.Add((answer.ID, answer.TTL, answer.Header.Revision));
        }

        await writing;
        Writes += renewals.Count;
        Compare(
            $"the renewals {renewals.ToText()}",
            answers,
            renewals.Select(one => (one.ID, Leases.GetValueOrDefault(one.ID).Seconds, State.Revision)));
    }

    /// <summary>Looks a lease up.</summary>
    public async Task SendAsync(Api.LeaseTimeToLiveRequest find)
    {
        var answer = await _lease.LeaseTimeToLiveAsync(find);
        var (seconds, at) = Leases.GetValueOrDefault(find.ID);

        // A new leader adds an election time-out, and seconds are rounded down.
        var isInTime = seconds == 0
            ? answer.TTL == -1
            : answer.TTL <= seconds + 2 && answer.TTL >= seconds - 1 - (world.Scheduler.Now - at).TotalSeconds;
        Compare(
            $"{find.ToText()}, with {answer.TTL} s",
            [(answer.ID, answer.GrantedTTL, isInTime)],
            [(find.ID, seconds, true)]);
        Compare(
            find.ToText(),
            answer.Keys.Select(ModelMapping.FromApi).Order(),
            State.Live(KeyRange.All).Where(kv => find.Keys && seconds > 0 && kv.Lease == find.ID).Select(kv => kv.Key));
    }

    /// <summary>Lists the leases.</summary>
    public async Task SendAsync(Api.LeaseLeasesRequest list) => Compare(
        "the list of leases",
        (await _lease.LeaseLeasesAsync(list)).Leases.Select(static lease => lease.ID).Order(),
        Leases.Keys);

    private Task<Response> CompareAsync<T>(Request request, AsyncUnaryCall<T> call, Func<T, Response> translate) =>
        CompareAsync(request, call.ResponseAsync, translate);

    private void Compare<T>(string request, IEnumerable<T> answer, IEnumerable<T> expected)
    {
        if (!answer.SequenceEqual(expected))
        {
            var (actual, right) = (string.Join(", ", answer), string.Join(", ", expected));
            world.Fail(Law.Compatible.Name, $"{request} returned [{actual}], but the model returned [{right}]");
        }
    }
}
