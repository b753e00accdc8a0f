using System.Globalization;

namespace Vigil.Storage;

/// <summary>The names of a store's files. Files with other names don't belong to the store.</summary>
internal static class FileNames
{
    /// <summary>The file with the identity of the store's owner.</summary>
    public const string Identity = "meta";

    /// <summary>The first file of a copy, which is renamed to <see cref="Identity"/> when the copy is whole.</summary>
    public const string UnfinishedCopy = "unfinished-copy";

    /// <summary>The file of zeros that <see cref="DiskSpace"/> deletes when the disk is full.</summary>
    public const string Reserve = "vigil.reserve";

    /// <summary>The file of <see cref="RevisionTimesFile"/>.</summary>
    public const string RevisionTimes = "vigil.times";

    private const string LogEnd = ".wal";
    private const string SnapshotEnd = ".snap";
    private const string ValuesEnd = ".val";
    private const string TemporaryEnd = ".tmp";
    private const int Digits = 16;

    /// <summary>
    /// The name of a log segment: its sequence number in hexadecimal, such as <c>0000000000000001.wal</c>.
    /// </summary>
    public static string Segment(long sequence) => $"{Number(sequence)}{LogEnd}";

    /// <summary>
    /// The name of a snapshot: <c>index-term.snap</c>, in hexadecimal, so that the ordinal order is that of the log.
    /// </summary>
    public static string Snapshot(long index, long term) => $"{Number(index)}-{Number(term)}{SnapshotEnd}";

    /// <summary>The name of a file of values: its number in hexadecimal.</summary>
    public static string Values(long number) => $"{Number(number)}{ValuesEnd}";

    /// <summary>
    /// The temporary name of a file that is being written. The number distinguishes concurrent writers.
    /// </summary>
    public static string Temporary(string name, int number) =>
        string.Create(CultureInfo.InvariantCulture, $"{name}.{number}{TemporaryEnd}");

    public static long? ReadSegment(string name) => ReadNumbered(name, LogEnd);

    public static long? ReadValues(string name) => ReadNumbered(name, ValuesEnd);

    public static (long Index, long Term)? ReadSnapshot(string name) =>
        name.Length == (2 * Digits) + 1 + SnapshotEnd.Length
        && name[Digits] == '-'
        && name.EndsWith(SnapshotEnd, StringComparison.Ordinal)
        && ReadNumber(name.AsSpan(0, Digits)) is { } index
        && ReadNumber(name.AsSpan(Digits + 1, Digits)) is { } term
            ? (index, term)
            : null;

    public static bool IsTemporary(string name) => FinalOf(name) != name;

    /// <summary>The name that a temporary file of the store gets at the end; any other name is unchanged.</summary>
    public static string FinalOf(string name) =>
        name.EndsWith(TemporaryEnd, StringComparison.Ordinal)
        && name.AsSpan(..^TemporaryEnd.Length).LastIndexOf('.') is > 0 and var dot
        && IsWhole(name[..dot])
            ? name[..dot]
            : name;

    /// <summary>Whether a name belongs to one of the store's files.</summary>
    public static bool IsOurs(string name) => IsWhole(FinalOf(name));

    private static bool IsWhole(string name) =>
        name is Identity or UnfinishedCopy or Reserve or RevisionTimes
        || (ReadSegment(name) ?? ReadValues(name)) is not null || ReadSnapshot(name) is not null;

    private static long? ReadNumbered(string name, string end) =>
        name.Length == Digits + end.Length && name.EndsWith(end, StringComparison.Ordinal)
            ? ReadNumber(name.AsSpan(0, Digits))
            : null;

    private static string Number(long number) => number.ToString("x16", CultureInfo.InvariantCulture);

    private static long? ReadNumber(ReadOnlySpan<char> digits) =>
        long.TryParse(digits, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var number)
        && number > 0
        && digits.SequenceEqual(Number(number))
            ? number
            : null;
}
