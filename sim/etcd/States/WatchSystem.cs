using Grpc.Core;
using Vigil.Model;
using Vigil.Sim.Engine;
using Vigil.Sim.Harness;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Etcd;

/// <summary>A user's store with its clients, as the system of a state search. The model checks each response.</summary>
/// <remarks>
/// The order of overlapping writes is known only from their responses. The checks therefore wait until no call is
/// pending.
/// </remarks>
internal sealed class WatchSystem
{
    private readonly StateWorld _world;
    private readonly WatchSearch _search;
    private readonly DirectServer _server = new();
    private readonly List<(Request Request, Response Response)> _unchecked = [];
    private int _writes;

    /// <summary>Binds the services of a new store.</summary>
    public WatchSystem(StateWorld world, WatchSearch search, Action<ServiceBinderBase> bind, AdapterFeatures features)
    {
        (_world, _search, Features) = (world, search, features);
        bind(_server);
    }

    /// <summary>The features to check.</summary>
    public AdapterFeatures Features { get; }

    /// <summary>The store as of the last moment without a pending call.</summary>
    public ModelStore Model { get; } = new();

    /// <summary>The watches, in the order of their requests.</summary>
    public List<SearchedWatch> Watches { get; } = [];

    /// <summary>The number of pending calls.</summary>
    public int Calls { get; private set; }

    /// <summary>Whether a compaction is among the calls that aren't checked yet.</summary>
    public bool IsCompacting { get; private set; }

    /// <summary>Returns a value that no earlier write has.</summary>
    public Blob NextValue => Blob.Utf8($"v{_writes + 1}");

    /// <summary>Sends a write or a compaction.</summary>
    public async Task SendAsync(Request request)
    {
        (Calls, IsCompacting) = (Calls + 1, IsCompacting || request is CompactRequest);
        _writes += request is CompactRequest ? 0 : 1;
        try
        {
            _unchecked.Add((request, await CallAsync(request)));
            _world.Note($"{request} returns revision {_unchecked[^1].Response.Revision}");
        }
        catch (RpcException failure) when (failure.StatusCode == StatusCode.Unimplemented)
        {
            _search.LeaveOut($"{request.GetType().Name}, because it is unimplemented");
        }

        Calls--;
        Check();
    }

    /// <summary>Starts a watch.</summary>
    public Task WatchAsync(WatchRequest request)
    {
        Watches.Add(new SearchedWatch(request, Model, Features.HasFlag(AdapterFeatures.FreshWatches)));
        return ServeAsync(Watches[^1]);
    }

    /// <summary>Opens a stream for a watch, and runs its handler.</summary>
    public async Task ServeAsync(SearchedWatch watch)
    {
        var stream = watch.Open();
        try
        {
            await _server.WatchAsync(stream);
        }
        catch (RpcException failure) when (failure.StatusCode != StatusCode.Unimplemented)
        {
            _world.Note($"the stream ends with {failure.Status}");
        }
        catch (OperationCanceledException) when (stream.Broken.IsCancellationRequested)
        {
            // The handler has noticed that its client left.
        }

        if (watch.Stream == stream)
        {
            Break(watch);
        }
    }

    /// <summary>Breaks the stream of a watch.</summary>
    public static void Break(SearchedWatch watch)
    {
        (var stream, watch.Stream) = (watch.Stream, null);
        stream?.Break();
    }

    /// <summary>Delivers the waiting response of a watch.</summary>
    public void Deliver(SearchedWatch watch)
    {
        var response = watch.Stream?.Deliver() ?? throw Seams.Invariant.Unreachable("The watch has no stream.");
        _world.Log.Write?.Invoke("watch", $"gets {EtcdText.OfResponse(response)}");
        watch.Receive(response);
        if (response.Events.Count > 0)
        {
            _world.Reach(WatchSearch.Events);
        }

        Check();
        if (watch.HasEnded)
        {
            Break(watch);
        }
        else if (_search.Properties.Count > 0 && (response.Events.Count > 0 || !response.Created))
        {
            watch.Responses.Add(response);
            _search.CheckProperties(watch);
        }
    }

    /// <summary>Returns what keeps the system from being up to date; null if nothing does.</summary>
    public StateViolation? FindOwed() => Calls > 0
        ? Violations.Of(Law.Answered, "A call never gets its response.")
        : Watches.Select(watch => watch.DescribeOwed(Model) is { } owed
                ? Violations.NeverRests($"The watch of {watch.Request.Range} {owed}.")
                : null)
            .FirstOrDefault(static violation => violation is not null);

    private async Task<Response> CallAsync(Request request) => request switch
    {
        PutRequest put => ModelMapping.FromApi(
            await _server.CallAsync("Put", ModelMapping.ToApi(put), Api.PutResponse.Parser)),
        DeleteRangeRequest delete => ModelMapping.FromApi(
            await _server.CallAsync("DeleteRange", ModelMapping.ToApi(delete), Api.DeleteRangeResponse.Parser)),
        TxnRequest txn => ModelMapping.FromApi(
            await _server.CallAsync("Txn", ModelMapping.ToApi(txn), Api.TxnResponse.Parser)),
        _ => new CompactResponse(ModelMapping.RevisionOf((await _server.CallAsync(
            "Compact",
            new Api.CompactionRequest { Revision = ((CompactRequest)request).Revision },
            Api.CompactionResponse.Parser)).Header)),
    };

    private void Check()
    {
        if (Calls > 0)
        {
            return;
        }

        // A request that changes nothing has the revision of the write before it.
        foreach (var (request, response) in _unchecked.OrderBy(static call => call.Response.Revision)
            .ThenBy(static call => call.Response is CompactResponse or DeleteRangeResponse { Deleted: 0 }))
        {
            var expected = Model.Apply(request);
            var isEqual = ResponseMatch.IsEqual(request, expected, response, out _);
            Violations.Require(
                isEqual && (request is CompactRequest || expected.Revision == response.Revision),
                Law.LinearizableRevisions,
                $"{request} has a wrong response: {Difference.Of(expected, response)}.");
        }

        _unchecked.Clear();
        IsCompacting = false;
        Watches.ForEach(watch => watch.Check(Model));
    }
}
