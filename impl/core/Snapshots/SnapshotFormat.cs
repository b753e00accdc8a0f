using System.Buffers;
using System.Buffers.Binary;

namespace Vigil.Core;

/// <summary>Converts snapshots to and from the binary format that is used in backups and between members.</summary>
/// <remarks>
/// The format has the following layout:
/// <code>
///   magic "VIGILSN3" | revision | compacted | leases | events | grants   6 x 8 bytes; all is little-endian
///   number of epochs                                                     8 bytes; not in "VIGILSN2"
///   epoch            id | previous | first | doubted                     32 bytes each
///   lease            id | seconds | grant                                24 bytes each
///   event            key length 4 | sub 4 | pair | 0, or 1, or 2 and the pair before
///   pair             value length 4 | mod | create | version | lease | value;   the key comes before the first pair
///   zeros            up to a multiple of 512, less 4 bytes
///   CRC-32C of all before                                                4 bytes
/// </code>
/// The last field of an event describes its previous key-value pair. The value 0 means that there is no previous pair,
/// and 1 means that the previous pair is the pair of the preceding event. Earlier builds wrote 2, followed by the pair
/// itself, if the previous pair was compacted.
/// </remarks>
internal static class SnapshotFormat
{
    /// <summary>The lengths of the parts. That of a pair excludes its value.</summary>
    internal const int HeaderBytes = 48;
    internal const int CountBytes = 8;
    internal const int EpochBytes = 32;
    internal const int LeaseBytes = 24;
    internal const int PairBytes = 36;
    internal const int SumBytes = 4;

    internal const string Foreign = "This is not a Vigil snapshot: it does not begin with VIGILSN2 or VIGILSN3.";

    private const int ChunkBytes = 64 * 1024;
    private const int Alignment = 512;

    private static ReadOnlySpan<byte> Magic => "VIGILSN3"u8;

    /// <summary>Whether the bytes begin like a snapshot in this format; they may still be corrupt.</summary>
    internal static bool Begins(ReadOnlySpan<byte> bytes) => HasEpochs(bytes) || bytes.StartsWith("VIGILSN2"u8);

    /// <summary>Whether the snapshot that begins with these bytes lists its epochs.</summary>
    internal static bool HasEpochs(ReadOnlySpan<byte> bytes) => bytes.StartsWith(Magic);

    /// <summary>Computes the size of the serialized snapshot, in bytes.</summary>
    public static long SizeOf(StoreSnapshot snapshot) => Measure(snapshot).Bytes;

    /// <summary>Serializes a snapshot as a sequence of chunks.</summary>
    /// <remarks>Each chunk is valid only until you request the next chunk.</remarks>
    public static IEnumerable<ReadOnlyMemory<byte>> Write(StoreSnapshot snapshot)
    {
        var (count, size) = Measure(snapshot);

        // Small snapshots get a small buffer: arrays above 85,000 bytes are only freed by a full garbage collection.
        var buffer = new ArrayBufferWriter<byte>((int)Math.Min(2 * ChunkBytes, size));
        var (crc, written) = (0u, 0L);
        WriteHeader(buffer, snapshot, count);
        foreach (var buffered in WriteItems(buffer, snapshot))
        {
            if (buffered >= ChunkBytes)
            {
                crc = StoreHash.Add(crc, buffer.WrittenSpan);
                written += buffer.WrittenCount;
                yield return buffer.WrittenMemory;
                buffer.ResetWrittenCount();
            }
        }

        var zeros = (int)(size - written - buffer.WrittenCount - SumBytes);
        Reserve(buffer, zeros).Clear();
        crc = StoreHash.Add(crc, buffer.WrittenSpan);
        BinaryPrimitives.WriteUInt32LittleEndian(Reserve(buffer, SumBytes), crc);
        yield return buffer.WrittenMemory;
    }

    /// <summary>Deserializes a snapshot.</summary>
    /// <param name="bytes">The complete serialized snapshot.</param>
    /// <exception cref="InvalidDataException">
    /// The bytes are not a snapshot or are corrupt. The message contains the details.
    /// </exception>
    public static StoreSnapshot Read(ReadOnlySpan<byte> bytes)
    {
        var events = new List<Event>();
        var reader = new SnapshotReader(bytes.Length, events.Add);
        reader.Add(bytes);
        return new StoreSnapshot(reader.End(), events);
    }

    /// <inheritdoc cref="StoreSnapshot.Load"/>
    public static StoreSnapshot Read(Stream source)
    {
        // Only the length tells where the checksum begins, so a stream without one is read first.
        List<ReadOnlyMemory<byte>>? buffered = source.CanSeek ? null : [.. ReadParts(source)];
        var length = buffered?.Sum(static part => (long)part.Length) ?? (source.Length - source.Position);
        var events = new List<Event>();
        var reader = new SnapshotReader(length, events.Add);
        foreach (var part in buffered ?? ReadParts(source))
        {
            reader.Add(part.Span);
        }

        return new StoreSnapshot(reader.End(), events);

        static IEnumerable<ReadOnlyMemory<byte>> ReadParts(Stream source)
        {
            for (var count = ChunkBytes; count == ChunkBytes;)
            {
                var part = new byte[ChunkBytes];
                count = source.ReadAtLeast(part, ChunkBytes, throwOnEndOfStream: false);
                yield return part.AsMemory(0, count);
            }
        }
    }

