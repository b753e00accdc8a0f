using System.Runtime.InteropServices;

namespace Vigil.Core;

/// <summary>
/// All leases and the keys that are attached to them. Independent of any clock. Guarded by the store's lock.
/// </summary>
/// <remarks>
/// A key is attached to the lease of its current version: each put or delete can change it. This index makes it
/// possible to revoke a lease without visiting every key. Source: etcd <c>server/lease/lessor.go</c>.
/// </remarks>
/// <param name="keys">The table that has the bytes of the attached keys.</param>
/// <param name="scale">The sizes of its parts.</param>
internal sealed class LeaseSet(KeyTable keys, StoreScale scale)
{
    private readonly LeaseTable<Lease> _leases = new(scale);

    /// <summary>The attached keys of all leases, by lease and then in key order.</summary>
    private readonly SortedRows<Attachment> _attached = new(scale);

    public int Count => _leases.Count;

    /// <summary>The memory that the leases and their attachments hold.</summary>
    public long MemoryBytes => _leases.MemoryBytes + _attached.MemoryBytes;

    /// <summary>The number of leases that were ever granted.</summary>
    public long Grants { get; set; }

    /// <summary>Copies all leases, by ID.</summary>
    public LeaseList Copy() => new([.. _leases]);

    public Lease? Find(long id) => _leases.Find(id);

    /// <exception cref="InvalidDataException">The ID is in use, which only a snapshot can cause.</exception>
    public void Add(Lease lease)
    {
        if (_leases.Set(lease) is not null)
        {
            throw new InvalidDataException($"The snapshot has two leases with the ID {lease.Id}.");
        }
    }

    /// <summary>Removes a lease that has no keys.</summary>
    public void Remove(Lease lease) => _leases.Remove(lease.Id);

    /// <summary>Moves a key from the lease of its previous version to that of its new one; 0 for no lease.</summary>
    public void Move(KeyIndex key, long before, long after)
    {
        if (before != after && before != 0)
        {
            _attached.Remove(new Position(keys, before, key.Key));
        }

        if (before != after && after != 0 && Find(after) is not null)
        {
            _attached.Set(new Position(keys, after, key.Key), new Attachment(after, key.Id));
        }
    }

    /// <summary>Enumerates the keys of a lease in key order. The set must not change meanwhile.</summary>
    public IEnumerable<KeyIndex> KeysOf(long id) => _attached.From(new Position(keys, id, Bytes.Empty))
        .TakeWhile(row => row.Lease == id)
        .Select(row => keys[row.KeyId]);

    /// <summary>Finds the first key of a lease from a key on, or after it; null if there is none.</summary>
    public KeyIndex? FindKey(long id, Bytes from, bool isAfter = false) =>
        _attached.FindFrom(new Position(keys, id, from, isAfter)) is { } row && row.Lease == id
            ? keys[row.KeyId]
            : null;

    /// <summary>Whether every key of a lease is in one of the ranges. It visits at most one key for a range.</summary>
    public bool IsWithin(long id, IEnumerable<KeyRange> ranges)
    {
        // The first key that no range has covered yet.
        var next = FindKey(id, Bytes.Empty);
        foreach (var range in ranges.OrderBy(static range => range.Key))
        {
            if (next is { } key && range.Contains(key.Key))
            {
                next = range.IsOpenEnded ? null : FindKey(id, range.IsSingle ? range.Key : range.End, range.IsSingle);
            }
        }

        return next is null;
    }

    [StructLayout(LayoutKind.Sequential, Pack = 4)]
    private readonly record struct Attachment(long Lease, int KeyId);

    /// <summary>A position among the attachments: at a key of a lease, or just after it.</summary>
    private readonly struct Position(KeyTable keys, long lease, Bytes key, bool isAfter = false)
        : IComparable<Attachment>
    {
        public int CompareTo(Attachment other)
        {
            var order = lease == other.Lease ? key.CompareTo(keys.KeyOf(other.KeyId)) : lease.CompareTo(other.Lease);
            return order == 0 && isAfter ? 1 : order;
        }
    }
}

/// <summary>A lease without its keys.</summary>
/// <param name="Id">The ID of the lease.</param>
/// <param name="Seconds">The granted time to live in seconds.</param>
/// <param name="Grant">See <see cref="LeaseInfo.Grant"/>.</param>
internal readonly record struct Lease(long Id, long Seconds, long Grant) : ILeaseRow
{
    /// <summary>The public view of the lease.</summary>
    public LeaseInfo Info => new(Id, Seconds) { Grant = Grant };

    public static Lease Of(LeaseInfo lease) => new(lease.Id, lease.Seconds, lease.Grant);
}
