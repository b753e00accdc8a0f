using System.Diagnostics.CodeAnalysis;
using System.Runtime.ExceptionServices;

namespace Vigil.Core;

/// <summary>The store without watchers: a <see cref="Core.Keyspace"/>, and the parts that read and change it.</summary>
/// <remarks>
/// <see cref="Replace"/> exchanges all parts; one that is kept goes on reading the old content. Not thread-safe:
/// <see cref="WatchableStore"/> guards it with its lock. Source: etcd <c>server/storage/mvcc</c>.
/// </remarks>
internal sealed class MvccStore
{
    /// <summary>The revision of the first write; revision 1 is the empty store.</summary>
    public const long FirstWriteRevision = 2;

    /// <summary>The bytes that a lease counts toward the store's size and its quota, without its keys.</summary>
    public const long LeaseBytes = 320;

    /// <summary>
    /// The minimum time to live that is granted, in seconds: one and a half election time-outs, as in etcd.
    /// </summary>
    public const long MinLeaseSeconds = 2;

    /// <summary>
    /// The maximum time to live that may be requested, in seconds. Source: etcd <c>lease.MaxLeaseTTL</c>.
    /// </summary>
    public const long MaxLeaseSeconds = 9_000_000_000;

    private readonly StoreOptions _options;
    private ExceptionDispatchInfo? _failure;

    /// <param name="options">The store's limits.</param>
    /// <param name="keyspace">The content, from <see cref="StoreLoader"/>; null for an empty store.</param>
    public MvccStore(StoreOptions options, Keyspace? keyspace = null)
    {
        _options = options;
        Replace(keyspace ?? new Keyspace(options.Scale));
    }

    /// <summary>The number of operations by kind.</summary>
    public OpCounts Counts { get; } = new();

    public Keyspace Keyspace { get; private set; }

    public RangeReader Ranges { get; private set; }

    public TxnExecutor Writes { get; private set; }

    public HistoryReader History { get; private set; }

    public HistoryCompactor Compactor { get; private set; }

    /// <inheritdoc cref="Keyspace.CurrentRevision"/>
    public long CurrentRevision => Keyspace.CurrentRevision;

    /// <inheritdoc cref="Keyspace.CompactRevision"/>
    public long CompactRevision => Keyspace.CompactRevision;

    public LeaseSet Leases => Keyspace.Leases;

    /// <summary>Notes that a write, or its delivery to the watchers, was left half done.</summary>
    public void Fail(Exception cause) => _failure = ExceptionDispatchInfo.Capture(cause);

    /// <summary>Throws the cause of <see cref="Fail"/> again, if there was one.</summary>
    public void ThrowIfFailed() => _failure?.Throw();

    /// <summary>Replaces the content with one from <see cref="StoreLoader"/>. <see cref="Counts"/> go on.</summary>
    [MemberNotNull(nameof(Keyspace), nameof(Ranges), nameof(Writes), nameof(History), nameof(Compactor))]
    public void Replace(Keyspace keyspace)
    {
        Keyspace = keyspace;
        Ranges = new RangeReader(keyspace, Counts, _options.Scale);
        Writes = new TxnExecutor(keyspace, Ranges, Counts, _options.TxnOpsMax);
        History = new HistoryReader(keyspace, Counts, _options.Scale, _options.RevisionBytesMax);
        Compactor = new HistoryCompactor(keyspace, _options.Scale);
    }

    /// <summary>Lists all leases by ID, without their keys.</summary>
    public IReadOnlyList<LeaseInfo> ListLeases() => Leases.Copy();

    public Result<LeaseGrantResult> GrantLease(long id, long seconds)
    {
        if (seconds > MaxLeaseSeconds)
        {
            return StoreError.LeaseTtlTooLarge;
        }

        if (Leases.Find(id) is not null)
        {
            return StoreError.LeaseExists;
        }

        var lease = new Lease(id, Math.Max(seconds, MinLeaseSeconds), ++Leases.Grants);
        Leases.Add(lease);
        Counts.Grants++;
        return new LeaseGrantResult(CurrentRevision, lease.Info);
    }

    /// <param name="id">The ID of the lease.</param>
    /// <param name="grant">The grant to revoke, see <see cref="LeaseInfo.Grant"/>; 0 for the current one.</param>
    public Result<LeaseRevokeResult> RevokeLease(long id, long grant)
    {
        if (Leases.Find(id) is not { } lease || (grant != 0 && grant != lease.Grant))
        {
            return StoreError.LeaseNotFound;
        }

        Keyspace.Begin();
        Keyspace.LastChanges.Expect(Leases.KeysOf(id).Count());
        for (var next = Leases.FindKey(id, Bytes.Empty); next is { } key;)
        {
            Keyspace.Delete(key);
            next = Leases.FindKey(id, key.Key, isAfter: true);
        }

        var deleted = Keyspace.LastChanges.Length;
        Keyspace.Commit();
        Leases.Remove(lease);
        Counts.Revokes++;
        return new LeaseRevokeResult(CurrentRevision, deleted);
    }
}
