using System.Text.Json.Serialization;
using Vigil.Model;

namespace Vigil.Sim.Harness;

/// <summary>
/// One step of a client's script. Keys are numbers: 0 is <c>k0</c>, and negative ones are <see cref="EdgeCaseKeys"/>.
/// </summary>
[JsonPolymorphic(TypeDiscriminatorPropertyName = "do")]
[JsonDerivedType(typeof(PutStep), "put")]
[JsonDerivedType(typeof(DeleteStep), "delete")]
[JsonDerivedType(typeof(GetStep), "get")]
[JsonDerivedType(typeof(TxnStep), "txn")]
[JsonDerivedType(typeof(CompactStep), "compact")]
[JsonDerivedType(typeof(WatchStep), "watch")]
[JsonDerivedType(typeof(StreamStep), "stream")]
[JsonDerivedType(typeof(StopWatchStep), "stop")]
[JsonDerivedType(typeof(PauseStep), "pause")]
[JsonDerivedType(typeof(GrantStep), "grant")]
[JsonDerivedType(typeof(RevokeStep), "revoke")]
[JsonDerivedType(typeof(KeepAliveStep), "keepalive")]
[JsonDerivedType(typeof(KeepStep), "keep")]
[JsonDerivedType(typeof(SleepStep), "sleep")]
[JsonDerivedType(typeof(MoveLeaderStep), "lead")]
[JsonDerivedType(typeof(AlarmStep), "alarm")]
[JsonDerivedType(typeof(HashStep), "hash")]
[JsonDerivedType(typeof(StatusStep), "look")]
internal abstract record ScriptStep;

/// <summary>Puts a key. By default, no other put of the execution has the same value.</summary>
/// <param name="Key">The key.</param>
/// <param name="PrevKv">Whether to request the previous pair.</param>
internal sealed record PutStep(int Key, bool PrevKv) : ScriptStep
{
    /// <summary>
    /// The lease to attach: 0 for none, 1 for the lease that any client requested last, 2 for the one before it.
    /// </summary>
    public int Lease { get; init; }

    /// <summary>The number of bytes to pad the value with.</summary>
    public int Padding { get; init; }

    /// <summary>A value that other puts can have too; null for a unique value.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Value { get; init; }

    /// <summary>Whether to keep the key's current value.</summary>
    public bool IgnoreValue { get; init; }

    /// <summary>Whether to keep the key's current lease.</summary>
    public bool IgnoreLease { get; init; }
}

/// <summary>Deletes <paramref name="Count"/> neighboring keys.</summary>
/// <param name="Key">The first key.</param>
/// <param name="Count">The number of keys; 1 sends a single-key request without a range end.</param>
/// <param name="PrevKv">Whether to request the deleted pairs.</param>
internal sealed record DeleteStep(int Key, int Count, bool PrevKv) : ScriptStep;

/// <summary>Reads <paramref name="Count"/> neighboring keys.</summary>
/// <param name="Key">The first key.</param>
/// <param name="Count">The number of keys; 1 sends a single-key request without a range end.</param>
/// <param name="Back">
/// The revision to read, as an offset back from the newest one that the client knows; 0 for the current state,
/// and negative for a future revision.
/// </param>
/// <param name="Limit">The maximum number of pairs to return; 0 for all.</param>
internal sealed record GetStep(int Key, int Count, int Back, int Limit) : ScriptStep
{
    /// <summary>Whether to send a serializable read, which the member may serve from its own state.</summary>
    public bool Serializable { get; init; }

    /// <summary>
    /// The sort order: 0 for none, otherwise an index into <see cref="ReadOrders.All"/>, starting at 1.
    /// </summary>
    public int Order { get; init; }

    /// <summary>Whether to read by <c>RangeStream</c>, which has no order or filter, and no retry.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsStreamed { get; init; }

    /// <summary>Whether to omit the values.</summary>
    public bool KeysOnly { get; init; }

    /// <summary>Whether to request only the count.</summary>
    public bool CountOnly { get; init; }

    /// <summary>
    /// The additional field of the request that <see cref="Value"/> sets. It may replace one of the numbers above.
    /// </summary>
    public ReadNumber Number { get; init; }

    /// <summary>
    /// The field's value, as an offset back from the newest revision that the client knows unless
    /// <see cref="IsExact"/>.
    /// </summary>
    public long Value { get; init; }

