using Vigil.Sim.Harness;
using Vigil.Sim.Testing;
using static Vigil.Sim.Suites.SuiteProperties;

namespace Vigil.Sim.Suites;

/// <summary>All suites. A suite that is listed here works with every command.</summary>
internal static class SuiteCatalog
{
    private static readonly string[] RecipeLaws =
    [
        RecipeContract, "Current", "ExactlyOnce", "Exclusive", "Fenced", "FirstInFirstOut", "Observed", "Ordered",
        "Released", "SameRange", "Serializable",
    ];

    /// <summary>One in-memory server, with clients and faults.</summary>
    public static WorkloadSuite Server { get; } = new("Server", WorkloadProfiles.OfServer)
    {
        GuidedShare = 150,
        Executions = 1_500,
        Cost = 1,
    };

    /// <summary>Clusters of members with disks, with clients and faults.</summary>
    public static WorkloadSuite Clusters { get; } = new("Clusters", WorkloadProfiles.OfClusters)
    {
        GuidedShare = 20,
        Executions = 300,
        Cost = 4,
    };

    /// <summary>Raft nodes alone.</summary>
    public static RaftSuite Raft { get; } = new() { GuidedShare = 160, Executions = 300, Cost = 1 };

    /// <summary>The WAL alone, with its disk.</summary>
    public static TestSuite Storage { get; } = new("Storage", StorageTest.RunAsync, ["Recovered"])
    {
        GuidedShare = 220,
        Executions = 1_000,
        Cost = 1,
        IsSequential = true,
    };

    /// <summary>The client library alone, against misbehaving servers.</summary>
    public static TestSuite Client { get; } = new("Client", ClientTest.RunAsync, [ClientContract])
    {
        GuidedShare = 50,
        Executions = 2_000,
        Cost = 1,
    };

    /// <summary>Clusters whose users send requests while their permissions change.</summary>
    public static TestSuite Auth { get; } = new("Auth", AuthTest.RunAsync, [UserTest.Authorized])
    {
        GuidedShare = 3,
        Executions = 300,
        Cost = 4,
        Variants = new Dictionary<string, Func<SimWorld, Task>>
        {
            [JoinTest.Scope] = JoinTest.RunAsync,
            [OutsiderTest.Scope] = OutsiderTest.RunAsync,
        },
    };

    /// <summary>The lock and election services, with callers that compete for one lock.</summary>
    public static TestSuite Locks { get; } = new("Locks", LockTest.RunAsync, RecipeLaws)
    {
        GuidedShare = 4,
        Executions = 500,
        Cost = 2,
    };

    /// <summary>The client library's recipes, used by several workers.</summary>
    public static TestSuite Recipes { get; } = new("Recipes", RecipeTest.RunAsync, RecipeLaws)
    {
        GuidedShare = 14,
        Executions = 500,
        Cost = 2,
        Variants = Enum.GetValues<RecipeKind>().ToDictionary(
            static kind => $"{kind}", static Func<SimWorld, Task> (kind) => world => RecipeTest.RunAsync(world, kind)),
    };

    /// <summary>Ranges that are streamed while other clients write.</summary>
    public static TestSuite RangeStreams { get; } = new(
        "RangeStreams", RangeStreamTest.RunAsync, ["SameRange"])
    {
        GuidedShare = 1,
        Executions = 50,
        Cost = 4,
    };

    /// <summary>Operators who change members, alarms, leases and users while a member is away.</summary>
    public static TestSuite Operators { get; } = new("Operators", OperatorTest.RunAsync, [ChangesReplicated])
    {
        GuidedShare = 3,
        Executions = 50,
        Cost = 4,
    };

    /// <summary>One server and the model, with requests generated from the schema.</summary>
    public static TestSuite Requests { get; } = new("Requests", RequestTest.RunAsync, [MatchesModel])
    {
        GuidedShare = 30,
        Executions = 500,
        Cost = 1,
        IsSequential = true,
    };

    /// <summary>The store alone and the model, with other calls interleaved.</summary>
    public static TestSuite Store { get; } = new("Store", StoreTest.RunAsync, [MatchesModel])
    {
        GuidedShare = 130,
        Executions = 1_000,
        Cost = 1,
        IsSequential = true,
    };

    /// <summary>A cluster and the model, with the procedures of the guides for operators.</summary>
    public static TestSuite Procedures { get; } = new("Procedures", ProcedureTest.RunAsync, [MatchesModel])
    {
        GuidedShare = 16,
        Executions = 300,
        Cost = 4,
        IsSequential = true,
    };

    /// <summary>One member and the model, with requests by any user with any token.</summary>
    public static TestSuite Users { get; } = new("Users", UserTest.RunAsync, [UserTest.Authorized])
    {
        GuidedShare = 12,
        Executions = 500,
        Cost = 2,
        IsSequential = true,
    };

    /// <summary>One member, at and beyond each of its limits.</summary>
    public static TestSuite Limits { get; } = new("Limits", LimitTest.RunAsync, [LimitsExact])
    {
        GuidedShare = 2,
        Executions = 50,
        Cost = 4,
        IsSequential = true,
    };

