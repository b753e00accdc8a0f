using System.Collections;

namespace Vigil.Core;

/// <summary>A compact copy of leases. It creates a <see cref="LeaseInfo"/> only when one is read.</summary>
internal sealed class LeaseList(RowList<Lease> rows) : IReadOnlyList<LeaseInfo>
{
    public int Count => rows.Count;

    public LeaseInfo this[int index] => rows[index].Info;

    /// <summary>Enumerates any list of leases. For a <see cref="LeaseList"/>, it creates no objects.</summary>
    public static IEnumerable<Lease> RowsOf(IReadOnlyList<LeaseInfo> leases) =>
        leases is LeaseList list ? list.Rows : leases.Select(Lease.Of);

    private RowList<Lease> Rows => rows;

    public IEnumerator<LeaseInfo> GetEnumerator() => rows.Select(static lease => lease.Info).GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
}