    /// <summary>
    /// Whether to send <see cref="Value"/> unchanged, for negative numbers and those beyond 32 or 53 bits.
    /// </summary>
    public bool IsExact { get; init; }
}

/// <summary>The numeric field of the request that a <see cref="GetStep"/> sets.</summary>
internal enum ReadNumber
{
    /// <summary>No field.</summary>
    None,

    /// <summary>The minimum mod_revision.</summary>
    MinMod,

    /// <summary>The maximum mod_revision.</summary>
    MaxMod,

    /// <summary>The minimum create_revision.</summary>
    MinCreate,

    /// <summary>The maximum create_revision.</summary>
    MaxCreate,

    /// <summary>The revision to read at.</summary>
    Revision,

    /// <summary>The maximum number of pairs.</summary>
    Limit,
}

/// <summary>The condition of a <see cref="TxnStep"/>.</summary>
internal enum TxnCondition
{
    /// <summary>No condition: the success branch is always executed.</summary>
    None,

    /// <summary>The key exists.</summary>
    Exists,

    /// <summary>The key does not exist.</summary>
    Missing,

    /// <summary>The key has not changed since the client last saw it, as in a compare-and-swap.</summary>
    Unchanged,
}

/// <summary>
/// A transaction that puts and deletes keys at one revision if its condition holds, and otherwise reads the compared
/// key.
/// </summary>
/// <param name="Key">The key to compare.</param>
/// <param name="Condition">The condition.</param>
/// <param name="Puts">The keys to put.</param>
/// <param name="Deletes">The keys to delete, except those that are also put.</param>
/// <param name="Reads">Whether to read all keys afterwards in the same transaction.</param>
internal sealed record TxnStep(
    int Key, TxnCondition Condition, IReadOnlyList<int> Puts, IReadOnlyList<int> Deletes, bool Reads) : ScriptStep
{
    /// <summary>
    /// The revision that <see cref="Reads"/> reads: 0 for the current one, positive for an offset back from the
    /// newest one that the client knows, negative for a future revision, which is refused.
    /// </summary>
    public int ReadsBack { get; init; }

    /// <summary>The lease to attach to the keys it puts; see <see cref="PutStep.Lease"/>.</summary>
    public int Lease { get; init; }

    /// <summary>The keys to put if the condition fails, before the compared key is read.</summary>
    public IReadOnlyList<int> Otherwise { get; init; } = [];

    /// <summary>The padding of the values put if the condition fails; see <see cref="PutStep.Padding"/>.</summary>
    public int OtherwisePadding { get; init; }

    /// <summary>
    /// Whether to wrap each put and deletion in a nested transaction, so that a key may be put and deleted at one
    /// revision.
    /// </summary>
    public bool Nests { get; init; }

    /// <summary>Additional conditions.</summary>
    public IReadOnlyList<ComparedRange> Compares { get; init; } = [];

    /// <summary>
    /// Additional operations for when all conditions hold: puts, deletions, reads and nested transactions.
    /// </summary>
    public IReadOnlyList<ScriptStep> Then { get; init; } = [];

    /// <summary>Additional operations for when a condition fails.</summary>
    public IReadOnlyList<ScriptStep> Else { get; init; } = [];

    /// <summary>
    /// The number of operations to fill the success branch up to with reads; 0 for none. A server accepts 128.
    /// </summary>
    public int Fill { get; init; }
}

/// <summary>A comparison of neighboring keys in a <see cref="TxnStep"/>.</summary>
/// <param name="Key">The first key.</param>
/// <param name="Count">The number of keys; 1 compares a single key without a range end.</param>
/// <param name="Target">The property to compare.</param>
/// <param name="Result">The required relation.</param>
/// <param name="Number">
/// The operand: a version; an offset back from the newest revision that the client knows; a lease as in
/// <see cref="PutStep.Lease"/>; or the number of a value written by the first client.
/// </param>
internal sealed record ComparedRange(int Key, int Count, CompareTarget Target, CompareResult Result, int Number);

/// <summary>Compacts the store's history.</summary>
/// <param name="Back">
/// The revision, as an offset back from the newest one that the client knows; negative for a future revision.
/// </param>
internal sealed record CompactStep(int Back) : ScriptStep
{
    /// <summary>A revision to send unchanged; 0 to use <c>Back</c>.</summary>
    public long Exact { get; init; }
}

