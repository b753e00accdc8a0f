namespace Vigil.Core;

/// <summary>A row that belongs to one lease.</summary>
internal interface ILeaseRow
{
    /// <summary>The ID of the lease.</summary>
    long Id { get; }
}

/// <summary>At most one row for each lease, in the order of the lease IDs. Not thread-safe.</summary>
internal sealed class LeaseTable<T>(StoreScale scale) : SortedRows<T>(scale)
    where T : struct, ILeaseRow
{
    /// <summary>Finds the row of a lease; null if there is none.</summary>
    public T? Find(long id) => Find(new Key(id));

    /// <summary>Adds or replaces the row of a lease, and returns the replaced row.</summary>
    public T? Set(T row) => Set(new Key(row.Id), row);

    /// <summary>Removes the row of a lease, and returns it; null if there is none.</summary>
    public T? Remove(long id) => Remove(new Key(id));

    private readonly struct Key(long id) : IComparable<T>
    {
        public int CompareTo(T other) => id.CompareTo(other.Id);
    }
}
