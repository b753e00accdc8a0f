using Google.Protobuf;
using Grpc.Core;
using Vigil.Api;
using Vigil.Replica;
using Vigil.Seams;
using Vigil.Sim.Engine;
using Vigil.Sim.Harness;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Suites;

/// <summary>Members with the smallest heap. All sizes and rates are scaled down, and all times are real.</summary>
internal sealed class SmallCluster
{
    /// <summary>The factor by which sizes and rates are scaled down.</summary>
    public const int Scale = 512;
    public const int HeapBytes = (256 << 20) / Scale;

    /// <summary>The size of a value of 1 MB.</summary>
    public const int ValueBytes = 2_000;

    /// <summary>The rate below which a client counts as stalled.</summary>
    public const int MinBytesPerSecond = TransferMeter.MinBytesPerSecond / Scale;
    private const int SegmentBytes = 256;

    /// <summary>The bound of <see cref="Law.Served"/> while the heap has room.</summary>
    private static readonly TimeSpan ServiceTime = TimeSpan.FromSeconds(1);

    private readonly List<Route> _routes = [];

    private SmallCluster(ModeledCluster cluster, MemoryPlan plan)
    {
        (Cluster, Plan) = (cluster, plan);
        cluster.World.Scheduler.OnStep += CheckMemory;
    }

    public static ByteString Value { get; } = Bytes(new string('v', ValueBytes));

    public ModeledCluster Cluster { get; }

    public MemoryPlan Plan { get; }

    /// <summary>The bytes of keys that one entry deletes. The store's budget includes their tombstones.</summary>
    public long DeletedBytes { get; set; }

    /// <summary>Starts the members, and waits until they serve.</summary>
    /// <param name="world">The world of the execution.</param>
    /// <param name="members">The number of members.</param>
    /// <param name="isHeapFull">Whether the heap has no free memory that calls could borrow.</param>
    /// <param name="windowBytes">The window of a request. It determines how many requests may wait.</param>
    /// <param name="hasUsers">Whether there are users. Their share isn't scaled down, so the heap is larger.</param>
    public static async Task<SmallCluster> StartAsync(
        SimWorld world, int members, bool isHeapFull = false, int windowBytes = 1_024, bool hasUsers = false)
    {
        var draw = new WorkloadRandom(world.Scheduler.Choices);
        var options = new WorldOptions
        {
            Members = members,
            MemberSyncsMs = [.. Enumerable.Range(0, members).Select(_ => draw.OneOf("sync", [1, 5, 20]))],
            WindowBytes = 1_000,
        };
        var memory = new MemoryPlan(hasUsers ? 32 << 20 : HeapBytes)
        {
            AppendBytes = MemoryPlan.Unlimited.AppendBytes / Scale,
            WindowBytes = windowBytes,
        };
        var cluster = await ClusterSteps.StartAsync(
            world,
            options,
            plan => ScaleDown(plan) with { Memory = memory, IsHeapFull = isHeapFull, HasUsers = hasUsers });
        return new SmallCluster(cluster, memory);
    }

    public static ByteString Bytes(string text) => ByteString.CopyFromUtf8(text);

    /// <summary>Requests the keys that begin with a name and a slash.</summary>
    public static RangeRequest RangeOf(string name, int limit = 0) =>
        new() { Key = Bytes($"{name}/"), RangeEnd = Bytes($"{name}0"), Limit = limit };

    /// <summary>Watches the keys that begin with a name and a slash, from the first revision.</summary>
    public static WatchRequest WatchOf(string name, bool prevKv = false) => new()
    {
        CreateRequest =
            new() { Key = Bytes($"{name}/"), RangeEnd = Bytes($"{name}0"), StartRevision = 1, PrevKv = prevKv },
    };

    /// <summary>Starts the process of a new client, and connects it with flow control.</summary>
    public (SimProcess Process, CallInvoker Invoker) NewClient(ModeledMember member)
    {
        var flow = new FlowControl
        {
            RequestWindowBytes = Plan.WindowBytes,
            ConnectionWindowBytes = Plan.ConnectionWindowBytes,

            // Socket buffers of megabytes hide the progress of a slow reader for seconds.
            ResponseWindowBytes = Cluster.Draw.OneOf("response window", [SegmentBytes, 8 * SegmentBytes]),
            SegmentBytes = SegmentBytes,
            MinBytesPerSecond = MinBytesPerSecond,
        };
        var process = Cluster.World.Scheduler.NewProcess($"client-{_routes.Count + 1}");
        _routes.Add(new Route(process.Name, member.Name));
        return (process, Cluster.World.Network.Connect(process, member.Name, flow));
    }

