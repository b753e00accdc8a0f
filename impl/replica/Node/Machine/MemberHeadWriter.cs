using System.Buffers;
using System.Buffers.Binary;
using Google.Protobuf;
using Vigil.Api.Peers;
using Vigil.Core;

namespace Vigil.Replica;

/// <summary>Writes a snapshot's head and its length in parts. The head is one <see cref="MemberState"/>.</summary>
/// <remarks>Concatenated protobuf messages are one message, so the leases are written one at a time.</remarks>
/// <param name="head">Everything except the store and the times of the leases.</param>
/// <param name="store">The manifest; null to leave it out.</param>
/// <param name="times">The times of the leases; null if there are none.</param>
internal sealed class MemberHeadWriter(MemberState head, Manifest? store, KeptTimes? times)
{
    /// <summary>The size of the length that precedes the head.</summary>
    public const int LengthBytes = 4;

    private readonly Field[] _fields =
    [
        .. store is null ? [] : new[] { new Field(MemberState.StoreFieldNumber, ManifestFormat.Write(store)) },
        .. times is null ? [] : new[] { new Field(MemberState.LeasesFieldNumber, times.Write()) },
    ];

    /// <summary>The length of all parts in bytes.</summary>
    public long Length => LengthBytes + head.CalculateSize()
        + _fields.Sum(static one => 1L + CodedOutputStream.ComputeLengthSize(one.Length) + one.Length);

    /// <summary>Writes the parts. Each part is only valid until the next one is requested.</summary>
    /// <param name="partBytes">The size from which a part is complete.</param>
    public IEnumerable<ReadOnlyMemory<byte>> Write(int partBytes)
    {
        var buffer = new ArrayBufferWriter<byte>();
        BinaryPrimitives.WriteInt32LittleEndian(buffer.GetSpan(LengthBytes), checked((int)(Length - LengthBytes)));
        buffer.Advance(LengthBytes);
        var rest = head.ToByteArray();
        var before = CountBytesBeforeStore(rest);
        buffer.Write(rest.AsSpan(0, before));
        foreach (var one in _fields)
        {
            WriteVarint(buffer, WireFormat.MakeTag(one.Number, WireFormat.WireType.LengthDelimited));
            WriteVarint(buffer, (uint)one.Length);
            foreach (var message in one.Messages)
            {
                if (buffer.WrittenCount >= partBytes)
                {
                    yield return buffer.WrittenMemory;
                    buffer.ResetWrittenCount();
                }

                message.WriteTo(buffer);
            }
        }

        buffer.Write(rest.AsSpan(before));
        yield return buffer.WrittenMemory;
    }

    /// <summary>Protobuf writes fields in the order of their numbers.</summary>
    private static int CountBytesBeforeStore(byte[] message)
    {
        using var input = new CodedInputStream(message);
        var bytes = 0;
        while (WireFormat.GetTagFieldNumber(input.ReadTag()) is > 0 and < MemberState.StoreFieldNumber)
        {
            input.SkipLastField();
            bytes = (int)input.Position;
        }

        return bytes;
    }

    private static void WriteVarint(ArrayBufferWriter<byte> buffer, uint value)
    {
        do
        {
            buffer.Write([(byte)(value < 0x80 ? value : (value & 0x7F) | 0x80)]);
            value >>= 7;
        }
        while (value > 0);
    }

    /// <summary>A field whose value is the concatenation of messages. Its tag has one byte.</summary>
    private sealed record Field(int Number, IEnumerable<IMessage> Messages)
    {
        public int Length { get; } = Messages.Sum(static message => message.CalculateSize());
    }
}
