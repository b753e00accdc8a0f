using System.Buffers;
using System.IO.Pipelines;
using System.Text;
using Grpc.Core;
using Vigil.Api;
using Vigil.Server.Hosting.Gateway;
using Xunit;

namespace Vigil.Tests.Impl.Server;

/// <summary>Requests to the JSON gateway that are malformed, hostile, or arrive in pieces.</summary>
public sealed class JsonRequestsTests
{
    private const int MaxBytes = 4 << 20;

    /// <summary>A recursive parser would overflow the stack and end the process.</summary>
    [Theory]
    [InlineData("[")]
    [InlineData("{\"a\":")]
    [InlineData("[{\"key\":")]
    public async Task Excessively_nested_JSON_is_refused(string each)
    {
        var text = string.Concat(Enumerable.Repeat(each, 500_000));
        var pipe = Pipe(MemoryPool<byte>.Shared);
        await pipe.Writer.WriteAsync(Encoding.UTF8.GetBytes(text));
        await pipe.Writer.CompleteAsync();
        var refusal = await Assert.ThrowsAsync<RpcException>(() => Read(pipe).NextAsync(isAlone: true, default));
        Assert.Equal(StatusCode.InvalidArgument, refusal.StatusCode);
        Assert.Contains("depth of 64 has been exceeded", refusal.Status.Detail, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(JsonRequests.MaxDepth - 1, true)]
    [InlineData(JsonRequests.MaxDepth, false)]
    public async Task Unknown_fields_have_the_same_depth_limit(int depth, bool isTaken)
    {
        var pipe = Pipe(MemoryPool<byte>.Shared);
        var value = new string('[', depth) + new string(']', depth);
        await pipe.Writer.WriteAsync(Encoding.UTF8.GetBytes($"{{\"other\":{value}}}"));
        await pipe.Writer.CompleteAsync();
        var reading = Read(pipe).NextAsync(isAlone: true, default);
        Assert.Equal(isTaken, await Record.ExceptionAsync(() => reading) is null);
    }

    /// <summary>As in etcd since 3.6; earlier versions only accept padded Base64 of the usual alphabet.</summary>
    [Theory]
    [InlineData("\"/+8=\"", true)]
    [InlineData("\"/+8\"", true)]
    [InlineData("\"_-8=\"", true)]
    [InlineData("\"_-8\"", true)]
    [InlineData("\"_-8==\"", false)]
    [InlineData("\"_\"", false)]
    [InlineData("\"_-8!\"", false)]
    [InlineData("8", false)]
    public async Task Bytes_are_Base64_of_either_alphabet_with_or_without_padding(string value, bool isTaken)
    {
        if (isTaken)
        {
            Assert.Equal(new byte[] { 255, 239 }, (await ReadAsync($$"""{"key":{{value}}}""")).Key.ToByteArray());
            return;
        }

        var refusal = await Assert.ThrowsAsync<RpcException>(() => ReadAsync($$"""{"key":{{value}}}"""));
        Assert.Equal($"proto: invalid value for bytes field key: {value}", refusal.Status.Detail);
    }

    [Theory]
    [InlineData("12", 12L)]
    [InlineData("\"12\"", 12L)]
    [InlineData("12.0", 12L)]
    [InlineData("\"1.2e1\"", 12L)]
    [InlineData("9223372036854775807", long.MaxValue)]
    [InlineData("9223372036854775808", null)]
    [InlineData("1.5", null)]
    [InlineData("true", null)]
    [InlineData("\"x\"", null)]
    public async Task Whole_numbers_may_be_in_quotes_or_have_an_exponent(string value, long? number)
    {
        var reading = ReadAsync($$"""{"limit":{{value}}}""");
        if (number is null)
        {
            var refusal = await Assert.ThrowsAsync<RpcException>(() => reading);
            Assert.Equal($"proto: invalid value for int64 field limit: {value}", refusal.Status.Detail);
            return;
        }

        Assert.Equal(number, (await reading).Limit);
    }

    [Fact]
    public async Task Only_the_begin_of_a_long_invalid_value_is_repeated()
    {
        var text = $$"""{"limit":"{{new string('[', 1_000_000)}}"}""";
        var refusal = await Assert.ThrowsAsync<RpcException>(() => ReadAsync(text));
        Assert.InRange(refusal.Status.Detail.Length, 100, 200);
    }

    [Fact]
    public async Task The_text_after_a_wrong_literal_is_not_repeated()
    {
        var refusal = await Assert.ThrowsAsync<RpcException>(() => ReadAsync($"[no{new string('x', 100_000)}]"));
        Assert.Equal(StatusCode.InvalidArgument, refusal.StatusCode);
        Assert.InRange(refusal.Status.Detail.Length, 20, 500);
    }

    /// <summary>The stream stays open, and nothing else arrives that would wake the reader.</summary>
    [Fact]
    public async Task Messages_that_arrive_together_are_all_read_immediately()
    {
        var pipe = Pipe(MemoryPool<byte>.Shared);
        var requests = Read(pipe);
        await pipe.Writer.WriteAsync("{\"key\":\"YQ==\"} {\"key\":\"Yg==\"}\n{\"key\":\"Yw==\"}\n"u8.ToArray());
        foreach (var key in new[] { "a", "b", "c" })
        {
            var next = requests.NextAsync(isAlone: false, default);
            Assert.True(next.IsCompleted, $"{key} has come and is not read.");
            Assert.Equal(key, ((RangeRequest?)await next)?.Key.ToStringUtf8());
        }

        Assert.False(requests.NextAsync(isAlone: false, default).IsCompleted);
    }

    /// <summary>
    /// A megabyte in small pieces: a parser that started over with each would read every block hundreds of times.
    /// </summary>
    [Fact]
    public async Task A_message_that_arrives_in_pieces_is_parsed_in_linear_time()
    {
        using var blocks = new CountingPool();
        var pipe = Pipe(blocks);
        var key = new byte[768 * 1024];
        var text = Encoding.UTF8.GetBytes(
            $"{{\"range_end\":\"\\u0041AAA\",\"key\":\"{Convert.ToBase64String(key)}\"}}");
        var next = Read(pipe).NextAsync(isAlone: false, default);
        foreach (var piece in text.Chunk(CountingPool.BlockBytes))
        {
            Assert.False(next.IsCompleted);
            await pipe.Writer.WriteAsync(piece);
        }

        Assert.True(next.IsCompleted, "All has come, and it is not read.");
        Assert.Equal(key.Length, ((RangeRequest?)await next)?.Key.Length);
        Assert.InRange(blocks.Looks, blocks.Count, 30 * blocks.Count);
    }

    /// <summary>The client is answered although it leaves the stream open.</summary>
    [Fact]
    public async Task Malformed_JSON_is_refused_before_the_message_ends()
    {
        var pipe = Pipe(MemoryPool<byte>.Shared);
        var next = Read(pipe).NextAsync(isAlone: false, default);
        await pipe.Writer.WriteAsync("{\"key\""u8.ToArray());
        Assert.False(next.IsCompleted);
        await pipe.Writer.WriteAsync(" x"u8.ToArray());
        var refusal = await Assert.ThrowsAsync<RpcException>(() => next);
        Assert.Equal(StatusCode.InvalidArgument, refusal.StatusCode);
        Assert.StartsWith("'x' is invalid after a property name", refusal.Status.Detail, StringComparison.Ordinal);
    }

    private static async Task<RangeRequest> ReadAsync(string text)
    {
        var pipe = Pipe(MemoryPool<byte>.Shared);
        await pipe.Writer.WriteAsync(Encoding.UTF8.GetBytes(text));
        await pipe.Writer.CompleteAsync();
        return Assert.IsType<RangeRequest>(await Read(pipe).NextAsync(isAlone: true, default));
    }

    private static JsonRequests Read(Pipe pipe) => new(pipe.Reader, RangeRequest.Descriptor, MaxBytes);

    /// <summary>What is written is read within the call that writes it.</summary>
    private static Pipe Pipe(MemoryPool<byte> pool) => new(new PipeOptions(
        pool, PipeScheduler.Inline, PipeScheduler.Inline, pauseWriterThreshold: 0, useSynchronizationContext: false));

    /// <summary>Counts how often its blocks are accessed.</summary>
    private sealed class CountingPool : MemoryPool<byte>
    {
        public const int BlockBytes = 4096;

        /// <summary>The number of blocks that were rented.</summary>
        public int Count { get; private set; }

        public int Looks { get; private set; }

        public override int MaxBufferSize => BlockBytes;

        public override IMemoryOwner<byte> Rent(int minBufferSize = -1)
        {
            Count++;
            return new Block(this);
        }

        protected override void Dispose(bool disposing)
        {
        }

        private sealed class Block(CountingPool pool) : MemoryManager<byte>
        {
            private readonly byte[] _bytes = new byte[BlockBytes];

            public override Span<byte> GetSpan()
            {
                pool.Looks++;
                return _bytes;
            }

            public override MemoryHandle Pin(int elementIndex = 0) => throw new NotSupportedException();

            public override void Unpin()
            {
            }

            protected override void Dispose(bool disposing)
            {
            }
        }
    }
}