    /// <summary>Connects a new client over its own link.</summary>
    /// <param name="member">The member to call.</param>
    /// <param name="bytesPerSecond">The bandwidth in each direction; null for no limit.</param>
    public CallInvoker Connect(ModeledMember member, int? bytesPerSecond = null)
    {
        var (process, invoker) = NewClient(member);
        Cluster.World.Network.LinkBetween(process.Name, member.Name).BytesPerSecond = bytesPerSecond;
        Cluster.World.Network.LinkBetween(member.Name, process.Name).BytesPerSecond = bytesPerSecond;
        return invoker;
    }

    /// <summary>Connects a new client that receives nothing.</summary>
    public CallInvoker ConnectStalled(ModeledMember member)
    {
        var (process, invoker) = NewClient(member);
        Cluster.World.Network.SetExtraLatency(member.Name, process.Name, TimeSpan.FromHours(1));
        return invoker;
    }

    /// <summary>Breaks the connections of all clients.</summary>
    public void Disconnect() => _routes.ForEach(route => Cluster.World.Network.Reset(route.From, route.To));

    /// <summary>Puts keys with distinct values at the leader, each in time, and returns the pairs.</summary>
    public async Task<List<(string Key, string Value)>> FillAsync(string name, int keys, int valueBytes = ValueBytes)
    {
        var kv = new KV.KVClient(Cluster.To(Cluster.Elected));
        var pairs = new List<(string Key, string Value)>();
        for (var number = 0; number < keys; number++)
        {
            var key = $"{name}/{number:d3}";
            var value = string.Concat(Enumerable.Range(number, valueBytes))[..valueBytes];
            var put = new PutRequest { Key = Bytes(key), Value = Bytes(value) };
            await RequireServedAsync("a put at the leader", () => kv.PutAsync(put).ResponseAsync);
            pairs.Add((key, value));
        }

        return pairs;
    }

    /// <summary>Requires that a call of a healthy client succeeds in time.</summary>
    public async Task RequireServedAsync(string what, Func<Task> call, TimeSpan? bound = null)
    {
        var (begin, limit) = (Cluster.Now, bound ?? ServiceTime);
        try
        {
            await call();
        }
        catch (RpcException failure)
        {
            Cluster.Fail(Law.Served, $"{what} failed with {failure.Status.StatusCode}: {failure.Status.Detail}");
        }

        var took = Cluster.Now - begin;
        Cluster.Require(
            took <= limit,
            Law.Served,
            $"{what} took {(long)took.TotalMilliseconds} ms, but the bound is {(long)limit.TotalMilliseconds} ms");
    }

    /// <summary>Requires that members without calls release everything that calls can hold.</summary>
    public async Task RequireIdleAsync()
    {
        var deadline = Cluster.Now + Cluster.Options.RequestTimeout;
        while (FindHeld().Any() && Cluster.Now < deadline)
        {
            await Cluster.World.Delay(Cluster.Options.TickInterval / 10);
        }

        Cluster.Require(!FindHeld().Any(), Law.NoLeak, $"an idle member holds {string.Join(", ", FindHeld())}");
    }

    private static ClusterPlan ScaleDown(ClusterPlan plan)
    {
        var real = plan.Store.Scale;
        var scaled = real with
        {
            SegmentBytes = real.SegmentBytes / Scale,
            MergedBytes = real.MergedBytes / Scale,
            PieceBytes = real.PieceBytes / Scale,
            ChunkBytes = real.ChunkBytes / Scale,
        };
        return plan with { Store = plan.Store with { Scale = scaled } };
    }

    private IEnumerable<string> FindHeld() =>
        from assembly in Cluster.Host.Assemblies
        let store = assembly.Member.Store
        from held in new (string What, bool IsHeld)[]
        {
            ("reserved memory", assembly.Member.Memory.UsedBytes > 0),
            ("a pin", store.Pins.Numbers is var (oldest, next) && oldest != next),
            ("a value file", store.Pins.FindKeptFiles().Count > 0),
            ("compacted history", store.IsHistoryHeld),
            ("a watch stream", store.ReadStats().Streams > 0),
            ("the memory of a watch", store.MeasureWatches().WatcherBytes > 0),
            ("a request", assembly.Node?.Unanswered is not (null or (0, 0))),
        }
        where held.IsHeld
        select held.What;

    private void CheckMemory(Lane lane)
    {
        if (Cluster.Members.Find(member => member.Machine.Process == lane.Process) is { Host.Node: { } node })
        {
            Check("entries", node.Log.Slice(node.Log.First, node.Log.Last).Sum(static entry => entry.Size));
            Check("unflushed values", node.Store.Segments.CountBytes().InMemory - DeletedBytes);
        }

        void Check(string what, long bytes)
        {
            if (bytes > Plan.HeapBytes / 4)
            {
                Cluster.Fail(
                    Law.MemoryBounded, $"the {what} of {lane.Process.Name} take {bytes} of {Plan.HeapBytes} bytes");
            }
        }
    }
}
