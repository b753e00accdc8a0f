using Grpc.Core;
using Vigil.Model;
using Vigil.Sim.Harness.Checks.History;
using Vigil.Sim.Harness.Checks.Oracle;
using Vigil.Sim.Harness.Clusters.Clients;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Harness.Suites.Requests;

/// <summary>
/// A watch stream beside its model. Nothing else happens until a request has had its effects, so the model knows every
/// response, and where there is none.
/// </summary>
internal sealed class ModeledStream : IDisposable
{
    private const long NoWatch = -1;

    private readonly SimWorld _world;
    private readonly AsyncDuplexStreamingCall<Api.WatchRequest, Api.WatchResponse> _call;
    private readonly FragmentJoiner _fragments;
    private readonly SortedDictionary<long, (Api.WatchCreateRequest Request, long Start)> _watches = [];
    private readonly List<(long Watch, string What)> _expected = [];
    private readonly List<(long Watch, string What)> _received = [];
    private long _nextId;
    private bool _isClosed;

    /// <summary>Opens a stream.</summary>
    public ModeledStream(SimWorld world, CallInvoker server)
    {
        _world = world;
        _call = new Api.Watch.WatchClient(server).Watch();
        _fragments = new FragmentJoiner(isWanted: true, maxBytes: null, (law, what) => world.Fail(law.Name, what));
        _ = world.Test.Spawn("stream", ReadAsync);
    }

    /// <summary>Whether requests can still be sent. Responses go on arriving afterwards.</summary>
    public bool IsWritable { get; private set; } = true;

    /// <summary>The changes that are in the range of a watch, and pass its filters.</summary>
    public static IEnumerable<Change> Matching(Api.WatchCreateRequest watch, IEnumerable<Change> changes)
    {
        var range = RangeOf(watch);
        return changes.Where(change => range.Contains(change.Kv.Key)
            && !watch.Filters.Contains(change.Type == ChangeType.Put
                ? Api.WatchCreateRequest.Types.FilterType.Noput
                : Api.WatchCreateRequest.Types.FilterType.Nodelete));
    }

    /// <summary>An event as it is compared.</summary>
    public static string Describe(WatchEvent change) => $"{change.Type} {change.Kv} after {change.PrevKv}";

    /// <summary>The range of a watch, in which the empty key stands for the lowest one.</summary>
    public static KeyRange RangeOf(Api.WatchCreateRequest create) => new(
        create.Key.IsEmpty ? KeyRange.All.Key : ModelMapping.FromApi(create.Key),
        ModelMapping.FromApi(create.RangeEnd));

    /// <summary>Sends a request.</summary>
    /// <param name="request">The request; null to end the requests.</param>
    /// <param name="state">The store.</param>
    /// <param name="changes">All changes so far.</param>
    public Task SendAsync(Api.WatchRequest? request, State state, IEnumerable<Change> changes)
    {
        switch (request)
        {
            case null:
                IsWritable = false;
                return _call.RequestStream.CompleteAsync();
            case { CreateRequest: { } create }:
                // The notifications of a watch with this ID could not be told from answers to the stream.
                create.ProgressNotify &= create.WatchId != NoWatch;
                Create(create, state, changes);
                break;
            case { CancelRequest.WatchId: var id } when _watches.Remove(id):
                _expected.Add((id, Notice("canceled", state.Revision)));
                break;
            case { ProgressRequest: not null } when _watches.Values.All(one => one.Start <= state.Revision + 1):
                _expected.Add((NoWatch, Notice("progress", state.Revision)));
                break;
            default:
                break;
        }

        return _call.RequestStream.WriteAsync(request);
    }

    /// <summary>Expects the events of a write.</summary>
    public void Notify(IReadOnlyList<Change> changes)
    {
        foreach (var id in _watches.Keys)
        {
            Expect(id, changes, compacted: 0);
        }
    }

