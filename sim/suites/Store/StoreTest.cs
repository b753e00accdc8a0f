using Vigil.Core;
using Vigil.Model;
using Vigil.Server.Mapping;
using Vigil.Sim.Harness.Checks;
using Vigil.Sim.Harness.Checks.Oracle;
using Vigil.Sim.Harness.Clusters.Clients;
using Vigil.Sim.Harness.Clusters.Invariants;
using Vigil.Sim.Harness.Suites.Requests;
using Vigil.Sim.Harness.Suites.Targets;
using Vigil.Sim.Harness.Workloads;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Harness.Suites.Store;

/// <summary>
/// Calls the store as a library, with requests from the schema and watches that are read at any time. Wherever a call
/// or a timer releases the store's lock, other calls may run to their end, as those of another thread could.
/// </summary>
internal sealed class StoreTest
{
    private const int MaxScrubSteps = 20;

    private static readonly int[] Lengths = [20, 40, 80, 160];
    private static readonly int[] Weights = [0, 1, 1, 3];
    private static readonly int[] SwitchPercents = [0, 10, 40];
    private static readonly long[] AnswerSizes = [long.MaxValue, long.MaxValue, long.MaxValue, 2_000, 400];

    private readonly SimWorld _world;
    private readonly WorkloadRandom _draw;
    private readonly SchemaRandom _schema;
    private readonly int _switchPercent;
    private readonly bool _isLogged;
    private readonly Action[] _acts;
    private readonly ModelStore _model = new();
    private readonly List<CoreStream> _streams = [];

    /// <summary>All states of the model so far. A call that changes nothing may see any since it began.</summary>
    private readonly List<State> _states = [State.Initial];
    private WatchableStore _store;

    /// <summary>Null if no time passes.</summary>
    private StoreTimers? _timers;

    /// <summary>The call that others interrupt; null between calls.</summary>
    private Request? _interrupted;

    private StoreTest(SimWorld world)
    {
        (_world, _draw) = (world, new WorkloadRandom(world.Scheduler.Choices));
        var options = WorkloadGenerator.DrawWorld(_draw, new WorkloadProfile()) with
        {
            Tuning = _draw.Chance("small buffers", 25) ? Tuning.SmallBuffers : Tuning.None,
        };
        _store = new WatchableStore(
            options.ToStoreOptions() with { AnswerBytesMax = _draw.OneOf("answer bytes", AnswerSizes) });
        _schema = new SchemaRandom(_draw, () => Now.Revision) { Variations = _draw };
        _isLogged = _draw.Chance("through the log", 50);
        _switchPercent = _draw.OneOf("switches", SwitchPercents);
        (int Weight, Action Act)[] all =
        [
            (6, Put), (6, Txn), (3, Range), (2, Delete), (2, Compact), (2, () => _store.Scrub(1 + Below("scrub", 8))),
            (2, Lease), (1, ReadSnapshot), (1, Install), (6, Watch), (2, Cancel), (1, RequestProgress),
            (8, () => Read(Stream(), 1 + (8 * Below("drains", 2)))),
        ];
        _acts =
            [Put, .. all.SelectMany(one => Enumerable.Repeat(one.Act, one.Weight * _draw.OneOf("weight", Weights)))];
    }

    private State Now => _states[^1];

    /// <summary>Runs one execution.</summary>
    public static Task RunAsync(SimWorld world) => new StoreTest(world).RunAsync();

    private async Task RunAsync()
    {
        using var timers = _timers =
            _draw.Chance("has timers", 25) ? new StoreTimers(_world, _draw, _store, () => Now, Change) : null;
        foreach (var _ in _world.Repeat("call", _draw.OneOf("calls", Lengths)))
        {
            _draw.OneOf("call", _acts)();
            BufferCheck.Check(_store, [.. _store.Streams], Fail);
            if (timers is not null && _draw.Chance("waits", 15))
            {
                _interrupted = new RangeRequest(Model.KeyRange.All);
                await timers.WaitAsync(Interrupt);
                _interrupted = null;
            }
        }

        _streams.ForEach(static stream => Read(stream, int.MaxValue));
        _streams.ForEach(static stream => stream.Dispose());
        LeakCheck.CheckStores([_store], Fail);
        MemoryCheck.Check(_store, hasRested: false, Fail);
    }

    /// <summary>A write as the members of a cluster get it: from the log, where only valid ones are.</summary>
    private T Logged<T>(T op)
        where T : Op => _isLogged && (op is not TxnOp txn || TxnCheck.Shape(txn, int.MaxValue) == StoreError.None)
            ? (T)((WriteCommand)CommandFormat.Read(CommandFormat.Write(new WriteCommand(op)))).Op
            : op;

    private void Put()
    {
        var put = _schema.Draw<Api.PutRequest>();
        Call(ModelMapping.FromApi(put), Execute, static (one, head) => ModelMapping.FromApi(one.ToWire(head)));

        Result<PutResult> Execute() =>
            _isLogged ? _store.Apply(new WriteCommand(Logged(put.ToOp()))).As<PutResult>() : _store.Put(put.ToOp());
    }

