namespace Vigil.Core;

/// <summary>
/// All leases and the keys that are attached to them. Independent of any clock. Guarded by the store's lock.
/// </summary>
/// <remarks>
/// A key is attached to the lease of its current version: each put or delete can change it. This index makes it
/// possible to revoke a lease without visiting every key. Source: etcd <c>server/lease/lessor.go</c>.
/// </remarks>
internal sealed class LeaseSet
{
    private readonly SortedDictionary<long, Lease> _byId = [];

    public int Count => _byId.Count;

    /// <summary>The memory that the leases hold.</summary>
    public long MemoryBytes => Count * MvccStore.LeaseBytes;

    /// <summary>The number of leases that were ever granted.</summary>
    public long Grants { get; set; }

    /// <summary>All leases, by ID.</summary>
    public IEnumerable<Lease> All => _byId.Values;

    public Lease? Find(long id) => _byId.GetValueOrDefault(id);

    public void Add(Lease lease) => _byId.Add(lease.Id, lease);

    public void Remove(Lease lease) => _byId.Remove(lease.Id);

    /// <summary>Moves a key from the lease of its previous version to that of its new one; 0 for no lease.</summary>
    public void Move(Bytes key, long before, long after)
    {
        if (before != after)
        {
            Find(before)?.Keys.Remove(key);
            Find(after)?.Keys.Add(key);
        }
    }
}

/// <summary>A lease and its keys.</summary>
internal sealed class Lease(long id, long seconds, long grant)
{
    public long Id { get; } = id;

    /// <summary>See <see cref="LeaseInfo.Grant"/>.</summary>
    public long Grant { get; } = grant;

    /// <summary>The granted time to live in seconds.</summary>
    public long Seconds { get; } = seconds;

    /// <summary>The attached keys, in key order.</summary>
    public SortedSet<Bytes> Keys { get; } = [];

    /// <summary>
    /// Whether every attached key is in one of the ranges. The cost depends on the number of ranges, not of keys.
    /// </summary>
    public bool IsWithin(IEnumerable<KeyRange> ranges)
    {
        if (Keys.Count == 0)
        {
            return true;
        }

        // The first key that no range has covered yet.
        var next = Keys.Min;
        foreach (var range in ranges.OrderBy(range => range.Key).Where(range => range.Contains(next)))
        {
            var end = range.IsSingle ? range.Key.Successor() : range.End;
            if (range.IsOpenEnded || Keys.Max < end)
            {
                return true;
            }

            next = Keys.GetViewBetween(end, Keys.Max).Min;
        }

        return false;
    }

    /// <summary>The public view of the lease, without its keys.</summary>
    public LeaseInfo Info => new(Id, Seconds) { Grant = Grant };
}
