using System.Buffers;
using Google.Protobuf;
using Vigil.Api;
using Vigil.Core;
using Vigil.Seams;

namespace Vigil.Replica;

/// <summary>Encodes <see cref="PinnedPairs"/> as a repeated field. Not thread-safe.</summary>
internal sealed class WirePairs : IUnreadPairs
{
    public WirePairs(PinnedPairs pairs)
    {
        Pairs = pairs;
        foreach (ref readonly var entry in pairs.Entries)
        {
            var size = ResponseEncoder.SizeOf(new PairView(entry, []), entry.Version.Length);
            EncodedBytes += FieldWriter.SizeOfMessage(size);
        }
    }

    public PinnedPairs Pairs { get; }

    /// <inheritdoc/>
    public int EncodedBytes { get; }

    /// <summary>Finds the unread pairs of a message itself, and the number of the field that they belong to.</summary>
    public static (WirePairs Pairs, int Field)? Of(IMessage message) => message switch
    {
        RangeResponse { UnreadKvs: WirePairs pairs } => (pairs, RangeResponse.KvsFieldNumber),
        DeleteRangeResponse { UnreadPrevKvs: WirePairs pairs } => (pairs, DeleteRangeResponse.PrevKvsFieldNumber),
        _ => null,
    };

    /// <summary>Writes the pairs. Each step writes a small pair, or a piece of a large value.</summary>
    public IEnumerable<WriteStep> Write(IBufferWriter<byte> output, int field)
    {
        for (var index = 0; index < Pairs.Count; index++)
        {
            if (Pairs.Entries[index].Version.Length <= Pairs.PieceBytes)
            {
                WriteWhole(output, field, index);
                yield return default;
                continue;
            }

            WriteBeforeValue(output, field, Pairs.Entries[index]);
            foreach (var piece in Pairs.BorrowPieces(index))
            {
                output.Write(piece.Span);
                yield return default;
            }

            var writer = new FieldWriter(output);
            writer.WriteNumber(Api.KeyValue.LeaseFieldNumber, Pairs.Entries[index].Version.Lease);
            writer.Flush();
        }
    }

    private static void WriteBeforeValue(IBufferWriter<byte> output, int field, in IndexEntry entry)
    {
        var writer = new FieldWriter(output);
        ResponseEncoder.WriteBeforeValue(ref writer, field, new PairView(entry, []), entry.Version.Length);
        writer.BeginMessage(Api.KeyValue.ValueFieldNumber, entry.Version.Length);
        writer.Flush();
    }

    private void WriteWhole(IBufferWriter<byte> output, int field, int index)
    {
        var writer = new FieldWriter(output);
        ResponseEncoder.WritePair(ref writer, field, new PairView(Pairs.Entries[index], Pairs.BorrowValue(index).Span));
        writer.Flush();
    }
}