    /// <summary>The embedded store, in memory and on a disk with crashes.</summary>
    public static TestSuite Embedded { get; } = new(
        "Embedded",
        EmbeddedTest.RunAsync,
        [MatchesModel, LongLivedStore.Reopens, RetentionTest.Bounded, ReaderTest.ReadsToEnd])
    {
        GuidedShare = 40,
        Executions = 500,
        Cost = 1,
        IsSequential = true,
        Variants = new Dictionary<string, Func<SimWorld, Task>>
        {
            ["Full"] = static world => new FullStoreTest(world).RunAsync(),
            ["SharedDisk"] = static world => new SharedDiskTest(world).RunAsync(),
            ["Retention"] = static world => new RetentionTest(world).RunAsync(),
            ["Leases"] = static world => new LeaseLifeTest(world).RunAsync(),
            ["Readers"] = static world => new ReaderTest(world).RunAsync(),
            ["Overlaps"] = static world => new OverlapTest(world).RunAsync(),
            ["Telemetry"] = TelemetryTest.RunAsync,
            ["Memory"] = static world => new MemoryLimitTest(world).RunAsync(),
            ["Takeover"] = TakeoverTest.RunAsync,
            ["Remote"] = RemoteStoreTest.RunAsync,
        },
    };

    /// <summary>Consumers whose member stays partitioned, or whose store is reset.</summary>
    public static TestSuite Freshness { get; } = new("Freshness", FreshnessTest.RunAsync, [FreshnessTest.Fresh])
    {
        GuidedShare = 12,
        Executions = 500,
        Cost = 2,
        Variants = new Dictionary<string, Func<SimWorld, Task>>
        {
            ["Lag"] = FreshnessTest.LagAsync,
            ["Partition"] = FreshnessTest.PartitionAsync,
            ["Reset"] = FreshnessTest.ResetAsync,
            ["QuietReset"] = QuietResetTest.RunAsync,
        },
    };

    /// <summary>Consumers of a store that is restored, forced, copied back, deleted or killed repeatedly.</summary>
    public static TestSuite Histories { get; } = new(
        "Histories", HistoryTest.RunAsync, [HistoryTest.PresentHistory, HistoryTest.Continues])
    {
        GuidedShare = 12,
        Executions = 300,
        Cost = 4,
        IsSequential = true,
        Variants = HistoryTest.Scopes,
    };

    /// <summary>Clusters in which one fault is never healed.</summary>
    public static TestSuite LastingFaults { get; } = new(
        "LastingFaults", LastingFaultTest.RunAsync, [SurvivesLastingFault])
    {
        GuidedShare = 6,
        Executions = 100,
        Cost = 4,
        IsSequential = true,
        Variants = LastingFaultTest.Scenarios,
    };

    /// <summary>Members with little memory, under floods of writes and with slow or stalled clients.</summary>
    public static TestSuite Overload { get; } = new("Overload", OverloadTest.RunAsync, [SurvivesOverload])
    {
        GuidedShare = 4,
        Executions = 100,
        Cost = 4,
        IsSequential = true,
        Variants = OverloadTest.Scenarios,
    };

    /// <summary>Operations of the client library, between whose calls another party changes something.</summary>
    public static TestSuite Interference { get; } = new(
        "Interference", InterferenceTest.RunAsync, [ClientContract, "ExactlyOnce", "FirstInFirstOut", "Released"])
    {
        GuidedShare = 6,
        Executions = 300,
        Cost = 1,
        IsSequential = true,
        Variants = InterferenceTest.Scenarios,
    };

    /// <summary>One in-memory server, with the dense workloads of the conformance check.</summary>
    public static WorkloadSuite Properties { get; } = new("Properties", WorkloadProfiles.OfProperties)
    {
        GuidedShare = 90,
        Executions = 1_500,
        Cost = 1,
    };

    /// <summary>Replays the model checker's counterexamples. No search samples it, so the list omits it.</summary>
    public static StateSuite States { get; } = new() { GuidedShare = 0, Executions = 0, Cost = 1 };

    /// <summary>All suites. Seeds of the coverage-guided search depend on the order.</summary>
    public static IReadOnlyList<Suite> All { get; } =
    [
        Server, Clusters, Raft, Storage, Client, Auth, Locks, Recipes, RangeStreams, Operators, Requests, Store,
        Procedures, Users, Limits, Embedded, Freshness, LastingFaults, Overload, Properties, Histories, Interference,
    ];

    /// <summary>The names of all suites.</summary>
    public static IReadOnlyList<string> Names { get; } = [.. All.Select(static suite => suite.Name)];

    /// <summary>Finds a suite by its name in any case; null if there is no such suite.</summary>
    public static Suite? Find(string name) =>
        All.FirstOrDefault(suite => suite.Name.Equals(name, StringComparison.OrdinalIgnoreCase));

    /// <summary>The suite that runs a workload.</summary>
    public static WorkloadSuite For(Workload workload) => workload.World.Members == 0 ? Server : Clusters;
}