    /// <summary>Compares what has arrived with what was expected. Different watches have no order.</summary>
    public void Check()
    {
        if (!InOrder(_expected).SequenceEqual(InOrder(_received)))
        {
            var gap = _received.Count < _expected.Count ? "has a gap: it " : "";
            _world.Fail(
                Law.Compatible.Name,
                $"a watch stream {gap}got [{string.Join("; ", InOrder(_received))}], "
                + $"but the model has [{string.Join("; ", InOrder(_expected))}]");
        }

        _expected.Clear();
        _received.Clear();

        static IEnumerable<string> InOrder(List<(long Watch, string What)> all) =>
            all.OrderBy(static one => one.Watch).Select(static one => $"{one.Watch}: {one.What}");
    }

    /// <summary>Cancels the stream.</summary>
    public void Dispose()
    {
        _isClosed = true;
        _call.Dispose();
    }

    private static string Notice(string what, long revision) => $"{what} at {revision}";

    /// <remarks>Source: etcd <c>v3rpc/watch.go</c> and <c>mvcc/watcher.go</c>.</remarks>
    private void Create(Api.WatchCreateRequest create, State state, IEnumerable<Change> changes)
    {
        var refusal = create.StartRevision < 0 ? "etcdserver: mvcc: required revision has been compacted"
            : RangeOf(create).IsEmpty ? "mvcc: watcher range is empty"
            : create.WatchId != 0 && _watches.ContainsKey(create.WatchId)
                ? "mvcc: duplicate watch ID provided on the WatchStream"
            : null;
        if (refusal is not null)
        {
            _expected.Add((NoWatch, Notice($"refused ({refusal})", state.Revision)));
            return;
        }

        while (create.WatchId == 0 && _watches.ContainsKey(_nextId))
        {
            _nextId++;
        }

        var id = create.WatchId == 0 ? _nextId++ : create.WatchId;
        var start = create.StartRevision == 0 ? state.Revision + 1 : create.StartRevision;
        _expected.Add((id, Notice("created", state.Revision)));
        if (start < state.CompactRevision)
        {
            _expected.Add((id, Notice("compacted", state.CompactRevision)));
            return;
        }

        _watches.Add(id, (create, start));
        Expect(id, changes, state.CompactRevision);
    }

    private void Expect(long id, IEnumerable<Change> changes, long compacted)
    {
        var (watch, start) = _watches[id];
        _expected.AddRange(Matching(watch, changes.Where(change => change.Revision >= start))
            .Select(change => (id, Describe(new WatchEvent(
                change.Type, change.Kv, watch.PrevKv && change.Revision > compacted ? change.PrevKv : null)))));
    }

    private async Task ReadAsync()
    {
        try
        {
            while (await _call.ResponseStream.MoveNext(CancellationToken.None))
            {
                Receive(_call.ResponseStream.Current);
            }

            _received.Add((NoWatch, "the end of the stream"));
        }
        catch (Exception e) when (
            _isClosed && e is RpcException or OperationCanceledException or ObjectDisposedException)
        {
            // It was canceled.
        }
    }

    private void Receive(Api.WatchResponse part)
    {
        if (part.Fragment && _watches.GetValueOrDefault(part.WatchId).Request is not { Fragment: true })
        {
            _received.Add((part.WatchId, "a fragment"));
        }

        if (_fragments.Join(part) is not { Header.Revision: var revision } response)
        {
            return;
        }

        var items = response switch
        {
            { Created: true, Canceled: true } => [Notice($"refused ({response.CancelReason})", revision)],
            { Created: true } => [Notice("created", revision)],
            { Canceled: true, CompactRevision: > 0 } => [Notice("compacted", response.CompactRevision)],
            { Canceled: true } => [Notice($"canceled{response.CancelReason}", revision)],
            { Events.Count: 0 } when _watches.GetValueOrDefault(response.WatchId).Request is { ProgressNotify: true } =>
                [],
            { Events.Count: 0 } => [Notice("progress", revision)],
            _ => response.Events.Select(ModelMapping.FromApi).Select(Describe),
        };
        _received.AddRange(items.Select(item => (response.WatchId, item)));
    }
}
