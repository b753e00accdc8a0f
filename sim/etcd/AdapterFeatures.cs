namespace Vigil.Sim.Etcd;

/// <summary>Specifies the further requests that an <see cref="IEtcdAdapter"/> supports.</summary>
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

    /// <summary>The adapter implements <see cref="IEtcdAdapter.TxnAsync"/>.</summary>
    Transactions = 32,

    /// <summary>All requests of Vigil's own properties.</summary>
    All = WatchFromNow | RangeDeletes | KeyWatches | FutureRevisions | PrevKv | Transactions,
}
