using Google.Protobuf;
using Google.Protobuf.Reflection;
using Grpc.Core;
using Vigil.Api;
using Vigil.Client.Namespaces;
using Vigil.Core;
using Vigil.Sim.Engine;
using Vigil.Sim.Engine.Network;
using Vigil.Sim.Harness;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Suites;

/// <summary>
/// Sends a server requests that are drawn from the schema of etcd's API, one at a time, and restarts it between them.
/// The model knows the answers about keys, leases and watches. The other services must only survive their requests.
/// </summary>
internal sealed class RequestTest
{
    /// <summary>The members, the term's first entry, the member's attributes, and checkpoints of leases.</summary>
    private const int EntriesPerStart = 5;

    private const int BackupsMax = 3;

    /// <summary>Time passes only when nothing else can happen, so after this every effect has arrived.</summary>
    private static readonly TimeSpan Moment = TimeSpan.FromMilliseconds(2);

    /// <summary>Longer than a start or a call takes.</summary>
    private static readonly TimeSpan Long = TimeSpan.FromSeconds(10);

    private static readonly int[] Lengths = [30, 30, 60, 60, 60, 60, 100, 600];
    private static readonly int[] Weights = [0, 1, 1, 3];
    private static readonly int[] Percents = [0, 0, 20, 40];
    private static readonly int[] FragmentSizes = [0, 1, 200];

    private static readonly MethodDescriptor[] Unmodeled =
    [
        .. new[]
        {
            Cluster.Descriptor, Maintenance.Descriptor, Api.Auth.Descriptor, Api.Lock.Descriptor, Election.Descriptor,
        }.SelectMany(static service => service.Methods).Where(static method => !method.IsServerStreaming),
    ];

    private readonly SimWorld _world;
    private readonly WorkloadRandom _draw;
    private readonly SimCluster _servers;
    private readonly CallInvoker _server;
    private readonly StoreRunner _runner;
    private readonly ModeledStore _store;
    private readonly SchemaRandom _schema;
    private readonly List<GrpcStream> _streams = [];
    private readonly List<ModeledBackup> _backups = [];

    private readonly LibraryRequests _library;
    private int _starts;

    private RequestTest(SimWorld world)
    {
        _world = world;
        _draw = new WorkloadRandom(world.Scheduler.Choices);
        var scope = _draw.Chance("has disk", 35) ? WorkloadProfile.OfCluster(1) : new WorkloadProfile();
        var options = WorkloadGenerator.DrawWorld(_draw, scope with { Faults = FaultOptions.None }) with
        {
            MemberSyncsMs = [],
            UsesGateway = _draw.Chance("gateway", 10),
            FragmentBytes = _draw.OneOf("fragment bytes", FragmentSizes),
            Tuning = (Tuning)_draw.Below("tuning", 2 * (int)Tuning.RoundRobin) & ~Tuning.CorruptCheck,
        };
        world.Network.Options =
            new LinkOptions { LatencyMin = TimeSpan.Zero, Latencies = 1, WindowBytes = options.WindowBytes };
        _servers = SimCluster.Start(world, options);
        _server = world.Network.Connect(world.Test, _servers.Names[0]);
        var prefix = _draw.Chance("namespace", 20) ? "n/" : "";
        var client = LibraryRequests.Connect(world, _draw, _server, prefix);
        if (prefix.Length > 0)
        {
            _server = new NamespaceInvoker(_server, new NamespaceKeys(ByteString.CopyFromUtf8(prefix)));
        }

        var model = new Model.ModelStore();
        _runner = new StoreRunner(new LibraryTarget(client), model, Fail);
        _store = new ModeledStore(world, _server, model, _runner);
        _schema = new SchemaRandom(_draw, () => _store.State.Revision) { Variations = _draw };
        _library = new LibraryRequests(world, _draw, _schema, _store, client);
    }

    private static RangeRequest All => new() { Key = ByteString.CopyFrom(0), RangeEnd = ByteString.CopyFrom(0) };

    /// <summary>Runs one execution.</summary>
    public static Task RunAsync(SimWorld world) => new RequestTest(world).RunAsync();