    /// <summary>Checks a snapshot that need not fit in memory. It is read again whenever it is enumerated.</summary>
    /// <param name="parts">The complete snapshot; each part is only valid until the next one is requested.</param>
    /// <param name="length">The length of all parts in bytes.</param>
    /// <exception cref="InvalidDataException">The bytes are not a snapshot, or are corrupt.</exception>
    internal static StoreSnapshot Read(IEnumerable<ReadOnlyMemory<byte>> parts, long length)
    {
        var (count, bytes) = (0L, 0L);
        var check = new SnapshotReader(length, change => (count, bytes) = (count + 1, bytes + change.Kv.SizeBytes));
        foreach (var part in parts)
        {
            check.Add(part.Span);
        }

        return new StoreSnapshot(check.End(), Stream()) { Measured = (count, bytes) };

        IEnumerable<Event> Stream()
        {
            var events = new Queue<Event>();
            var reader = new SnapshotReader(length, events.Enqueue);
            foreach (var part in parts)
            {
                reader.Add(part.Span);
                while (events.TryDequeue(out var change))
                {
                    yield return change;
                }
            }

            reader.End();
        }
    }

    /// <summary>The number of events, and the size of the serialized snapshot in bytes.</summary>
    internal static (long Count, long Bytes) Measure(StoreSnapshot snapshot)
    {
        ArgumentNullException.ThrowIfNull(snapshot);
        var (count, bytes) = snapshot.Measured ?? snapshot.Stream.Aggregate(
            (Count: 0L, Bytes: 0L), static (sum, change) => (sum.Count + 1, sum.Bytes + change.Kv.SizeBytes));
        bytes += HeaderBytes + ((long)LeaseBytes * snapshot.Leases.Count) + (count * (9 + PairBytes));
        bytes += CountBytes + ((long)EpochBytes * snapshot.Metadata.Timeline.Epochs.Length);
        return (count, (bytes + SumBytes + Alignment - 1) / Alignment * Alignment);
    }

    private static void WriteHeader(ArrayBufferWriter<byte> buffer, StoreSnapshot snapshot, long events)
    {
        buffer.Write(Magic);
        Write(buffer, snapshot.Revision);
        Write(buffer, snapshot.CompactRevision);
        Write(buffer, snapshot.Leases.Count);
        Write(buffer, events);
        Write(buffer, snapshot.Grants);
        Write(buffer, snapshot.Metadata.Timeline.Epochs.Length);
        foreach (var epoch in snapshot.Metadata.Timeline.Epochs)
        {
            Write(buffer, epoch.Id);
            Write(buffer, epoch.Previous);
            Write(buffer, epoch.First);
            Write(buffer, epoch.Doubted);
        }
    }

    /// <summary>Writes one lease or event in each step, and returns the number of bytes in the buffer.</summary>
    private static IEnumerable<int> WriteItems(ArrayBufferWriter<byte> buffer, StoreSnapshot snapshot)
    {
        foreach (var lease in LeaseList.RowsOf(snapshot.Leases))
        {
            Write(buffer, lease.Id);
            Write(buffer, lease.Seconds);
            Write(buffer, lease.Grant);
            yield return buffer.WrittenCount;
        }

        foreach (var change in snapshot.Stream)
        {
            WriteEvent(buffer, change, snapshot.CompactRevision);
            yield return buffer.WrittenCount;
        }
    }

    private static void WriteEvent(ArrayBufferWriter<byte> buffer, Event change, long compacted)
    {
        Write(buffer, change.Kv.Key.Length, bytes: 4);
        Write(buffer, change.Revision.Sub, bytes: 4);
        buffer.Write(change.Kv.Key.Span);
        WritePair(buffer, change.Kv);
        Write(buffer, change.After(compacted).PrevKv is null ? 0 : 1, bytes: 1);
    }

    private static void WritePair(ArrayBufferWriter<byte> buffer, KeyValue kv)
    {
        Write(buffer, kv.Value.Length, bytes: 4);
        Write(buffer, kv.ModRevision);
        Write(buffer, kv.CreateRevision);
        Write(buffer, kv.Version);
        Write(buffer, kv.Lease);
        buffer.Write(kv.Value.Span);
    }

    private static void Write(ArrayBufferWriter<byte> buffer, long number, int bytes = 8)
    {
        Span<byte> whole = stackalloc byte[8];
        BinaryPrimitives.WriteInt64LittleEndian(whole, number);
        buffer.Write(whole[..bytes]);
    }

    private static Span<byte> Reserve(ArrayBufferWriter<byte> buffer, int length)
    {
        var span = buffer.GetSpan(length)[..length];
        buffer.Advance(length);
        return span;
    }
}