/// <summary>Starts a watch, which runs concurrently with the rest of the script.</summary>
/// <param name="Key">The first key.</param>
/// <param name="Count">The number of keys; 1 watches a single key without a range end.</param>
/// <param name="Back">
/// The start revision: 0 for the current one, otherwise an offset back from the newest one that the client knows;
/// negative for a future revision.
/// </param>
internal sealed record WatchStep(int Key, int Count, int Back) : ScriptStep
{
    /// <summary>A start revision to send unchanged; negative ones are refused. 0 to use <c>Back</c>.</summary>
    public long Exact { get; init; }

    /// <summary>Whether to request the previous pairs.</summary>
    public bool PrevKv { get; init; }

    /// <summary>Whether to filter out puts.</summary>
    public bool NoPut { get; init; }

    /// <summary>Whether to filter out deletions.</summary>
    public bool NoDelete { get; init; }

    /// <summary>How many scheduler steps the consumer pauses after each response, to simulate a slow reader.</summary>
    public int Pace { get; init; }

    /// <summary>
    /// How many milliseconds of virtual time the consumer pauses after each response, to simulate a very slow reader.
    /// </summary>
    public int RestMs { get; init; }

    /// <summary>Whether to request progress notifications while the watch is idle.</summary>
    public bool ProgressNotify { get; init; }

    /// <summary>
    /// Whether to start at the last revision that the client compacted at, if there is one, instead of <c>Back</c>.
    /// </summary>
    public bool FromCompacted { get; init; }

    /// <summary>Whether to receive a snapshot of the range if the requested history was compacted.</summary>
    public bool Resync { get; init; }

    /// <summary>Whether to start with a snapshot of the range instead of at <c>Back</c>.</summary>
    public bool SnapshotFirst { get; init; }

    /// <summary>Whether to start with the newest pair instead of at <c>Back</c>.</summary>
    public bool FromLast { get; init; }

    /// <summary>The number of responses between progress requests; 0 to request none.</summary>
    public int AsksEvery { get; init; }

    /// <summary>The response at which the consumer crashes, to resume from its saved position; 0 for never.</summary>
    public int CrashAfter { get; init; }

    /// <summary>Whether the server may fragment large responses, which the client reassembles.</summary>
    public bool Fragments { get; init; }
}

/// <summary>
/// Opens one stream with many watches, bypassing the client library. By default, it is not reopened when it breaks.
/// </summary>
/// <param name="Watches">The watches. The first one determines the reader's pace.</param>
internal sealed record StreamStep(IReadOnlyList<WatchStep> Watches) : ScriptStep
{
    /// <summary>Whether the client chooses the watch IDs and tries to use one of them twice.</summary>
    public bool ChoosesIds { get; init; }

    /// <summary>The number of responses between progress requests; 0 to request none.</summary>
    public int AsksEvery { get; init; }

    /// <summary>The number of responses after which the first watch is canceled; 0 for never.</summary>
    public int CancelsAfter { get; init; }

    /// <summary>Whether the server may fragment large responses.</summary>
    public bool Fragments { get; init; }

    /// <summary>
    /// Whether to send requests without waiting for responses: an invalid one right after a valid one, two progress
    /// requests, and a watch with the ID of one whose cancellation was just requested.
    /// </summary>
    public bool Pipelines { get; init; }

    /// <summary>The total number of times that ended watches are created again with the same ID; 0 for never.</summary>
    public int Recreates { get; init; }

    /// <summary>
    /// Whether to behave like etcd's own client: create one watch at a time, accept the responses to other requests in
    /// any order, and resume the watches on a new stream. <see cref="Pipelines"/> then has no effect.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool Resumes { get; init; }

    /// <summary>Turns each watch into a stream that resumes, so that no client library can hide a response.</summary>
    public static ScriptStep WithoutLibrary(ScriptStep step) => step switch
    {
        WatchStep watch => new StreamStep([Raw(watch)])
        {
            AsksEvery = watch.AsksEvery,
            Fragments = watch.Fragments,
            Resumes = true,
        },
        StreamStep stream => stream with { Watches = [.. stream.Watches.Select(Raw)], Resumes = true },
        _ => step,
    };