    private async Task RunAsync()
    {
        (int Weight, Func<Task> Act)[] all =
        [
            (10, () => _store.SendAsync(_schema.Draw<PutRequest>())),
            (8, () => _store.SendAsync(Bounded(_schema.Draw<TxnRequest>()))),
            (5, () => _store.SendAsync(_schema.Draw<RangeRequest>())),
            (2, () => _store.StreamAsync(_schema.Draw<RangeRequest>())),
            (2, () => _store.SendAsync(_schema.Draw<DeleteRangeRequest>())),
            (2, () => _store.SendAsync(_schema.Draw<CompactionRequest>())),
            (3, () => _store.SendAsync(_schema.Draw<LeaseGrantRequest>())),
            (1, () => _store.SendAsync(_schema.Draw<LeaseRevokeRequest>())),
            (1, () => _store.SendAsync([_schema.Draw<LeaseKeepAliveRequest>(), _schema.Draw<LeaseKeepAliveRequest>()])),
            (1, () => _store.SendAsync(_schema.Draw<LeaseTimeToLiveRequest>())),
            (1, () => _store.SendAsync(_schema.Draw<LeaseLeasesRequest>())),
            (10, WatchAsync),
            (1, MaintainAsync),
            (1, BackUpAsync),
        ];
        Func<Task>[] acts =
        [
            all[0].Act,
            .. all.SelectMany(one => Enumerable.Repeat(one.Act, one.Weight * _draw.OneOf("weight", Weights))),
        ];
        await StartAsync();
        var (library, ticks) = (_draw.OneOf("library", Percents), _draw.OneOf("ticks", Percents) / 4);
        foreach (var _ in _world.Repeat("request", _draw.OneOf("requests", Lengths)))
        {
            if (_servers.HasMembers && _draw.Chance("waits", ticks))
            {
                // Members save snapshots and delete files at their ticks.
                await RevokeAsync(within: 5 * ClusterPlan.Tick);
                await _world.Delay(3 * ClusterPlan.Tick);
            }

            await RevokeAsync(within: TimeSpan.FromSeconds(1));
            await SettleAsync(_draw.Chance("uses library", library) ? _library.ActAsync : _draw.OneOf("request", acts));
        }

        await _runner.CheckContentsAsync();
        await CloseAsync();
        if (_servers.HasMembers)
        {
            await CheckCostsAsync(_servers);
        }

        foreach (var _ in _world.Repeat("call", _draw.Chance("other services", 15) ? 30 : 0))
        {
            await CallAsync(_draw.OneOf("method", Unmodeled));
        }

        if (_draw.Chance("malformed request", 10))
        {
            await SendMalformedAsync(_draw.OneOf("malformed method", [.. Unmodeled, .. KV.Descriptor.Methods.Take(1)]));
        }
    }

    /// <summary>A namespace gives a deletion an end, and only then does it conflict with puts, as in etcd.</summary>
    private TxnRequest Bounded(TxnRequest txn)
    {
        foreach (var operation in _server is NamespaceInvoker ? txn.Success.Concat(txn.Failure) : [])
        {
            if (operation.RequestTxn is { } nested)
            {
                Bounded(nested);
            }
            else if (operation.RequestDeleteRange is { RangeEnd.Span: [0] } delete)
            {
                delete.RangeEnd = ByteString.CopyFrom(0xff, 0xff);
            }
        }

        return txn;
    }

    /// <summary>Does something, and checks what the watches get for it.</summary>
    private async Task SettleAsync(Func<Task> act)
    {
        await act();
        await _world.Delay(Moment);
        try
        {
            _streams.ForEach(static stream => stream.Check());
            _library.Watches.ForEach(static watch => watch.Check());
        }
        catch (Model.WatchViolationException violation)
        {
            Fail(Law.Compatible, violation.Message);
        }
    }

    /// <summary>Revokes the leases that could expire soon, since the model has no time.</summary>
    private async Task RevokeAsync(TimeSpan within)
    {
        var end = _world.Scheduler.Now + within;
        var ending = _store.Leases.Where(one => (end - one.Value.At).TotalSeconds > one.Value.Seconds).ToList();
        foreach (var (id, _) in ending)
        {
            await SettleAsync(() => _store.SendAsync(new LeaseRevokeRequest { ID = id }));
        }
    }

    private Task WatchAsync()
    {
        if (_streams.Count == 0 || _draw.Chance("new stream", 5))
        {
            _streams.Add(new GrpcStream(_world, _server, _store.Model));
        }

        var stream = _draw.OneOf("stream", _streams);
        if (!stream.IsWritable || _draw.Chance("cancels stream", 2))
        {
            _streams.Remove(stream);
            stream.Dispose();
            return Task.CompletedTask;
        }

        var request = _draw.Chance("ends requests", 2) ? null : _schema.Draw<WatchRequest>();
        return stream.SendAsync(request);
    }

    /// <summary>Begins a backup, or finishes one that was begun. It has the keys of all namespaces.</summary>
    private Task BackUpAsync()
    {
        if (_backups.Count > 0 && (_backups.Count == BackupsMax || !_draw.Chance("another backup", 60)))
        {
            return FinishAsync(_draw.OneOf("backup", _backups));
        }

        _backups.AddRange(_server is NamespaceInvoker ? [] : [new ModeledBackup(_world, _server, _store)]);
        return Task.CompletedTask;
    }

