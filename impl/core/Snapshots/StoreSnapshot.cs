namespace Vigil.Core;

/// <summary>Represents an immutable copy of the complete state of a store at one revision.</summary>
public sealed class StoreSnapshot
{
    /// <summary>The bytes of events between two calls of <see cref="StoreOptions.KeepRoom"/>.</summary>
    private const int StepBytes = 1 << 20;

    /// <param name="metadata">The revisions and the leases.</param>
    /// <param name="stream">The events; may be enumerated several times, and from several threads.</param>
    internal StoreSnapshot(SnapshotMetadata metadata, IEnumerable<Event> stream) =>
        (Metadata, Stream) = (metadata, stream);

    /// <summary>Gets the last revision that the snapshot includes.</summary>
    public long Revision => Metadata.Revision;

    /// <summary>Gets the revision at which history was compacted, or 0 if history was never compacted.</summary>
    /// <remarks>Earlier revisions cannot be read from the snapshot.</remarks>
    public long CompactRevision => Metadata.CompactRevision;

    /// <summary>Gets all retained changes, ordered by key and then by revision.</summary>
    public IReadOnlyList<Event> Events => field ??= Stream as IReadOnlyList<Event> ?? [.. Stream];

    /// <summary>Gets all leases, ordered by ID.</summary>
    /// <remarks>The leases do not list their keys. Instead, each key-value pair has the ID of its lease.</remarks>
    public IReadOnlyList<LeaseInfo> Leases => Metadata.Leases;

    /// <summary>Gets the total number of leases that the store has ever granted.</summary>
    public long Grants => Metadata.Grants;

    internal SnapshotMetadata Metadata { get; }

    /// <summary>The events, read as they are enumerated: they need not fit in memory.</summary>
    internal IEnumerable<Event> Stream { get; }

    /// <summary>The versions of <see cref="Stream"/> without their values, if it is read from a store.</summary>
    internal IEnumerable<IndexEntry> Entries
    {
        get => field ?? throw new InvalidOperationException("The snapshot is not read from a store.");
        private init;
    }

    /// <summary>
    /// The number of events and the bytes of their keys and values, if these are known without reading them.
    /// </summary>
    internal (long Count, long Bytes)? Measured { get; init; }

    /// <summary>Reads a snapshot that <see cref="Save"/> has written, in this release or an earlier one.</summary>
    /// <param name="source">The stream, which is read from its position to its end. It stays open.</param>
    /// <exception cref="InvalidDataException">The bytes are not a snapshot, or are incomplete or damaged.</exception>
    public static StoreSnapshot Load(Stream source)
    {
        ArgumentNullException.ThrowIfNull(source);
        return SnapshotFormat.Read(source);
    }

    /// <summary>Writes the snapshot, with a checksum, in the format of a server's backup file.</summary>
    /// <param name="target">The stream. It stays open, and is not flushed.</param>
    public void Save(Stream target)
    {
        ArgumentNullException.ThrowIfNull(target);
        foreach (var part in SnapshotFormat.Write(this))
        {
            target.Write(part.Span);
        }
    }

    /// <summary>
    /// Creates a snapshot that has the same key-value pairs at a later revision, with all earlier history compacted.
    /// </summary>
    /// <param name="by">The number of revisions to add, which must be at least 1.</param>
    /// <remarks>
    /// Use this method when you restore a backup, because clients may have seen revisions that are newer than the
    /// backup. If you add enough revisions, these clients get a compaction error and never see a revision number used
    /// twice.
    /// </remarks>
    public StoreSnapshot Bump(long by)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(by, 1);
        var revision = Revision + by;
        var timeline = Metadata.Timeline.With(new Epoch(Id: 0, Revision, revision), revision);
        return new StoreSnapshot(
            Metadata with { Revision = revision, CompactRevision = revision, Timeline = timeline }, Live(revision));
    }

    /// <summary>Creates a snapshot that reads its values when it is enumerated.</summary>
    /// <param name="metadata">The revisions and the leases.</param>
    /// <param name="entries">The retained versions, ordered by key and then by revision.</param>
    /// <param name="measured">See <see cref="Measured"/>.</param>
    /// <param name="keepRoom">See <see cref="StoreOptions.KeepRoom"/>.</param>
    internal static StoreSnapshot Of(
        SnapshotMetadata metadata,
        IEnumerable<IndexEntry> entries,
        (long Count, long Bytes)? measured = null,
        Action? keepRoom = null) =>
        new(metadata, Read(entries, metadata.CompactRevision, keepRoom)) { Entries = entries, Measured = measured };

    /// <summary>Counts versions, and the bytes of their keys and values.</summary>
    internal static (long Count, long Bytes) Measure(IEnumerable<IndexEntry> entries) => entries.Aggregate(
        (Count: 0L, Bytes: 0L),
        static (sum, entry) => (sum.Count + 1, sum.Bytes + entry.Key.Length + entry.Version.Length));

    private static IEnumerable<Event> Read(IEnumerable<IndexEntry> entries, long compacted, Action? keepRoom)
    {
        var (reader, readBytes) = (new ValueReader(), 0L);
        KeyValue? before = null;
        foreach (var entry in entries)
        {
            readBytes += entry.KeptBytes;
            if (readBytes >= StepBytes)
            {
                keepRoom?.Invoke();
                readBytes = 0;
            }

            var kv = reader.Read(entry);
            var follows = kv.ModRevision > compacted && before is { IsTombstone: false } && before.Key == kv.Key;
            yield return new Event(kv, follows ? before : null, entry.Version.Sub);
            before = kv;
        }
    }

    /// <summary>The last change of each key that exists, as it remains after a compaction.</summary>
    private IEnumerable<Event> Live(long compacted)
    {
        Event? before = null;
        foreach (var change in Stream.Append<Event?>(null))
        {
            if (before is { Kv.IsTombstone: false } && (change is null || change.Kv.Key != before.Kv.Key))
            {
                yield return before.After(compacted);
            }

            before = change;
        }
    }
}
