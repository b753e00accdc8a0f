namespace Vigil.Model;

/// <summary>Grants access to a range of keys.</summary>
/// <param name="Range">The keys.</param>
/// <param name="Reads">Whether the keys may be read.</param>
/// <param name="Writes">Whether the keys may be put and deleted.</param>
internal sealed record Permission(KeyRange Range, bool Reads, bool Writes)
{
    /// <summary>Whether the permissions together allow an access to every key of a range.</summary>
    /// <param name="granted">The permissions that the user has.</param>
    /// <param name="wanted">The range to access. For an empty range only its first key is checked.</param>
    /// <param name="toWrite">True for write access, false for read access.</param>
    /// <remarks>
    /// Access can only change where a permission's range begins or ends. It is therefore enough to check the first
    /// key of the range and each such boundary within it.
    /// </remarks>
    public static bool Allow(IEnumerable<Permission> granted, KeyRange wanted, bool toWrite)
    {
        var ranges = granted.Where(one => toWrite ? one.Writes : one.Reads).Select(one => one.Range).ToList();
        var places = ranges.Select(range => range.Key)
            .Concat(ranges.Where(range => !range.IsUnbounded).Select(EndOf))
            .Where(wanted.Contains)
            .Prepend(wanted.Key);
        return places.All(place => ranges.Exists(range => range.Contains(place)));
    }

    private static Blob EndOf(KeyRange range) =>
        range.IsSingleKey ? Blob.Wrap([.. range.Key.Span, 0]) : range.RangeEnd;
}