    private async Task FinishAsync(ModeledBackup backup)
    {
        using (backup)
        {
            _backups.Remove(backup);
            await backup.CheckAsync();
        }
    }

    /// <summary>Does what must change nothing that clients see.</summary>
    private async Task MaintainAsync()
    {
        await CloseAsync();
        await RevokeAsync(within: 2 * Long);
        if (_draw.Chance("defragments", 30))
        {
            await new Maintenance.MaintenanceClient(_server).DefragmentAsync(new DefragmentRequest());
            return;
        }

        if (_servers.Members is [var member] && _draw.Chance("reads fail", 30))
        {
            await FailReadsAsync(member);
        }

        _servers.Kill(0, isSilent: false);
        _servers.Start(0);
        await StartAsync();
    }

    /// <summary>Reads all keys from a disk that fails. The member must end if it has met that.</summary>
    private async Task FailReadsAsync(MemberHost member)
    {
        var refused = member.Disk.Refused;
        member.Disk.Faults = new DiskFaults { FailReadPercent = 50 };
        try
        {
            await _store.SendAsync(All);
        }
        catch (RpcException) when (member.Disk.Refused > refused)
        {
            // The caller must go to another member.
        }

        member.HealDisk();
        await _world.Delay(ClusterPlan.Tick);
        _world.Check(!member.HasIgnoredDisk, "A member keeps running, though it can't read its values.");
    }

    private Task StartAsync()
    {
        _starts++;
        return _servers.HasMembers
            ? new IdleWait(_servers, _world.Network, _world.Clock, int.MaxValue).WaitAsync(Moment, Long)
            : _world.Delay(Moment);
    }

    private async Task CloseAsync()
    {
        _streams.ForEach(static stream => stream.Dispose());
        _streams.Clear();
        _library.Watches.ForEach(static watch => watch.Dispose());
        _library.Watches.Clear();
        while (_backups is [.., var last])
        {
            await FinishAsync(last);
        }

        await _world.Delay(Moment);
        LeakCheck.CheckStores(_servers.Stores, Fail);
    }

    /// <summary>Checks what the requests have cost, which must hold for a long execution as for a short one.</summary>
    private async Task CheckCostsAsync(SimCluster cluster)
    {
        await RevokeAsync(within: 5 * Long);

        // Files that nobody needs are deleted at a tick.
        await _world.Delay(TimeSpan.FromSeconds(2));
        await DirectoryCheck.CheckSpaceAsync(cluster, _world.Clock, Fail);
        AgreementCheck.Check(cluster, compacts: true, Fail);
        var (member, writes) = (cluster.Members[0], _store.Writes);
        var (entries, files) = (member.Node?.Status.Applied ?? 0, member.ValueFiles.Count);
        if (entries > writes + (EntriesPerStart * _starts))
        {
            Fail(Law.MemoryBounded, $"{writes} writes and {_starts} starts produced {entries} log entries");
        }

        // Small files are merged, as the digits of a counter are.
        if (member.Store?.Scale == StoreScale.Default && files > 4 + (2 * Math.Log2(1 + writes)))
        {
            Fail(Law.MemoryBounded, $"{writes} writes have left {files} value files");
        }
    }

    private async Task CallAsync(MethodDescriptor method)
    {
        using var timeout = new CancellationTokenSource(TimeSpan.FromSeconds(1), _world.Clock);
        try
        {
            await _server.CallAsync(method, _schema.Draw(method.InputType), new(cancellationToken: timeout.Token));
        }
        catch (RpcException)
        {
            // Most are refused. The server reports it if a handler has thrown.
        }
    }

    /// <summary>Sends the beginning of a field, which must be refused before any handler sees it.</summary>
    private async Task SendMalformedAsync(MethodDescriptor method)
    {
        var bytes = Marshallers.Create(static (byte[] one) => one, static one => one);
        var raw = new Method<byte[], byte[]>(MethodType.Unary, method.Service.FullName, method.Name, bytes, bytes);
        var call = _world.Network.Connect(_world.Test, _servers.Names[0]).AsyncUnaryCall(raw, null, default, [0x0a, 9]);
        var end = (await Task.WhenAny(call.ResponseAsync)).Exception?.InnerException as RpcException;
        if (end?.StatusCode != StatusCode.InvalidArgument)
        {
            Fail(Law.Compatible, $"a malformed request for {method.Name} ended with {end?.Status}");
        }
    }

    private void Fail(Law law, string what) => _world.Fail(law.Name, what);
}
