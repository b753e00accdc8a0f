using System.Buffers;
using System.Text.Json;
using Google.Protobuf;
using Grpc.Core;
using Vigil.Api;

namespace Vigil.Replica;

/// <summary>Counts the elements of a request before it is parsed, without allocating memory.</summary>
/// <remarks>
/// The count of a malformed request covers at least the part that the parser reads before it reports the error.
/// </remarks>
internal struct RequestElements
{
    /// <summary>The most memory that an element takes in a parsed request and in the store's operations.</summary>
    public const int ElementBytes = 256;

    /// <summary>The nesting at which the parser of Protocol Buffers rejects a message.</summary>
    private const int MaxMessageDepth = 100;

    private const int MaxVarintBytes = 10;

    /// <summary>The number of fields and list items, at all levels.</summary>
    public long Count { get; private set; }

    /// <summary>The length of the longest list of comparisons or operations.</summary>
    public long LongestTxnList { get; private set; }

    /// <summary>Counts a request in Protocol Buffers.</summary>
    public static RequestElements OfProtobuf(ReadOnlySequence<byte> request, RequestShape shape)
    {
        var elements = default(RequestElements);
        var reader = new SequenceReader<byte>(request);
        elements.AddMessage(ref reader, request.Length, shape, depth: 0);
        return elements;
    }

    /// <summary>Counts the first value of a JSON text, which may be incomplete.</summary>
    /// <param name="text">The text.</param>
    /// <param name="options">The options of the parser.</param>
    public static RequestElements OfJson(ReadOnlySequence<byte> text, JsonReaderOptions options)
    {
        var elements = default(RequestElements);
        var reader = new Utf8JsonReader(text, isFinalBlock: false, new JsonReaderState(options));
        try
        {
            _ = reader.Read() && elements.TryAddContent(ref reader, isTxnList: false);
        }
        catch (JsonException)
        {
            // The parser fails at the same place, and describes the error.
        }

        return elements;
    }

    /// <summary>Rejects a request with too many elements.</summary>
    /// <param name="maxElements">The limit on all elements.</param>
    /// <param name="maxTxnOps">The limit on a list of a transaction.</param>
    /// <exception cref="RpcException">A limit is exceeded.</exception>
    public readonly void Admit(long maxElements, int maxTxnOps = int.MaxValue)
    {
        if (LongestTxnList > maxTxnOps)
        {
            throw EtcdErrors.TooManyOps.ToException();
        }

        if (Count > maxElements)
        {
            throw new RpcException(new Status(
                StatusCode.InvalidArgument,
                $"vigil: the request has too many fields and list items: it has {Count}, and the limit is"
                + $" {maxElements}; split the request"));
        }
    }

    /// <summary>Reads a varint as the parser does: the bits above the lowest 32 are dropped.</summary>
    private static bool TryReadVarint(ref SequenceReader<byte> reader, long end, out uint value)
    {
        value = 0;
        for (var i = 0; i < MaxVarintBytes && reader.Consumed < end && reader.TryRead(out var next); i++)
        {
            value |= i < 5 ? (next & 0x7Fu) << (7 * i) : 0;
            if (next < 0x80)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Counts the fields up to an offset. The fields of a group count like those of its message.</summary>
    private void AddMessage(ref SequenceReader<byte> reader, long end, RequestShape shape, int depth)
    {
        Span<long> lists = stackalloc long[4];
        while (depth <= MaxMessageDepth && TryReadVarint(ref reader, end, out var tag))
        {
            Count++;
            var (field, type) = (WireFormat.GetTagFieldNumber(tag), WireFormat.GetTagWireType(tag));
            var number = 0u;
            if (type is WireFormat.WireType.Varint or WireFormat.WireType.LengthDelimited
                && !TryReadVarint(ref reader, end, out number))
            {
                return;
            }

            var fieldEnd = Math.Min(end, reader.Consumed + type switch
            {
                WireFormat.WireType.LengthDelimited => number,
                WireFormat.WireType.Fixed64 => sizeof(long),
                WireFormat.WireType.Fixed32 => sizeof(int),
                _ => 0u,
            });
            if (type == WireFormat.WireType.LengthDelimited && shape.PartAt(field) is { } part)
            {
                LongestTxnList = Math.Max(LongestTxnList, shape.IsTxn ? ++lists[field] : 0);
                AddPart(ref reader, fieldEnd, part, depth + 1);
            }

            reader.Advance(fieldEnd - reader.Consumed);
        }
    }

    private void AddPart(ref SequenceReader<byte> reader, long end, RequestShape part, int depth)
    {
        if (part != RequestShape.Numbers)
        {
            AddMessage(ref reader, end, part, depth);
            return;
        }

        while (TryReadVarint(ref reader, end, out _))
        {
            Count++;
        }
    }

    /// <summary>Counts the content of the value at which the reader is. Returns false if the text ends.</summary>
    private bool TryAddContent(ref Utf8JsonReader reader, bool isTxnList)
    {
        if (reader.TokenType is not (JsonTokenType.StartObject or JsonTokenType.StartArray))
        {
            return true;
        }

        var (items, isNextTxnList) = (0L, false);
        while (reader.Read())
        {
            switch (reader.TokenType)
            {
                case JsonTokenType.EndObject or JsonTokenType.EndArray:
                    return true;
                case JsonTokenType.PropertyName:
                    isNextTxnList = !reader.ValueIsEscaped && (reader.ValueTextEquals("compare"u8)
                        || reader.ValueTextEquals("success"u8) || reader.ValueTextEquals("failure"u8));
                    continue;
            }

            Count++;
            LongestTxnList = Math.Max(LongestTxnList, isTxnList ? ++items : 0);
            if (!TryAddContent(ref reader, isNextTxnList && reader.TokenType == JsonTokenType.StartArray))
            {
                return false;
            }
        }

        return false;
    }
}
