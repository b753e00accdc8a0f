namespace Vigil.Core;

/// <summary>Represents the position of one change in the store's history.</summary>
/// <param name="Main">
/// The revision of the write request. A new store is at revision 1; the first write creates revision 2.
/// </param>
/// <param name="Sub">The zero-based index of the change within the write request.</param>
/// <remarks>Based on etcd's <c>server/storage/mvcc/revision.go</c>.</remarks>
public readonly record struct Revision(long Main, int Sub) : IComparable<Revision>
{
    /// <inheritdoc/>
    public int CompareTo(Revision other) => Main != other.Main ? Main.CompareTo(other.Main) : Sub.CompareTo(other.Sub);

    /// <summary>Determines whether <paramref name="left"/> is earlier than <paramref name="right"/>.</summary>
    public static bool operator <(Revision left, Revision right) => left.CompareTo(right) < 0;

    /// <summary>Determines whether <paramref name="left"/> is later than <paramref name="right"/>.</summary>
    public static bool operator >(Revision left, Revision right) => left.CompareTo(right) > 0;

    /// <summary>
    /// Determines whether <paramref name="left"/> is earlier than or equal to <paramref name="right"/>.
    /// </summary>
    public static bool operator <=(Revision left, Revision right) => left.CompareTo(right) <= 0;

    /// <summary>
    /// Determines whether <paramref name="left"/> is later than or equal to <paramref name="right"/>.
    /// </summary>
    public static bool operator >=(Revision left, Revision right) => left.CompareTo(right) >= 0;

    /// <summary>Formats the revision as <c>main.sub</c>, like etcd.</summary>
    public override string ToString() => $"{Main}.{Sub}";
}
