using Vigil.Core;
using Vigil.Model;
using Vigil.Replica;
using Vigil.Server.Mapping;
using Vigil.Sim.Harness;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Suites;

/// <summary>
/// Calls the store as a library, with requests from the schema and watches that are read at any time. Wherever a call
/// or a timer releases the store's lock, other calls may run to their end, as those of another thread could.
/// A read can also be interrupted by younger reads, which are interrupted in turn.
/// </summary>
internal sealed class StoreTest : IStoreTarget
{
    private const int MaxScrubSteps = 20;
    private const int MaxYoungerReads = 2;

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
    private readonly StoreRunner _runner;
    private WatchableStore _store;

    /// <summary>Null if no time passes.</summary>
    private StoreTimers? _timers;

    /// <summary>The call that others interrupt; null between calls.</summary>
    private Request? _interrupted;
    private int _youngerReads;

    private StoreTest(SimWorld world)
    {
        (_world, _draw) = (world, new WorkloadRandom(world.Scheduler.Choices));
        var options = WorkloadGenerator.DrawWorld(_draw, new WorkloadProfile()) with
        {
            Tuning = _draw.Chance("small buffers", 25) ? Tuning.SmallBuffers : Tuning.None,
        };
        var answerBytes = _draw.OneOf("answer bytes", AnswerSizes);
        _store = new WatchableStore(
            options.ToStoreOptions() with { AnswerBytesMax = answerBytes, NotifiedBytesMax = answerBytes / 4 });
        StateRow.Follow(world.Scheduler.StateLog, () => StateRow.Of("store", _store));
        _runner = new StoreRunner(this, _model, Fail);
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

    private State Now => _model.State;

    /// <summary>Runs one execution.</summary>
    public static Task RunAsync(SimWorld world) => new StoreTest(world).RunAsync();

    /// <summary>Sends a request to a copy of the store that has no limit for responses.</summary>
    public Task<Response> SendAsync(Request request) => Task.FromResult(Unlimited().Send(request));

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
        await _runner.CheckContentsAsync();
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
        Call(ModelMapping.FromApi(put), () => _isLogged
            ? _store.Apply(new WriteCommand(Logged(put.ToOp()))).As<PutResult>().ToModel()
            : _store.Send(put.ToOp()));
    }

    private void Delete() => Delete(_schema.Draw<Api.DeleteRangeRequest>());

    private void Delete(Api.DeleteRangeRequest delete) =>
        Call(ModelMapping.FromApi(delete), () => _store.Send(Logged(delete.ToOp())));

    /// <summary>Frees every version that an interrupted reader doesn't hold.</summary>
    private void DropEverything()
    {
        var zero = Google.Protobuf.ByteString.CopyFrom(0);
        Delete(new Api.DeleteRangeRequest { Key = zero, RangeEnd = zero });
        Send(new CompactRequest(Now.Revision));
        for (var step = 0; step < MaxScrubSteps && _store.Scrub(MaxScrubSteps); step++)
        {
            // Scrubbing doesn't finish while history is held.
        }
    }

    private void Txn()
    {
        var txn = _schema.Draw<Api.TxnRequest>();
        Call(ModelMapping.FromApi(txn), () => _store.Send(Logged(txn.ToOp())));
    }

    private void Range()
    {
        var range = _schema.Draw<Api.RangeRequest>();
        Call(ModelMapping.FromApi(range), () => _store.Send(range.ToOp()));
    }

    /// <summary>Checks the keys or one lease of a snapshot, which must be those of one moment of the call.</summary>
    private void ReadSnapshot()
    {
        Request request = _draw.Chance("lease of a snapshot", 30)
            ? new LeaseKeepAliveRequest(1 + Below("snapshot lease", 3))
            : new RangeRequest(Model.KeyRange.All);
        Call(request, () => Unlimited().Send(request));
    }

    /// <summary>Compacts, and begins a read that needs less history than the read that it interrupts.</summary>
    private void ReadYounger()
    {
        var all = new RangeRequest(Model.KeyRange.All);
        Put();
        Send(new CompactRequest(Now.Revision));
        var isSnapshot = _draw.Chance("younger snapshot", 50);
        _world.Log("store", () => $"begins a younger {(isSnapshot ? "snapshot" : "read")}");
        _youngerReads++;
        _runner.Interrupt(_store, () => Send(all, () => (isSnapshot ? Unlimited() : _store).Send(all)), Interrupt);
        _youngerReads--;
    }

    private WatchableStore Unlimited() => _store.Copy(new StoreOptions());

    private void Compact()
    {
        var revision = Math.Max(1, Now.Revision - (Below("back", 3) * Below("far", 4)));
        Send(new CompactRequest(revision));
    }

    private void Lease()
    {
        var id = 1 + Below("lease", 3);
        CheckKeysOf(id);
        var leases = _store.ListLeases();
        if (!leases.OfType<LeaseInfo>().SequenceEqual(Enumerable.Range(0, leases.Count).Select(index => leases[index])))
        {
            Fail(Law.Reported, "the list of leases has other items by index than in its enumeration");
        }

        if (_timers is not null)
        {
            _timers.UseLease(id);
        }
        else
        {
            Send(_draw.Chance("grants", 70) ? new LeaseGrantRequest(id, 3600) : new LeaseRevokeRequest(id));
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

    /// <summary>Makes a call. Others may interrupt it, unless it interrupts one.</summary>
    private void Call(Request request, Func<Response> call)
    {
        if (_interrupted is not null)
        {
            Send(request, call);
            return;
        }

        _world.Log("store", () => $"begins {request}");
        _interrupted = request;
        _runner.Interrupt(_store, () => Send(request, call), Interrupt);
        _interrupted = null;
    }

    private void Send(Request request, Func<Response>? call = null) => _runner.Send(request, _store, () =>
    {
        try
        {
            var response = call?.Invoke() ?? _store.Send(request);
            _world.Log("store", () => $"responds to {request} with {ResponseText.Of(response)}");
            return response;
        }
        catch (InsufficientMemoryException) when (_store.Options.AnswerBytesMax < long.MaxValue)
        {
            _world.Log("store", () => $"has no memory for the response to {request}");
            return null;
        }
    });

    private void Interrupt()
    {
        var others = _draw.Chance("switch", _switchPercent) ? 1 + Below("others", 6) : 0;
        foreach (var _ in _world.Repeat("interruption", others))
        {
            _draw.OneOf("call", _acts)();
        }

        var mayNest = _interrupted is RangeRequest && _timers is null && _youngerReads < MaxYoungerReads;
        if (others > 0 && mayNest && _draw.Chance("younger read", 10))
        {
            ReadYounger();
        }

        if (others > 0 && _draw.Chance("drops everything", 10))
        {
            DropEverything();
        }
    }

    /// <summary>Checks a change that the timers have made under one hold of the lock.</summary>
    private void Change(Request request, bool isOk)
    {
        _world.Log("store", () => $"{(isOk ? "completes" : "rejects")} {request}");
        if (isOk == (_model.Apply(request) is RefusedResponse))
        {
            _world.Fail(
                Law.Compatible.Name, $"The store {(isOk ? "completed" : "rejected")} {request}, unlike the model.");
        }
    }

    private void Fail(Law law, string what) => _world.Fail(law.Name, what);

    private int Below(string site, int bound) => _draw.Below(site, bound);
}
