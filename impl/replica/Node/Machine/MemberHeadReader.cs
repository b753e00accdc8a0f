using System.Runtime.InteropServices;
using Google.Protobuf;
using Vigil.Api.Peers;
using Vigil.Core;

namespace Vigil.Replica;

/// <summary>Reads what <see cref="MemberHeadWriter"/> writes after the length, from parts of any size.</summary>
/// <remarks>
/// It keeps the bytes of one field at a time, and turns each lease into a row. Its memory grows with what is received,
/// not with what is announced.
/// </remarks>
/// <param name="length">The length of the head in bytes.</param>
internal sealed class MemberHeadReader(long length)
{
    /// <summary>The low bits of a tag are the wire type.</summary>
    private const int TypeBits = 3;

    private readonly MemberState _head = new();
    private readonly RowList<Core.Lease> _leases = [];
    private readonly RowList<KeptTime> _times = [];
    private readonly KeptLease _lease = new();
    private readonly LeaseTime _time = new();

    /// <summary>The bytes that were received and not read.</summary>
    private readonly List<byte> _unread = [];

    /// <summary>The number of bytes that were read.</summary>
    private long _position;

    /// <summary>The last field that is read one inner field at a time, and the position of its end.</summary>
    private (IMessage Message, long End)? _inner;
    private Exception? _damage;

    /// <summary>Reads the next part. Damage is reported by <see cref="End"/>.</summary>
    public void Add(ReadOnlySpan<byte> part)
    {
        if (_damage is not null)
        {
            return;
        }

        _unread.AddRange(part);
        var bytes = CollectionsMarshal.AsSpan(_unread);
        var start = _position;
        try
        {
            while (ReadField(bytes[(int)(_position - start)..]) is > 0 and var read)
            {
                _position += read;
            }
        }
        catch (Exception e) when (e is InvalidProtocolBufferException or InvalidDataException)
        {
            _damage = e;
        }

        _unread.RemoveRange(0, (int)(_position - start));
    }

    /// <summary>Returns the head, and separately its manifest and its lease times if it has them.</summary>
    /// <exception cref="InvalidDataException">The head is damaged.</exception>
    public (MemberState Head, KeptStore? Store, LeaseList Leases, KeptTimes? Times) End()
    {
        if (_damage is not null || _position != length)
        {
            throw new InvalidDataException("The member's snapshot is damaged: its header can't be read.", _damage);
        }

        var (store, times) = (_head.Store, _head.Leases);
        (_head.Store, _head.Leases) = (null, null);
        var kept = times is null ? null : new KeptTimes(times.Term, _times, times.UtcTicks);
        return (_head, store, new LeaseList(_leases), kept);
    }

    private static WireFormat.WireType TypeOf(ulong tag) => (WireFormat.WireType)(tag % (1 << TypeBits));

    /// <summary>Reads a varint and advances past it; null if it is incomplete.</summary>
    private static ulong? ReadVarint(ReadOnlySpan<byte> bytes, ref int at)
    {
        var value = 0UL;
        for (var shift = 0; at < bytes.Length; shift += 7)
        {
            value |= shift < 64 ? (bytes[at] & 0x7FUL) << shift : throw new InvalidDataException("Invalid varint.");
            if (bytes[at++] < 0x80)
            {
                return value;
            }
        }

        return null;
    }

    /// <summary>Advances to the bytes of a field's value, and returns their length; null if it is unknown.</summary>
    private static ulong? ReadLength(WireFormat.WireType type, ReadOnlySpan<byte> bytes, ref int at) => type switch
    {
        WireFormat.WireType.Varint => ReadVarint(bytes, ref at) is null ? null : 0,
        WireFormat.WireType.LengthDelimited => ReadVarint(bytes, ref at),
        _ => type == WireFormat.WireType.Fixed64 ? 8UL : 4UL,
    };

    /// <summary>Reads a field, or enters it. Returns the number of bytes read; 0 if more bytes are needed.</summary>
    private int ReadField(ReadOnlySpan<byte> bytes)
    {
        var at = 0;
        if (ReadVarint(bytes, ref at) is not { } tag || ReadLength(TypeOf(tag), bytes, ref at) is not { } size)
        {
            return 0;
        }

        var (owner, end) = _position < _inner?.End ? _inner.Value : (_head, length);
        if (_position + at > end || size > (ulong)(end - _position - at))
        {
            throw new InvalidDataException("A field is longer than its message.");
        }

        // Only a field with a length can be a message.
        var number = TypeOf(tag) == WireFormat.WireType.LengthDelimited ? tag >> TypeBits : 0;
        if (owner is MemberState && number is MemberState.StoreFieldNumber or MemberState.LeasesFieldNumber)
        {
            _inner = (
                number == MemberState.StoreFieldNumber ? _head.Store ??= new() : _head.Leases ??= new(),
                _position + at + (long)size);
            return at;
        }

        if (size > (ulong)(bytes.Length - at))
        {
            return 0;
        }

        var value = bytes.Slice(at, (int)size);
        if (owner is KeptStore && number == KeptStore.LeasesFieldNumber)
        {
            (_lease.Id, _lease.Seconds, _lease.Grant) = (0, 0, 0);
            _lease.MergeFrom(value);
            _leases.Add(new Core.Lease(_lease.Id, _lease.Seconds, _lease.Grant));
        }
        else if (owner is LeaseTimes && number == LeaseTimes.TimesFieldNumber)
        {
            (_time.Id, _time.Grant, _time.Milliseconds, _time.Extended) = default(KeptTime);
            _time.MergeFrom(value);
            _times.Add(KeptTime.Of(_time));
        }
        else
        {
            owner.MergeFrom(bytes[..(at + value.Length)]);
        }

        return at + value.Length;
    }
}
