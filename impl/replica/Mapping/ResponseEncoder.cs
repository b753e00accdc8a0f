using System.Buffers;
using Vigil.Api;
using Vigil.Core;
using static Vigil.Replica.FieldWriter;

namespace Vigil.Replica;

/// <summary>Encodes events and pairs without message objects, to the same bytes as the generated code.</summary>
internal static class ResponseEncoder
{
    /// <summary>The size of a watch response with events.</summary>
    public static int SizeOf(in Core.WatchResponse response, ResponseHeader header)
    {
        var size = SizeOfMessage(SizeOf(header)) + SizeOfNumber(response.WatchId);
        foreach (var change in response.Events.Span)
        {
            size = checked(size + SizeOfMessage(SizeOf(change, response.PrevKv)));
        }

        return size;
    }

    /// <summary>Writes a watch response with events.</summary>
    public static void Write(IBufferWriter<byte> output, in Core.WatchResponse response, ResponseHeader header)
    {
        var writer = new FieldWriter(output);
        WriteHeader(ref writer, header);
        writer.WriteNumber(Api.WatchResponse.WatchIdFieldNumber, response.WatchId);
        foreach (var change in response.Events.Span)
        {
            writer.BeginMessage(Api.WatchResponse.EventsFieldNumber, SizeOf(change, response.PrevKv));
            writer.WriteNumber(Api.Event.TypeFieldNumber, (long)change.Type);
            WritePair(ref writer, Api.Event.KvFieldNumber, new PairView(change.Kv));
            if (response.PrevKv && change.PrevKv is { } previous)
            {
                WritePair(ref writer, Api.Event.PrevKvFieldNumber, new PairView(previous));
            }
        }

        writer.Flush();
    }

    /// <summary>Writes a key-value pair as a field.</summary>
    public static void WritePair(ref FieldWriter writer, int field, scoped PairView pair)
    {
        WriteBeforeValue(ref writer, field, pair, pair.Value.Length);
        writer.WriteBytes(Api.KeyValue.ValueFieldNumber, pair.Value);
        writer.WriteNumber(Api.KeyValue.LeaseFieldNumber, pair.Lease);
    }

    /// <summary>Begins a key-value pair as a field. Its value and its lease must follow.</summary>
    public static void WriteBeforeValue(ref FieldWriter writer, int field, scoped PairView pair, int valueLength)
    {
        writer.BeginMessage(field, SizeOf(pair, valueLength));
        writer.WriteBytes(Api.KeyValue.KeyFieldNumber, pair.Key);
        writer.WriteNumber(Api.KeyValue.CreateRevisionFieldNumber, pair.CreateRevision);
        writer.WriteNumber(Api.KeyValue.ModRevisionFieldNumber, pair.ModRevision);
        writer.WriteNumber(Api.KeyValue.VersionFieldNumber, pair.Version);
    }

    /// <summary>The size of a key-value pair whose value has a given length.</summary>
    public static int SizeOf(in PairView pair, int valueLength) =>
        SizeOfBytes(pair.Key.Length) + SizeOfNumber(pair.CreateRevision) + SizeOfNumber(pair.ModRevision)
        + SizeOfNumber(pair.Version) + SizeOfBytes(valueLength) + SizeOfNumber(pair.Lease);

    private static void WriteHeader(ref FieldWriter writer, ResponseHeader header)
    {
        writer.BeginMessage(Api.WatchResponse.HeaderFieldNumber, SizeOf(header));
        writer.WriteNumber(ResponseHeader.ClusterIdFieldNumber, Signed(header.ClusterId));
        writer.WriteNumber(ResponseHeader.MemberIdFieldNumber, Signed(header.MemberId));
        writer.WriteNumber(ResponseHeader.RevisionFieldNumber, header.Revision);
        writer.WriteNumber(ResponseHeader.RaftTermFieldNumber, Signed(header.RaftTerm));
        writer.WriteNumber(ResponseHeader.EpochFieldNumber, header.Epoch);
    }

    private static int SizeOf(ResponseHeader header) =>
        SizeOfNumber(Signed(header.ClusterId)) + SizeOfNumber(Signed(header.MemberId))
        + SizeOfNumber(header.Revision) + SizeOfNumber(Signed(header.RaftTerm)) + SizeOfNumber(header.Epoch);

    private static int SizeOf(Core.Event change, bool withPrevious) =>
        SizeOfNumber((long)change.Type) + SizeOfMessage(SizeOf(new PairView(change.Kv)))
        + (withPrevious && change.PrevKv is { } previous ? SizeOfMessage(SizeOf(new PairView(previous))) : 0);

    private static int SizeOf(in PairView pair) => SizeOf(pair, pair.Value.Length);

    private static long Signed(ulong number) => unchecked((long)number);
}