    private static WatchStep Raw(WatchStep watch) => watch with
    {
        Resync = false,
        SnapshotFirst = false,
        FromLast = false,
        CrashAfter = 0,
        AsksEvery = 0,
        Fragments = false,
    };
}

/// <summary>Stops one of the client's watches.</summary>
/// <param name="Watch">
/// The index among the client's watches, from 0. Ignored if there is no such watch or it has ended.
/// </param>
internal sealed record StopWatchStep(int Watch) : ScriptStep;

/// <summary>Yields to other tasks.</summary>
/// <param name="Steps">The number of times to yield.</param>
internal sealed record PauseStep(int Steps) : ScriptStep;

/// <summary>Grants a lease.</summary>
/// <param name="Seconds">The requested TTL in seconds.</param>
internal sealed record GrantStep(long Seconds) : ScriptStep
{
    /// <summary>
    /// The lease whose ID to reuse, as in <see cref="PutStep.Lease"/>; refused while that lease exists. 0 for a new
    /// ID.
    /// </summary>
    public int Again { get; init; }
}

/// <summary>Revokes a lease.</summary>
/// <param name="Lease">The lease, as in <see cref="PutStep.Lease"/>. Ignored if there is no such lease.</param>
internal sealed record RevokeStep(int Lease) : ScriptStep;

/// <summary>Renews a lease once.</summary>
/// <param name="Lease">The lease, as in <see cref="PutStep.Lease"/>. Ignored if there is no such lease.</param>
internal sealed record KeepAliveStep(int Lease) : ScriptStep
{
    /// <summary>Another lease to renew concurrently over the same stream; 0 for none.</summary>
    public int Beside { get; init; }
}

/// <summary>Keeps a lease alive for a while with the client library's automatic renewal.</summary>
/// <param name="Lease">The lease, as in <see cref="PutStep.Lease"/>. Ignored if there is no such lease.</param>
/// <param name="Ms">The duration in milliseconds of virtual time.</param>
internal sealed record KeepStep(int Lease, int Ms) : ScriptStep;

/// <summary>Waits.</summary>
/// <param name="Ms">The duration in milliseconds of virtual time.</param>
internal sealed record SleepStep(int Ms) : ScriptStep;

/// <summary>Requests a leadership transfer. Its outcome is not checked.</summary>
/// <param name="Member">The index of the target among the initial members.</param>
internal sealed record MoveLeaderStep(int Member) : ScriptStep;

/// <summary>The action of an <see cref="AlarmStep"/>.</summary>
internal enum AlarmAct
{
    /// <summary>Lists the alarms.</summary>
    List,

    /// <summary>Raises an alarm.</summary>
    Raise,

    /// <summary>Disarms an alarm.</summary>
    Disarm,

    /// <summary>Lists the alarms and disarms them one by one.</summary>
    DisarmAll,
}

/// <summary>Lists or changes alarms, as an operator would.</summary>
/// <param name="Act">The action.</param>
/// <param name="Member">The index of the member that the alarm is for; one past the last refers to no member.</param>
/// <param name="IsCorrupt">True for a corruption alarm, false for a no-space alarm.</param>
internal sealed record AlarmStep(AlarmAct Act, int Member, bool IsCorrupt) : ScriptStep;

/// <summary>Requests the hash of a member's key-value history.</summary>
/// <param name="Member">The index of the member among the initial ones.</param>
/// <param name="Back">
/// The revision, as an offset back from the newest one that the client knows; 0 for the current one.
/// </param>
internal sealed record HashStep(int Member, int Back) : ScriptStep;

/// <summary>Checks what a server reports.</summary>
/// <param name="What">The report to check.</param>
/// <param name="Member">The index of the server.</param>
internal sealed record StatusStep(StatusKind What, int Member) : ScriptStep
{
    /// <summary>The lease to look up, as in <see cref="PutStep.Lease"/>.</summary>
    public int Lease { get; init; }
}

/// <summary>The report that a <see cref="StatusStep"/> checks.</summary>
internal enum StatusKind
{
    /// <summary>The server's status.</summary>
    Status,

    /// <summary>The list of members.</summary>
    Members,

    /// <summary>The list of leases.</summary>
    Leases,

    /// <summary>One lease with its attached keys.</summary>
    Lease,

    /// <summary>A snapshot of the whole store.</summary>
    Snapshot,

    /// <summary>The database size after a defragmentation, which must not change anything else.</summary>
    Room,
}
