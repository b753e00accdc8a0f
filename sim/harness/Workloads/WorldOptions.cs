using System.Text.Json.Serialization;
using Vigil.Core;
using Vigil.Server;

namespace Vigil.Sim.Harness;

/// <summary>The environment of an execution: everything except the clients' scripts and the faults.</summary>
internal sealed record WorldOptions
{
    /// <summary>The number of keys that the clients share: <c>k0</c>, <c>k1</c> and so on. At least 1.</summary>
    public int Keys { get; init; } = 4;

    /// <summary>
    /// The number of possible message latencies: 1 ms, 2 ms and so on. With 1 there is no latency, and delivery order
    /// is chosen step by step.
    /// </summary>
    public int Latencies { get; init; } = 1;

    /// <summary>The flow-control window of a stream in bytes, in each direction.</summary>
    public int WindowBytes { get; init; } = 65_535;

    /// <summary>The maximum number of events in a watcher's buffer.</summary>
    public int BufferEventsMax { get; init; } = 1024;

    /// <summary>The maximum number of events in one response.</summary>
    public int BatchEventsMax { get; init; } = 1024;

    /// <summary>The maximum number of revisions read from history for a watcher in one step.</summary>
    public int SyncRevisionsMax { get; init; } = 1000;

    /// <summary>The maximum memory for all buffered events, in bytes.</summary>
    public long BuffersBytesMax { get; init; } = 1024 * 1024;

    /// <summary>Whether a client's watches may share server watches.</summary>
    public bool Merges { get; init; }

    /// <summary>How fast the server's clock runs, in parts per thousand above real time; negative for slow.</summary>
    public int ServerDrift { get; init; }

    /// <summary>How fast the clients' clocks run, in the same unit.</summary>
    public int ClientDrift { get; init; }

    /// <summary>
    /// Whether choices are frozen once the scripts have finished and the system is idle. Exhaustive searches use this
    /// to cover only what happens before.
    /// </summary>
    public bool FreezesWhenQuiet { get; init; }

    /// <summary>The number of initial members; 0 for a single in-memory server without consensus or a disk.</summary>
    public int Members { get; init; }

    /// <summary>
    /// How fast each member's clock runs, in the unit of <see cref="ServerDrift"/>; 0 for members not listed.
    /// </summary>
    public IReadOnlyList<int> MemberDrifts { get; init; } = [];

    /// <summary>How long a client waits after each step, in milliseconds of virtual time.</summary>
    public int ThinksMs { get; init; }

    /// <summary>How long a client waits after a call without a response, in milliseconds of virtual time.</summary>
    public int RestsMs { get; init; }

    /// <summary>The maximum bytes of log entries that a member applies in one batch.</summary>
    public long AppliedBytesMax { get; init; } = 1024 * 1024;

    /// <summary>
    /// The age of the history that automatic compaction keeps, in milliseconds; 0 for no compaction by age.
    /// </summary>
    public int KeepsMs { get; init; }

    /// <summary>
    /// The number of revisions that automatic compaction keeps when <see cref="KeepsMs"/> is 0; 0 for no compaction.
    /// </summary>
    public int KeepsRevisions { get; init; }

    /// <summary>The storage quota of each member in bytes; 0 for one that no workload reaches.</summary>
    public long QuotaBytes { get; init; }

    /// <summary>The client's request timeout in milliseconds; 0 for the library's default.</summary>
    [JsonPropertyName("patienceMs")]
    public int RequestTimeoutMs { get; init; }

    /// <summary>
    /// The delay after which a client's user cancels every third call, in scheduler steps, or in units of 7 ms if
    /// odd; 0 for never.
    /// </summary>
    public int GivesUpAfter { get; init; }

    /// <summary>Whether to check the client library after all faults are healed.</summary>
    public bool ProbesClient { get; init; }

    /// <summary>
    /// Whether clients require a leader, and so get an error instead of waiting at a member without one.
    /// </summary>
    public bool RequiresLeader { get; init; }

    /// <summary>
    /// Whether each client knows only one member, as behind a local address. Otherwise it knows all and fails over. A
    /// client that knows only one reconnects as soon as that member restarts.
    /// </summary>
    public bool KnowsOneMember { get; init; }

    /// <summary>How a member is lost after all faults were healed.</summary>
    public MemberLoss Loss { get; init; }

    /// <summary>Whether the current leader is lost; otherwise the last initial member.</summary>
    public bool LosesLeader { get; init; }

    /// <summary>The wrong membership change that is requested while that member is lost.</summary>
    public OperatorMistake Mistake { get; init; }

    /// <summary>Whether members authenticate each other with a shared secret.</summary>
    public bool HasPeerSecret { get; init; }

    /// <summary>
    /// The sync time of each member's disk, in milliseconds of virtual time; 0 for members not listed.
    /// </summary>
    public IReadOnlyList<int> MemberSyncsMs { get; init; } = [];

