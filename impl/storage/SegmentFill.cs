namespace Vigil.Storage;

/// <summary>
/// Determines how far a segment's file is filled with zeros ahead of the log's end. Overwriting them doesn't change
/// the file's length, so a sync takes about half the time. It also reveals files that were truncated by something
/// else.
/// </summary>
/// <remarks>
/// The length depends only on the log's end: the file grows in steps of half of <see cref="Bytes"/>, so between half
/// and all of <see cref="Bytes"/> lies ahead. If a truncated file has lost a batch, it is shorter than the durable
/// part of its last readable batch implies, as long as less than half of <see cref="Bytes"/> is written between two
/// syncs.
/// </remarks>
/// <param name="Bytes">The maximum number of zeros ahead of the log's end; 0 to not fill the file.</param>
/// <param name="MaxLength">The size at which a segment is closed; it is never filled beyond it.</param>
internal readonly record struct SegmentFill(int Bytes, long MaxLength)
{
    private int Half => Math.Max(SegmentHeader.SectorBytes, Bytes / 2);

    /// <summary>The minimum length of the file when the log's end is at an offset.</summary>
    public long LengthAt(long offset)
    {
        if (Bytes == 0)
        {
            return 0;
        }

        return Math.Min(((offset + Half - 1) / Half * Half) + Half, MaxLength);
    }

    /// <summary>The highest offset up to <paramref name="offset"/> for which a file is long enough.</summary>
    public long Limit(long offset, long length) => LengthAt(offset) <= length
        ? offset
        : Math.Max(SegmentHeader.SectorBytes, ((length / Half) - 1) * Half);
}
