using System.IO.Pipelines;
using System.Text;
using Google.Protobuf;
using Google.Protobuf.Reflection;
using Grpc.Core;
using Vigil.Api;
using Vigil.Api.Peers;
using Vigil.Replica;
using Vigil.Server.Hosting.Gateway;
using Xunit;

namespace Vigil.Tests.Impl.Server;

/// <summary>The count of a request's elements bounds the memory that the parser allocates.</summary>
public sealed class RequestElementsTests
{
    private const int Many = 2000;

    private static readonly MessageDescriptor[] Requests =
    [
        .. new[]
        {
            KV.Descriptor, Watch.Descriptor, Lease.Descriptor, Cluster.Descriptor, Maintenance.Descriptor,
            Auth.Descriptor, Api.Lock.Descriptor, Election.Descriptor, Peer.Descriptor, ProvenPeer.Descriptor,
        }.SelectMany(static service => service.Methods).Select(static method => method.InputType).Distinct(),
    ];

    /// <summary>Fails if a .proto file gets a nested message or a list that <see cref="RequestShape"/> lacks.</summary>
    [Fact]
    public void The_count_covers_the_parsed_size_of_every_field_of_every_request()
    {
        foreach (var request in Requests)
        {
            foreach (var (path, wire) in Floods(request, depth: 0))
            {
                // The second form announces more bytes than it has, which the parser notices last.
                Check(request, path, wire);
                Check(request, $"truncated {path}", wire[..^1]);
            }
        }

        static void Check(MessageDescriptor request, string path, byte[] wire)
        {
            var count = RequestElements.OfProtobuf(new(wire), RequestShape.Of(request.ClrType)).Count;
            var allocated = Math.Min(Parse(request, wire), Parse(request, wire));

            // Growing lists and dictionaries also allocate arrays that they don't keep.
            var bound = (count * RequestElements.ElementBytes * 5 / 4) + 16_384;
            Assert.True(allocated <= bound, $"{request.Name}.{path}: {count} elements take {allocated} bytes.");
        }

        static long Parse(MessageDescriptor request, byte[] wire)
        {
            var before = GC.GetAllocatedBytesForCurrentThread();
            _ = Record.Exception(() => request.Parser.ParseFrom(wire));
            return GC.GetAllocatedBytesForCurrentThread() - before;
        }
    }

    [Fact]
    public void Both_formats_count_the_same_elements()
    {
        var put = new RequestOp { RequestPut = new() { Key = ByteString.CopyFromUtf8("k"), Lease = 1 } };
        var txn = new TxnRequest { Failure = { new RequestOp { RequestTxn = new() { Success = { put, put, put } } } } };

        var binary = RequestElements.OfProtobuf(new(txn.ToByteArray()), RequestShape.Of(typeof(TxnRequest)));
        var json = JsonRequests.Count(new(Encoding.UTF8.GetBytes(txn.ToString())));

        // JSON also counts its two arrays.
        Assert.Equal((14, 3), (binary.Count, binary.LongestTxnList));
        Assert.Equal((16, 3), (json.Count, json.LongestTxnList));
    }

    [Fact]
    public async Task A_JSON_stream_rejects_a_long_list_before_it_ends()
    {
        var body = new Pipe();
        var text = $$"""{"create_request":{"filters":[{{string.Concat(Enumerable.Repeat("0,", Many))}}""";
        await body.Writer.WriteAsync(Encoding.UTF8.GetBytes(text));

        var next = new JsonRequests(body.Reader, WatchRequest.Descriptor, 1 << 20).NextAsync(isAlone: false, default);

        await ServedMember.AssertFailsAsync(
            StatusCode.InvalidArgument,
            "vigil: the request has too many fields and list items: it has 2002, and the limit is 256; split the"
            + " request",
            next);
    }

    /// <summary>Encodes each way to repeat a small element within a message, at every level.</summary>
    private static IEnumerable<(string Path, byte[] Wire)> Floods(MessageDescriptor kind, int depth)
    {
        yield return ("unknown", [.. Enumerable.Range(100, Many).SelectMany(static number => Field(number, []))]);
        foreach (var field in kind.Fields.InFieldNumberOrder())
        {
            var isMessage = field.FieldType == FieldType.Message;
            if (field.IsRepeated)
            {
                yield return (field.Name, field.FieldType is FieldType.Message or FieldType.String or FieldType.Bytes
                    ? [.. Enumerable.Repeat(Field(field.FieldNumber, []), Many).SelectMany(static item => item)]
                    : Field(field.FieldNumber, new byte[10 * Many]));
            }

            foreach (var (path, wire) in isMessage && depth < 4 ? Floods(field.MessageType, depth + 1) : [])
            {
                yield return ($"{field.Name}.{path}", Field(field.FieldNumber, wire));
            }
        }
    }

    private static byte[] Field(int number, byte[] content)
    {
        var wire = new byte[CodedOutputStream.ComputeTagSize(number)
            + CodedOutputStream.ComputeLengthSize(content.Length) + content.Length];
        using var output = new CodedOutputStream(wire);
        output.WriteTag(number, WireFormat.WireType.LengthDelimited);
        output.WriteBytes(ByteString.CopyFrom(content));
        return wire;
    }
}