    /// <summary>
    /// Whether Raft ticks take 100 ms as in production, with ten per election timeout, for measuring the time to the
    /// first leader. Otherwise they are longer, so that heartbeats don't dominate executions of several minutes.
    /// </summary>
    public bool HasShortTicks { get; init; }

    /// <summary>
    /// Whether ticks are twice as long as usual, as between distant data centers. For executions of several hours,
    /// which consist mostly of heartbeats.
    /// </summary>
    public bool HasLongTicks { get; init; }

    /// <summary>The log size in bytes after which a member takes a snapshot.</summary>
    public long SnapshotAfterBytes { get; init; } = 1024 * 1024;

    /// <summary>The number of log entries that a member keeps after a snapshot.</summary>
    public int KeepEntries { get; init; } = 1000;

    /// <summary>The size in bytes of one chunk of a snapshot in transit.</summary>
    public int ChunkBytes { get; init; } = 1024 * 1024;

    /// <summary>The maximum size in bytes of a fragment of a watch response; 0 for the server's default.</summary>
    public int FragmentBytes { get; init; }

    /// <summary>The size in bytes of one segment of a member's log.</summary>
    public long SegmentBytes { get; init; } = 1024 * 1024;

    /// <summary>
    /// Whether a store splits its work into pieces even at the smallest sizes, as it otherwise does only for large
    /// data: see <see cref="StoreScale"/>.
    /// </summary>
    public bool IsSmall { get; init; }

    /// <summary>Whether even the shortest leases have checkpoints, and every few seconds.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool CheckpointsAllLeases { get; init; }

    /// <summary>Whether the first member writes no checkpoints of leases, like an earlier build.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HasOlderMember { get; init; }

    /// <summary>Whether requests and responses pass through the JSON gateway.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool UsesGateway { get; init; }

    /// <summary>Whether the clients call an embedded store instead of a server.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public Embedding Embedding { get; init; }

    /// <summary>Whether other steps can run at each release of the store's lock, without members or a quota.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool Preempts { get; init; }

    /// <summary>Whether each phase without writes ends once no event, response or expiry is pending.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool SkipsIdleTime { get; init; }

    /// <summary>
    /// Whether a single member takes the place of the in-memory server: the scripts and the faults begin when it
    /// serves, it gets no peers, and so it must never lag. Has no effect with another number of members.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsStandalone { get; init; }

    /// <summary>The options that differ from their defaults.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public Tuning Tuning { get; init; }

    /// <summary>After how many milliseconds an unused token expires; 0 for servers without authentication.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public int TokenTtlMs { get; init; }

    /// <summary>The number of further steps that a client begins before it waits for a step; 0 for none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public int OverlappingSteps { get; init; }

    /// <summary>The version of etcd whose watches the servers imitate.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public EtcdVersion Etcd { get; init; }

    /// <summary>Whether authentication is enabled before the scripts begin.</summary>
    internal bool HasUsers => TokenTtlMs > 0;

    /// <summary>Above the size of every normal request in a workload, but low enough for a test to exceed.</summary>
    private const int RequestBytesMax = 128 * 1024;

    /// <summary>The same for keys.</summary>
    private const int KeyBytesMax = 1000;

    /// <summary>The drift of the fastest clock that may measure a lease.</summary>
    internal int FastestDrift => Members == 0 ? ServerDrift : MemberDrifts.Append(0).Max();

    /// <summary>
    /// Sets a progress interval short enough that idle watches receive notifications, and long enough that they don't
    /// dominate the execution.
    /// </summary>
    internal ServerLimits ToServerLimits() => new()
    {
        ProgressInterval = TimeSpan.FromSeconds(15),
        RequestBytesMax = RequestBytesMax,
        KeyBytesMax = KeyBytesMax,
        MaxFragmentBytes = FragmentBytes == 0 ? null : FragmentBytes,
        QuotaBytes = QuotaBytes > 0 ? QuotaBytes : IsSmall ? 0 : new ServerLimits().QuotaBytes,
    };

    /// <summary>How long a client sleeps in a step and thinks after it, in milliseconds.</summary>
    internal long IdleMsOf(ScriptStep step) => (long)ThinksMs + (step is SleepStep sleep ? sleep.Ms : 0);

    internal StoreOptions ToStoreOptions() => new()
    {
        BufferEventsMax = BufferEventsMax,
        BufferBytesMax = Tuning.HasFlag(Tuning.SmallBuffers) ? 300 : new StoreOptions().BufferBytesMax,
        BatchEventsMax = BatchEventsMax,
        SyncRevisionsMax = SyncRevisionsMax,
        BuffersBytesMax = BuffersBytesMax,
        ScrubRevisionsMax = IsSmall ? 1 : new StoreOptions().ScrubRevisionsMax,
        Scale = IsSmall ? StoreScale.Small : StoreScale.Default,
    };
}