    private void Delete() => Delete(_schema.Draw<Api.DeleteRangeRequest>());

    private void Delete(Api.DeleteRangeRequest delete) =>
        Call(ModelMapping.FromApi(delete), () => _store.DeleteRange(Logged(delete.ToOp())), static (one, head) =>
            ModelMapping.FromApi(one.ToWire(head)));

    /// <summary>Frees every version that an interrupted reader doesn't hold.</summary>
    private void DropEverything()
    {
        var zero = Google.Protobuf.ByteString.CopyFrom(0);
        Delete(new Api.DeleteRangeRequest { Key = zero, RangeEnd = zero });
        Change(new CompactRequest(Now.Revision), _store.Compact(Now.Revision).IsOk);
        for (var step = 0; step < MaxScrubSteps && _store.Scrub(MaxScrubSteps); step++)
        {
            // Scrubbing doesn't finish while history is held.
        }
    }

    private void Txn()
    {
        var txn = _schema.Draw<Api.TxnRequest>();
        Call(ModelMapping.FromApi(txn), () => _store.Txn(Logged(txn.ToOp())), static (one, head) =>
            ModelMapping.FromApi(one.ToWire(head)));
    }

    private void Range()
    {
        var range = _schema.Draw<Api.RangeRequest>();
        Call(ModelMapping.FromApi(range), () => _store.Range(range.ToOp()), ToModel);
    }

    private void ReadSnapshot() => Call(
        new RangeRequest(Model.KeyRange.All),
        () =>
        {
            var parts = SnapshotFormat.Write(_store.ReadSnapshot().ValueOrThrow());
            var snapshot = SnapshotFormat.Read([.. parts.SelectMany(static part => part.ToArray())]);
            return new WatchableStore(snapshot).Range(new RangeOp(Core.KeyRange.All));
        },
        ToModel);

    private void Compact()
    {
        var revision = Math.Max(1, Now.Revision - (Below("back", 3) * Below("far", 4)));
        Change(new CompactRequest(revision), _store.Compact(revision).IsOk);
    }

    private void Lease()
    {
        var id = 1 + Below("lease", 3);
        CheckKeysOf(id);
        if (_timers is not null)
        {
            _timers.UseLease(id);
        }
        else if (_draw.Chance("grants", 70))
        {
            Change(new LeaseGrantRequest(id, 3600), _store.GrantLease(id, 3600).IsOk);
        }
        else
        {
            Change(new LeaseRevokeRequest(id), _store.RevokeLease(id).IsOk);
        }
    }

    /// <summary>Checks which keys a lease has, and whether some ranges, such as permissions, cover them.</summary>
    private void CheckKeysOf(long lease)
    {
        var keys = Now.Live(Model.KeyRange.All).Where(kv => kv.Lease == lease).Select(static kv => kv.Key).ToList();
        var found = _store.FindLease(lease)?.Keys.Select(static key => Blob.Wrap(key.Span.ToArray())) ?? [];
        List<Model.KeyRange> ranges = [.. Enumerable.Range(0, _draw.Below("ranges", 4)).Select(_ => DrawRange())];
        var isWithin = _store.IsLeaseWithin(lease, [.. ranges.Select(static range =>
            WireBytes.ToRange(ModelMapping.ToApi(range.Key), ModelMapping.ToApi(range.RangeEnd)))]);
        if (!found.SequenceEqual(keys) || isWithin != keys.TrueForAll(key => ranges.Exists(one => one.Contains(key))))
        {
            Fail(
                Law.Reported,
                $"lease {lease} has the keys [{string.Join(", ", keys)}]; the store finds [{string.Join(", ", found)}],"
                + $" {(isWithin ? "" : "not ")}within [{string.Join(", ", ranges)}]");
        }

        Model.KeyRange DrawRange()
        {
            Blob[] bounds = [.. keys, Blob.Wrap([0])];
            return new(_draw.OneOf("from", bounds), _draw.OneOf("to", [Blob.Empty, .. bounds]));
        }
    }

    /// <summary>Lets a copy get ahead, and installs its snapshot, as only a member does, and not in a write.</summary>
    private void Install()
    {
        if (_interrupted is not (null or RangeRequest) || _timers is not null)
        {
            return;
        }

        var (follower, interrupted) = (_store, _interrupted);
        _world.Log("store", "falls behind a copy");
        _store = new WatchableStore(follower.ReadSnapshot().ValueOrThrow(), follower.Options);
        _interrupted ??= new RangeRequest(Model.KeyRange.All);
        foreach (var _ in _world.Repeat("write", Below("ahead", 5)))
        {
            _draw.OneOf<Action>("write", [Put, Put, Txn, Delete, Compact, Lease])();
        }

        follower.Install(follower.Build(SnapshotImport.Of(_store.ReadSnapshot().ValueOrThrow(), follower.Scale)));
        _world.Log("store", "installs the snapshot of the copy");
        (_store, _interrupted) = (follower, interrupted);
    }

