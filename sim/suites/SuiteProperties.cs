using Vigil.Sim.Harness;

namespace Vigil.Sim.Suites;

/// <summary>The properties that only some suites check, with their guarantees.</summary>
internal static class SuiteProperties
{
    /// <summary>The property of the suites that compare each response with a model.</summary>
    public const string MatchesModel = nameof(MatchesModel);

    /// <summary>The property of the <c>Client</c> suite.</summary>
    public const string ClientContract = nameof(ClientContract);

    /// <summary>The checks of locks and recipes that have no property of their own.</summary>
    public const string RecipeContract = nameof(RecipeContract);

    /// <summary>The property of the <c>Operators</c> suite.</summary>
    public const string ChangesReplicated = nameof(ChangesReplicated);

    /// <summary>The property of the <c>Limits</c> suite.</summary>
    public const string LimitsExact = nameof(LimitsExact);

    /// <summary>The checks of the <c>LastingFaults</c> suite that have no property of their own.</summary>
    public const string SurvivesLastingFault = nameof(SurvivesLastingFault);

    /// <summary>The checks of the <c>Overload</c> suite that have no property of their own.</summary>
    public const string SurvivesOverload = nameof(SurvivesOverload);

    /// <summary>The guarantee of each property, by its name.</summary>
    public static IReadOnlyDictionary<string, string> Guarantees { get; } = new Dictionary<string, string>
    {
        [MatchesModel] = "Every response and every change of state matches the suite's model.",
        [ClientContract] = "The client library behaves as documented, however its servers misbehave.",
        [RecipeContract] = "Each call of a lock, an election or another recipe has its documented result.",
        [ChangesReplicated] = "Every member applies the changes of members, leases, alarms and users.",
        [LimitsExact] = "A request within a limit is served, and a request beyond the limit is rejected.",
        [SurvivesLastingFault] = "While a fault persists, the healthy members give correct responses.",
        [SurvivesOverload] = "An overloaded member gives correct responses, and recovers when the load ends.",
        [UserTest.Authorized] = "A request is served exactly when its user has permission at that moment.",
        [FreshnessTest.Fresh] = "A consumer catches up with the store, or learns that its data is stale.",
        [HistoryTest.PresentHistory] = "A consumer gets every event of the present history, or is told to start again.",
        [HistoryTest.Continues] = "A consumer or a read is rejected only if its revision was lost or compacted.",
        [LongLivedStore.Reopens] = "An embedded store reopens within the memory and disk in which it ran.",
        [RetentionTest.Bounded] = "With retention, an embedded store's history and disk use stay bounded.",
        [ReaderTest.ReadsToEnd] = "Retention doesn't end a scan or a history that is in progress.",
        [VigilCluster.Progress] = "Without faults, no call fails or hangs, and no caller waits for a free resource.",
        ["Current"] = "A cache catches up with the store.",
        ["ExactlyOnce"] = "Every item of a queue stays until it is processed, and is removed once.",
        ["Exclusive"] = "A lock, an election or a semaphore never has more owners than allowed.",
        ["Fenced"] = "Each new owner has a higher fencing token.",
        ["FirstInFirstOut"] = "A consumer without rivals takes the oldest item of a queue first.",
        ["Observed"] = "An observer of an election sees the values that its leaders proclaimed.",
        ["Ordered"] = "An observer or another stream of a recipe reports each value once and in order.",
        ["Recovered"] = "A start recovers every acknowledged write, or names the damage and changes nothing.",
        ["Released"] = "No claim, barrier or lease outlasts its release.",
        ["SameRange"] = "A streamed or cached range equals one read at its revision.",
        ["Serializable"] = "The commits of transactional memory are serializable.",
    };
}
