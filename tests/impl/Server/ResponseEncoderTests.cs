using System.Buffers;
using Google.Protobuf;
using Vigil.Core;
using Vigil.Replica;
using Vigil.Server.Mapping;
using Xunit;

namespace Vigil.Tests.Impl.Server;

/// <summary>The encoder without message objects writes the same bytes as the generated code.</summary>
public sealed class ResponseEncoderTests
{
    private static readonly int[] Lengths = [0, 1, 127, 128, 16_384, BlockPool.BlockBytes - 20, 200_000];

    public static TheoryData<long> Numbers => [0, 1, 127, 128, 1L << 35, long.MaxValue, -1, long.MinValue];

    [Theory]
    [MemberData(nameof(Numbers))]
    public void Events_are_encoded_like_messages(long number)
    {
        var pairs = Lengths.Select(length => new KeyValue("key", new string('v', length), number, 5, number, number));
        Event[] events = [.. pairs.Select(static (kv, place) => new Event(kv, place % 2 == 0 ? kv : null, sub: 0))];
        var id = unchecked((ulong)number);
        var header = new Api.ResponseHeader { ClusterId = id, MemberId = ~id, Revision = number, RaftTerm = id };
        var response = new WatchResponse(WatchResponseKind.Events, number, number)
        {
            Events = events,
            Watch = new WatchOptions { Range = KeyRange.All, PrevKv = true },
        };
        var expected = new Api.WatchResponse { Header = header, WatchId = number };
        expected.Events.Add(events.Select(static change => new Api.Event
        {
            Type = (Api.Event.Types.EventType)change.Type,
            Kv = change.Kv.ToWire(),
            PrevKv = change.PrevKv?.ToWire(),
        }));

        var (blocks, actual) = (new BlockBuffer(new BlockPool(maxBytes: 0)), new ArrayBufferWriter<byte>());
        ResponseEncoder.Write(blocks, response, header);
        blocks.MoveTo(actual);

        Assert.Equal(expected.ToByteArray(), actual.WrittenSpan);
        Assert.Equal(actual.WrittenCount, ResponseEncoder.SizeOf(response, header));
    }
}