    private void Watch()
    {
        var request = _schema.Draw<Api.WatchCreateRequest>().ToModel();
        Stream().Create(request with { WatchId = 0, StartRevision = Math.Max(0, request.StartRevision) });
    }

    /// <summary>Cancels a watch. The ID after the last one may belong to a watch that is already canceled.</summary>
    private void Cancel()
    {
        var stream = Stream();
        long[] ids = [.. stream.Watches.Select(static one => one.Id)];
        stream.Cancel(_draw.OneOf("watch", [.. ids, ids.LastOrDefault(-1) + 1]));
    }

    private void RequestProgress()
    {
        var stream = Stream();
        _draw.OneOf<Action>("of each", [stream.RequestProgress, stream.NotifyProgress])();
    }

    private static void Read(CoreStream stream, int steps)
    {
        while (steps-- > 0 && stream.Read())
        {
            // The stream checks each response.
        }
    }

    private CoreStream Stream()
    {
        if (_streams.Count == 0 || _draw.Chance("new stream", 3))
        {
            var name = $"stream {_streams.Count}";
            _streams.Add(new CoreStream(_store, _model, borrows: _streams.Count % 2 == 0, Fail)
            {
                Log = line => _world.Log(name, line),
            });
        }

        return _draw.OneOf("stream", _streams);
    }

    private static Response ToModel(RangeResult range, Api.ResponseHeader header) =>
        ModelMapping.FromApi(range.ToWire(header));

    /// <summary>Makes a call and checks its answer. Others may interrupt it, unless it interrupts one.</summary>
    private void Call<T>(Request request, Func<Result<T>> call, Func<T, Api.ResponseHeader, Response> translate)
        where T : OpResult
    {
        var (first, isOuter, written) = (_states.Count - 1, _interrupted is null, (Response?)null);
        if (isOuter)
        {
            _world.Log("store", () => $"begins {request}");
            (_interrupted, _store.Lock.OnReleased) = (request, Switch);
        }

        var served = TryCall(call);
        (_interrupted, _store.Lock.OnReleased) = (isOuter ? null : _interrupted, null);
        written ??= _store.CurrentRevision > Now.Revision ? Step(request) : null;
        if (served is not { } result)
        {
            _world.Log("store", () => $"has no memory for the response to {request}");
            if (written is null && _states[first..].All(state => state.Step(request).Changes.Count > 0))
            {
                _world.Fail(Law.Compatible.Name, $"{request} was not applied, because its response is too large");
            }

            return;
        }

        var answer = result.IsOk
            ? translate(result.Value, new Api.ResponseHeader { Revision = result.Value.Revision })
            : new RefusedResponse(ModelMapping.OutcomeOf(result.Error.ToException()).Error ?? default);
        _world.Log("store", () => $"responds to {request} with {ResponseText.Of(answer)}");
        Response[] possible = written is not null ? [written]
            : [.. _states[first..].Select(state => state.Step(request))
                .Where(static step => step.Changes.Count == 0).Select(static step => step.Response)];
        if (!possible.Any(one => ModeledStore.IsEqual(request, one, answer)))
        {
            _world.Fail(
                Law.Compatible.Name,
                $"{request} returned {ResponseText.Of(answer)}, "
                + $"but the model returned [{string.Join(" or ", possible.Select(ResponseText.Of).Distinct())}]");
        }

        void Switch()
        {
            _store.Lock.OnReleased = null;
            written ??= _store.CurrentRevision > Now.Revision ? Step(request) : null;
            Interrupt();
            _store.Lock.OnReleased = Switch;
        }
    }

    /// <summary>Makes a call; returns null if its answer exceeds the limit of this execution.</summary>
    private Result<T>? TryCall<T>(Func<Result<T>> call)
        where T : OpResult
    {
        try
        {
            return call();
        }
        catch (InsufficientMemoryException) when (_store.Options.AnswerBytesMax < long.MaxValue)
        {
            return null;
        }
    }

    private void Interrupt()
    {
        var others = _draw.Chance("switch", _switchPercent) ? 1 + Below("others", 6) : 0;
        foreach (var _ in _world.Repeat("interruption", others))
        {
            _draw.OneOf("call", _acts)();
        }

        if (others > 0 && _draw.Chance("drops everything", 10))
        {
            DropEverything();
        }
    }

    /// <summary>Checks a change that was made under one hold of the lock.</summary>
    private void Change(Request request, bool isOk)
    {
        _world.Log("store", () => $"{(isOk ? "completes" : "rejects")} {request}");
        if (isOk == (Step(request) is RefusedResponse))
        {
            _world.Fail(Law.Compatible.Name, $"the model differs about {request}");
        }
    }

    private Response Step(Request request)
    {
        var response = _model.Apply(request);
        _states.Add(_model.State);
        return response;
    }

    private void Fail(Law law, string what) => _world.Fail(law.Name, what);

    private int Below(string site, int bound) => _draw.Below(site, bound);
}
