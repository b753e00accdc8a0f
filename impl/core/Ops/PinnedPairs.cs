using System.Collections;
using System.Runtime.InteropServices;

namespace Vigil.Core;

/// <summary>The pairs of a result, whose values stay in the store until they are sent. Not thread-safe.</summary>
/// <remarks>
/// Segments never change, so later writes and compactions don't affect the values. The files of the segments must be
/// kept with <see cref="ReadPins.Keep"/>.
/// </remarks>
internal sealed class PinnedPairs : IReadOnlyList<KeyValue>
{
    /// <summary>A piece is read ahead, encoded, and buffered by the transport.</summary>
    private const int BufferedPieces = 3;

    private readonly List<IndexEntry> _entries;
    private readonly ValueReader _reader;

    /// <summary>Takes ownership of the versions of a result and of their reader.</summary>
    public PinnedPairs(List<IndexEntry> entries, bool keysOnly, ValueReader reader, int pieceBytes)
    {
        (_entries, _reader, PieceBytes) = (entries, reader, pieceBytes);
        var pairBytes = 0L;
        foreach (ref var entry in CollectionsMarshal.AsSpan(entries))
        {
            entry = keysOnly ? entry with { Version = entry.Version with { Length = 0 } } : entry;
            pairBytes += entry.Key.Length + entry.Version.Length;
            SharedBytes += entry.Version.Segment.IsInMemory ? entry.Version.Length : 0;
        }

        OwnBytes = ((long)entries.Capacity * IndexEntry.ListedBytes) + Math.Min(pairBytes, BufferedPieces * pieceBytes);
    }

    /// <summary>The versions, without their values.</summary>
    public ReadOnlySpan<IndexEntry> Entries => CollectionsMarshal.AsSpan(_entries);

    /// <inheritdoc cref="StoreScale.PieceBytes"/>
    public int PieceBytes { get; }

    /// <summary>The memory that the pairs take while they are sent.</summary>
    public long OwnBytes { get; }

    /// <summary>The size of the values in the store's memory, which a compaction can't free meanwhile.</summary>
    public long SharedBytes { get; }

    /// <inheritdoc/>
    public int Count => _entries.Count;

    /// <summary>Reads a whole pair.</summary>
    public KeyValue this[int index] => _reader.Read(_entries[index]);

    /// <summary>Reads a value, which is valid until the next read.</summary>
    public Bytes BorrowValue(int index) => _reader.Borrow(Entries[index]);

    /// <inheritdoc cref="ValueReader.BorrowPieces"/>
    public IEnumerable<Bytes> BorrowPieces(int index) => _reader.BorrowPieces(_entries[index], PieceBytes);

    /// <summary>Verifies the checksum of a value that is in a file, without keeping the value.</summary>
    public void Verify(int index)
    {
        foreach (var _ in _entries[index].Version.Segment.IsInMemory ? [] : BorrowPieces(index))
        {
            // The reader throws before it returns the last piece of a damaged value.
        }
    }

    /// <summary>Keeps the files of the values. See <see cref="ReadPins.Keep"/>.</summary>
    public IDisposable Keep(ReadPins pins, Action onObsolete) => pins.Keep(_entries, onObsolete);

    /// <inheritdoc/>
    public IEnumerator<KeyValue> GetEnumerator() => _entries.Select(entry => _reader.Read(entry)).GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
}
