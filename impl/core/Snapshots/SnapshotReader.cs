using System.Buffers.Binary;

namespace Vigil.Core;

/// <summary>
/// Deserializes a snapshot from consecutive parts of any length, so that its bytes never have to be in memory at once.
/// </summary>
/// <remarks>
/// Whether the bytes are damaged is only known at their end. So nothing that is read is trusted before: the reader
/// never allocates more than it was given, and reports what it can't read in <see cref="End"/>.
/// </remarks>
/// <param name="length">The length of the complete snapshot in bytes.</param>
/// <param name="onEvent">Called with each event, before it is known whether the snapshot is damaged.</param>
internal sealed class SnapshotReader(long length, Action<Event> onEvent)
{
    /// <summary>Leaves room in an array for the part that completes an item.</summary>
    private const int MaxItemBytes = 2_000_000_000;

    private readonly RowList<Lease> _leases = [];
    private readonly List<Epoch> _epochs = [];

    /// <summary>Null until it is known.</summary>
    private long? _epochCount;
    private long _events;
    private Event? _last;

    /// <summary>The beginning of an item that was not complete yet.</summary>
    private byte[] _begun = [];
    private int _begunLength;

    /// <summary>The number of bytes that were given so far.</summary>
    private long _given;
    private uint _crc;
    private uint _sum;

    private (long Revision, long Compacted, long Leases, long Events, long Grants)? _header;
    private string? _trouble;

    /// <summary>Whether everything that counts was read; only zeros and the checksum follow.</summary>
    private bool IsComplete =>
        _header is { } header && _epochs.Count == _epochCount && _leases.Count == header.Leases
        && _events == header.Events;

    /// <summary>Reads the next part.</summary>
    public void Add(ReadOnlySpan<byte> part)
    {
        var content = part[..(int)Math.Clamp(length - SnapshotFormat.SumBytes - _given, 0, part.Length)];
        _given += part.Length;
        _crc = StoreHash.Add(_crc, content);
        foreach (var b in part[content.Length..])
        {
            _sum = (_sum >> 8) | ((uint)b << 24);
        }

        if (_begunLength > 0)
        {
            Keep(content);
            content = _begun.AsSpan(0, _begunLength);
        }

        var read = 0;
        while (!IsComplete && _trouble is null)
        {
            var rest = content[read..];
            var item = LengthOfNext(rest);
            if (item > rest.Length)
            {
                // An item that is longer than the snapshot is damaged; don't wait for it.
                var coming = Math.Max(0, length - SnapshotFormat.SumBytes - _given);
                _trouble = item > Math.Min(rest.Length + coming, MaxItemBytes)
                    ? "The snapshot ends in the middle of an entry."
                    : null;
                break;
            }

            Read(rest[..(int)item]);
            read += (int)item;
        }

        var isOver = IsComplete || _trouble is not null;
        var left = isOver ? default : content[read..];
        if (_begunLength > 0)
        {
            left.CopyTo(_begun);
            _begunLength = left.Length;
        }
        else
        {
            Keep(left);
        }
    }

    /// <summary>Returns the revisions and the leases, after the last part.</summary>
    /// <exception cref="InvalidDataException">
    /// The bytes are not a snapshot, or are corrupt; the message has the details.
    /// </exception>
    public SnapshotMetadata End()
    {
        if (length < SnapshotFormat.HeaderBytes + SnapshotFormat.SumBytes || _trouble == SnapshotFormat.Foreign)
        {
            throw new InvalidDataException(SnapshotFormat.Foreign);
        }

        if (_given != length || _sum != _crc)
        {
            throw new InvalidDataException($"The snapshot of {length} bytes is damaged: its checksum is wrong.");
        }

        return _header is { } header && IsComplete
            ? new SnapshotMetadata(header.Revision, header.Compacted, new LeaseList(_leases), header.Grants)
            {
                Timeline = new([.. _epochs]),
            }
            : throw new InvalidDataException(_trouble ?? "The snapshot ends in the middle of an entry.");
    }

    private void Keep(ReadOnlySpan<byte> bytes)
    {
        var needed = _begunLength + bytes.Length;
        if (needed > _begun.Length)
        {
            Array.Resize(ref _begun, (int)Math.Min(Array.MaxLength, Math.Max(needed, 2L * _begun.Length)));
        }

        bytes.CopyTo(_begun.AsSpan(_begunLength));
        _begunLength = needed;
    }

    /// <summary>
    /// The length of the next item, which begins with <paramref name="bytes"/>; if it can't be known yet, more than
    /// there are, and at most the item's length.
    /// </summary>
    private long LengthOfNext(ReadOnlySpan<byte> bytes)
    {
        if (_header is not { } header)
        {
            return SnapshotFormat.HeaderBytes;
        }

        if (_epochs.Count != _epochCount)
        {
            return _epochCount is null ? SnapshotFormat.CountBytes : SnapshotFormat.EpochBytes;
        }

        if (_leases.Count < header.Leases)
        {
            return SnapshotFormat.LeaseBytes;
        }

        if (bytes.Length < 4)
        {
            return 8;
        }

        var end = EndOfPair(bytes, 8L + BinaryPrimitives.ReadUInt32LittleEndian(bytes));
        return end >= bytes.Length ? end + 1
            : bytes[(int)end] == 2 ? EndOfPair(bytes, end + 1)
            : end + 1;
    }

    private static long EndOfPair(ReadOnlySpan<byte> bytes, long at) => SnapshotFormat.PairBytes + at
        + (at + 4 <= bytes.Length ? BinaryPrimitives.ReadUInt32LittleEndian(bytes[(int)at..]) : 0);

    private void Read(ReadOnlySpan<byte> bytes)
    {
        var item = new SnapshotItem(bytes);
        if (_header is not { } header)
        {
            _trouble = SnapshotFormat.Begins(bytes) ? null : SnapshotFormat.Foreign;
            item.Skip(8);
            _header = (item.Number(), item.Number(), item.Number(), item.Number(), item.Number());
            _epochCount = SnapshotFormat.HasEpochs(bytes) ? null : 0;
        }
        else if (_epochCount is null)
        {
            _epochCount = item.Number();
        }
        else if (_epochs.Count != _epochCount)
        {
            _epochs.Add(new Epoch(item.Number(), item.Number(), item.Number(), item.Number()));
        }
        else if (_leases.Count < header.Leases)
        {
            _leases.Add(new Lease(item.Number(), item.Number(), item.Number()));
        }
        else if (item.Event(_last) is { } change)
        {
            (_last, _events) = (change, _events + 1);
            onEvent(change);
        }
        else
        {
            _trouble = $"Event {_events + 1} of the snapshot can't be read.";
        }
    }
}
