using System.Buffers;
using Google.Protobuf;
using Vigil.Core;
using Vigil.Replica;
using Vigil.Seams;
using Vigil.Server.Hosting.Gateway;
using Vigil.Server.Mapping;
using Xunit;

namespace Vigil.Tests.Impl.Server;

/// <summary>Pinned pairs are encoded in small steps, to the same bytes as message objects.</summary>
public sealed class PacedEncodingTests
{
    private const int PieceBytes = 100;
    private const int MaxStepBytes = 4 * PieceBytes;

    private static readonly int[] Lengths = [0, 1, PieceBytes, PieceBytes + 1, 127, 128, 3 * PieceBytes, 20_000];

    private static readonly RangeOp All = new(KeyRange.Prefix("k"));

    private static readonly Dictionary<string, Op[]> Requests = new()
    {
        ["range"] = [All],
        ["keys"] = [All with { KeysOnly = true }],
        ["limited"] = [All with { Limit = 3, SortTarget = SortTarget.Value, SortOrder = SortOrder.Descend }],
        ["single"] = [new RangeOp(KeyRange.Exact("k7"))],
        ["delete"] = [new DeleteRangeOp(All.Range) { PrevKv = true }],
        ["nested"] = [new PutOp("other", "v"), new TxnOp([], [All, new TxnOp([], [], []), All], []), All],
    };

    public static TheoryData<string> Names => [.. Requests.Keys];

    [Theory]
    [MemberData(nameof(Names))]
    public void Protocol_buffers_match_the_generated_code(string name)
    {
        var (expected, pinned) = (Execute(name, memory: null), Execute(name, new PinningMemory()));

        var actual = RunSteps(output => PacedEncoder.Write(output, pinned));

        Assert.Equal(expected.ToByteArray(), actual);
        Assert.Equal(actual.Length, PacedEncoder.SizeOf(pinned));
        Assert.True(pinned.CalculateSize() < actual.Length);
    }

    [Theory]
    [MemberData(nameof(Names))]
    public void Json_matches_the_text_of_message_objects(string name)
    {
        var (expected, pinned) = (Execute(name, memory: null), Execute(name, new PinningMemory()));

        var actual = RunSteps(output => JsonFormat.WriteInSteps(output, pinned, isLine: false));

        Assert.Equal(JsonFormat.Build(writer => JsonFormat.Write(writer, expected)).ToArray(), actual);
    }

    /// <summary>Runs a request on a new store, and then deletes and frees all values that the response has.</summary>
    private static Api.TxnResponse Execute(string name, IResponseMemory? memory)
    {
        var store = new WatchableStore(new StoreOptions { Scale = StoreScale.Small with { PieceBytes = PieceBytes } });
        store.GrantLease(id: -5, seconds: 60);
        foreach (var (number, length) in Lengths.Index())
        {
            byte[] value = [.. Enumerable.Range(number, length).Select(static place => (byte)(place % 251))];
            store.Put(new PutOp($"k{number}", value) { Lease = number % 2 == 0 ? 0 : -5 });
        }

        var result = store.Execute(new WriteCommand(new TxnOp([], Requests[name], []))).Read(memory).As<TxnResult>();
        store.DeleteRange(new DeleteRangeOp(KeyRange.All));
        store.Compact(store.Put(new PutOp("last", "")).Value.Revision);
        while (store.Scrub(int.MaxValue / 2))
        {
            // Free all compacted versions.
        }

        return result.Value.ToWire(new Api.ResponseHeader { Revision = result.Value.Revision });
    }

    private static byte[] RunSteps(Func<IBufferWriter<byte>, IEnumerable<WriteStep>> encode)
    {
        var (output, before) = (new ArrayBufferWriter<byte>(), 0);
        foreach (var _ in encode(output))
        {
            Assert.InRange(output.WrittenCount - before, 0, MaxStepBytes);
            before = output.WrittenCount;
        }

        return output.WrittenSpan.ToArray();
    }

    private sealed class PinningMemory : IResponseMemory
    {
        public bool CanPin => true;

        public bool TryReserve(long bytes) => true;

        public bool TryPin(PinnedPairs pairs) => true;
    }
}
