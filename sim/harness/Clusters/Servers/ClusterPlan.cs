using System.Runtime.CompilerServices;
using Vigil.Core;
using Vigil.Replica;
using Vigil.Server;
using Vigil.Sim.Engine;
using Vigil.Storage;

namespace Vigil.Sim.Harness;

/// <summary>The configuration shared by all servers of a <see cref="SimCluster"/>.</summary>
/// <param name="World">The number of members, and their machines.</param>
/// <param name="Store">The options of each store.</param>
/// <param name="Node">The options of each node.</param>
/// <param name="Storage">The options of each log.</param>
/// <param name="Limits">The limits of each member's services.</param>
/// <param name="OnFailure">Called for unexpected exceptions in tasks and handlers.</param>
internal sealed record ClusterPlan(
    WorldOptions World,
    StoreOptions Store,
    NodeOptions Node,
    StorageOptions Storage,
    ServerLimits Limits,
    Action<string, Exception> OnFailure)
{
    /// <summary>
    /// Creates the compaction policy of a member, given its name; null for none. Each process has its own instance.
    /// </summary>
    public Func<string, ICompactionPolicy>? NewCompaction { get; init; }

    /// <summary>See <see cref="NodeParts.OnForged"/>; null to ignore forged messages.</summary>
    public Action<string, bool>? OnForged { get; init; }

    /// <summary>The secret with which members authenticate each other; null for none.</summary>
    public PeerSecret? Secret { get; init; }

    /// <summary>The authentication options, with the cheapest password hashing.</summary>
    public AuthOptions Auth { get; init; } = new() { BcryptCost = 4 };

    /// <summary>Null if equal choices may give a lease the ID of an earlier one.</summary>
    public DistinctLeaseIds? LeaseIds { get; init; }

    /// <summary>Whether allocations may fail, so that calls need the interceptor that a host has for that.</summary>
    public bool MayLackMemory { get; init; }

    /// <summary>The memory of each member; null for no limit.</summary>
    public MemoryPlan? Memory { get; init; }

    /// <summary>Whether the heap has no free memory that calls could borrow.</summary>
    public bool IsHeapFull { get; init; }

    /// <summary>Whether an idle cluster saves its heartbeats. Only for tests of clients, and not of members.</summary>
    public bool Quiesces { get; init; }

    /// <summary>The members that can skip Raft's ticks; null for none.</summary>
    public Quiescence? Quiescence { get; init; }

    /// <summary>Whether authentication may be enabled.</summary>
    public bool HasUsers { get; init; }

    /// <summary>
    /// The log format version that a member's build supports, by member name; null for the current one.
    /// </summary>
    public Func<string, int>? VersionOf { get; init; }

    /// <summary>
    /// Modifies what a member reads back from its disk, by member name; null for no modification. The checksums stay
    /// valid.
    /// </summary>
    public Func<string, Recovered, Recovered>? Rot { get; init; }

    /// <summary>The free and the total bytes of a member's disk, by its name; null if members don't look.</summary>
    public Func<string, (long Free, long Total)>? ReadDisk { get; init; }

    /// <summary>Adds a line about a member to the story, given its name; null for no story.</summary>
    public Action<string, Func<string>>? OnNote { get; init; }

    /// <summary>Called with the store of each new process, before it applies entries; null for no callback.</summary>
    public Action<WatchableStore>? OnStore { get; init; }

    /// <summary>Runs other steps at each release of the lock of a store in memory; null for no such steps.</summary>
    public Interruptions? Interruptions { get; init; }

    /// <summary>Called with the violated law and a description.</summary>
    public required Action<Law, string> OnBroken { get; init; }

    /// <summary>The highest revision of a put that any member has confirmed.</summary>
    public StrongBox<long> Written { get; } = new();

    /// <summary>By member ID, the value of <see cref="Written"/> when the member's addition was requested.</summary>
    public Dictionary<ulong, long> AddedAfter { get; } = [];

    /// <summary>The puts that any member has confirmed.</summary>
    public List<(Api.PutRequest Put, long Revision)> Puts { get; } = [];

    /// <summary>The alarms of all members.</summary>
    public required AlarmTracker Alarms { get; init; }

    /// <summary>The states of all members at their snapshots.</summary>
    public required SnapshotCheck Snapshots { get; init; }

    /// <summary>
    /// Ticks are long in virtual time, so that heartbeats don't dominate executions of several minutes. Only their
    /// number per lease, timeout and fault matters.
    /// </summary>
    public static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(500);

    /// <summary>
    /// More proposals than the clients of an execution can have pending, but few enough to reach in a test.
    /// </summary>
    public const int MaxProposals = 100;

    /// <summary>The bytes of entries that a member keeps with <see cref="Tuning.ShortCatchUp"/>.</summary>
    public const long ShortKeepBytes = 100;

    /// <summary>A few sectors: most batches overwrite preallocated zeros, and some don't fit.</summary>
    private const int FillBytes = 4096;

    /// <summary>The node options for a member's next start.</summary>
    public NodeOptions NodeOf(string name) => Node with
    {
        Version = VersionOf?.Invoke(name) ?? Node.Version,
        LeaseGrace = World.HasOlderMember && name == ServerNames.OfMember(0)
            ? TimeSpan.FromSeconds(MvccStore.MaxLeaseSeconds)
            : Node.LeaseGrace,
    };

    /// <summary>Forgets the confirmed puts that a restore has lost.</summary>
    public void ForgetWritesAfter(long revision)
    {
        Written.Value = Math.Min(Written.Value, revision);
        Puts.RemoveAll(put => put.Revision > revision);
    }

    /// <summary>The seams of a server's process.</summary>
    public MemberSeams SeamsOf(SimProcess process, SimNetwork network) =>
        new(process.Clock, LeaseIds?.Of(process) ?? process, process, OnFailure)
        {
            // As in a host, an interceptor needs responses that contain their pairs.
            EncodesResponses = !World.UsesGateway && network.Intercept is null,
        };

    /// <summary>Returns the usual configuration for some options.</summary>
    public static ClusterPlan Of(
        WorldOptions world, ActiveMutant mutants, Action<string, Exception> onFailure, Action<Law, string> onBroken)
    {
        var ticks = world.HasShortTicks
            ? new NodeOptions()
            : new NodeOptions { TickInterval = world.HasLongTicks ? 2 * Tick : Tick, ElectionTicks = 4 };
        var node = ticks with
        {
            SnapshotAfterBytes = world.SnapshotAfterBytes,
            AppliedBytesMax = world.AppliedBytesMax,
            MaxProposals = MaxProposals,
            KeepEntries = world.KeepEntries,
            ChunkBytes = world.ChunkBytes,
            ReadMode = mutants.Reads,
            LeaseGrace = world.CheckpointsAllLeases ? TimeSpan.Zero : ticks.LeaseGrace,
            LeaseCheckpointInterval = world.CheckpointsAllLeases ? 6 * Tick : ticks.LeaseCheckpointInterval,
            CorruptCheckInterval = world.Tuning.HasFlag(Tuning.CorruptCheck) ? 17 * Tick : ticks.CorruptCheckInterval,
            SnapshotAfterEntries = world.Tuning.HasFlag(Tuning.SnapshotCount) ? 5 : ticks.SnapshotAfterEntries,
            KeepBytes = world.Tuning.HasFlag(Tuning.ShortCatchUp) ? ShortKeepBytes : ticks.KeepBytes,
            MaxCatchUpBytes = world.Tuning.HasFlag(Tuning.ShortCatchUp) ? 400 : ticks.MaxCatchUpBytes,
            MaxMessages = world.Tuning.HasFlag(Tuning.FewMessages) ? 8 : ticks.MaxMessages,
        };
        var storage = new StorageOptions
        {
            SegmentBytes = world.SegmentBytes,
            FillBytes = (int)Math.Min(FillBytes, world.SegmentBytes),
            Scale = world.Tuning.HasFlag(Tuning.SmallLog) ? StorageScale.Small : StorageScale.Default,
        };
        var plan = new ClusterPlan(world, world.ToStoreOptions(), node, storage, world.ToServerLimits(), onFailure)
        {
            OnBroken = onBroken,
            Alarms = new AlarmTracker(onBroken),
            Snapshots = new SnapshotCheck(onBroken),
            Secret = world.HasPeerSecret ? new PeerSecret("nobody else knows it"u8) : null,
        };
        var tokenTtl = TimeSpan.FromMilliseconds(world.TokenTtlMs);
        return world.HasUsers ? plan with { HasUsers = true, Auth = plan.Auth with { TokenTtl = tokenTtl } } : plan;
    }
}
