namespace Vigil.Sim.Etcd;

/// <summary>Specifies the parts of etcd's API that <see cref="EtcdProperties"/> checks.</summary>
[Flags]
public enum AdapterFeatures
{
    /// <summary>Only puts, deletes of one key, reads and watches of all keys, and compactions.</summary>
    None = 0,

    /// <summary>
    /// A watch can have the start revision 0. Its first response must then set <c>Created</c>, and the watch must
    /// deliver the changes after the revision of that response.
    /// </summary>
    WatchFromNow = 1,

    /// <summary>A delete can set <c>RangeEnd</c>, so that one revision has several events.</summary>
    RangeDeletes = 2,

    /// <summary>A watch can be of a single key, with an empty <c>RangeEnd</c>.</summary>
    KeyWatches = 4,

    /// <summary>
    /// A read or a compaction can have a future revision. To reject it, throw
    /// <c>EtcdErrors.FutureRev.ToException()</c>.
    /// </summary>
    FutureRevisions = 8,

    /// <summary>A put, a delete or a watch can set <c>PrevKv</c>.</summary>
    PrevKv = 16,

    /// <summary>A transaction can compare one key, and can then put, delete and read keys.</summary>
    Transactions = 32,

    /// <summary>A read can be of a single key, and a read or a watch can be of any range.</summary>
    KeyRanges = 1 << 6,

    /// <summary>A key can contain any bytes, and the range end <c>\0</c> means all later keys.</summary>
    BinaryKeys = 1 << 7,

    /// <summary>A read can set <c>Limit</c> and <c>CountOnly</c>.</summary>
    Limits = 1 << 8,

    /// <summary>A read can set <c>SortOrder</c> and <c>SortTarget</c>. Equal pairs stay in key order.</summary>
    Sorting = 1 << 9,

    /// <summary>A read can set <c>KeysOnly</c>.</summary>
    KeysOnly = 1 << 10,

    /// <summary>A read can set the minimum and the maximum of the modification and creation revisions.</summary>
    RevisionFilters = 1 << 11,

    /// <summary>A put can set <c>IgnoreValue</c> and <c>IgnoreLease</c>.</summary>
    IgnoreValue = 1 << 12,

    /// <summary>A transaction can contain transactions, and can compare any field of any range.</summary>
    NestedTransactions = 1 << 13,

    /// <summary>A request can be invalid or have extreme numbers. The response must be the same as etcd's.</summary>
    Validation = 1 << 14,

    /// <summary>A watch can filter out puts or deletions.</summary>
    WatchFilters = 1 << 15,

    /// <summary>A watch can start after the next revision.</summary>
    FutureWatches = 1 << 16,

    /// <summary>A watch can set <c>ProgressNotify</c>. Each notification must be true, but none is required.</summary>
    ProgressNotifications = 1 << 17,

    /// <summary>
    /// A new watch sees every write and compaction that was acknowledged before. Exclude this feature if a replica that
    /// lags behind can serve a watch.
    /// </summary>
    FreshWatches = 1 << 18,

    /// <summary>A stream of a server can have several watches, and can cancel one of them.</summary>
    SharedStreams = 1 << 19,

    /// <summary>A client of a server can choose the IDs of its watches.</summary>
    WatchIds = 1 << 20,

    /// <summary>
    /// A client of a server can request progress. A response is required once all watches of the stream have caught up.
    /// </summary>
    ProgressRequests = 1 << 21,

    /// <summary>A server grants, renews, revokes and expires leases.</summary>
    Leases = 1 << 22,

    /// <summary>A server keeps its data when its machine restarts.</summary>
    Restarts = 1 << 23,

    /// <summary>A key can contain characters that SQL, patterns and paths treat specially.</summary>
    SpecialKeys = 1 << 24,

    /// <summary>All features.</summary>
    All = (1 << 25) - 1,
}
