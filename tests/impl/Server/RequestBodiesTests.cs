using System.IO.Pipelines;
using Grpc.Core;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.Time.Testing;
using Vigil.Replica;
using Vigil.Server.Hosting.Transport;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Impl.Server;

/// <summary>The reservations for request bodies.</summary>
public sealed class RequestBodiesTests
{
    private static readonly Marshaller<byte[]> Raw = new(static bytes => bytes, static bytes => bytes);
    private static readonly Method<byte[], byte[]> Put = new(MethodType.Unary, "etcdserverpb.KV", "Put", Raw, Raw);

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_stalled_upload_is_rejected_as_not_applied(bool isJson)
    {
        var time = new FakeTimeProvider();
        var memory = new MemoryAccount(new MemoryPlan(HeapBytes: 1 << 20), time);
        var bodies = new RequestBodies(memory, maxBytes: 1 << 20);
        var upload = new Pipe();
        var http = new DefaultHttpContext { Request = { ContentLength = 1 << 16 } };
        http.Features.Set<IRequestBodyPipeFeature>(new Body(upload.Reader));
        using var transport = new HttpTransport(http, memory);
        byte[] prefixOf64KiB = [0, 0, 1, 0, 0];
        await upload.Writer.WriteAsync(prefixOf64KiB);
        var stalled = isJson
            ? bodies.ReceiveJsonAsync(http, transport, Put)
            : bodies.ReceiveGrpcAsync(http, transport, Put);

        var waiting = memory.ReserveRequestAsync(1 << 16, transport: null, CancellationToken.None);

        // A single large step would look like a pause of the member.
        for (var second = 0; second <= MemoryShare.StallTime.TotalSeconds; second++)
        {
            time.Advance(TimeSpan.FromSeconds(1));
        }

        await ServedMember.AssertFailsAsync(
            StatusCode.ResourceExhausted,
            "etcdserver: too many requests",
            stalled.AsTask().WaitAsync(Hang.Timeout));
        transport.Dispose();
        Assert.NotNull(await waiting);
    }

    [Fact]
    public async Task A_stream_reserves_memory_until_its_large_message_was_served()
    {
        var memory = new MemoryAccount(new MemoryPlan(HeapBytes: 256 << 20), new FakeTimeProvider());
        var upload = new Pipe(new PipeOptions(pauseWriterThreshold: 0));
        using var transport = new HttpTransport(new DefaultHttpContext(), memory);
        using var body = new MeteredBody(upload.Reader, transport, memory, maxBytes: 1 << 20);

        Assert.Equal(0, await ReceiveAsync(1000, isComplete: false));
        Assert.Equal(0, await ReceiveAsync(10_000, isComplete: false));
        Assert.Equal(1 << 20, await ReceiveAsync(10_000, isComplete: true));
        Assert.Equal(0, await ReceiveAsync(1000, isComplete: true));

        async Task<long> ReceiveAsync(int bytes, bool isComplete)
        {
            await upload.Writer.WriteAsync(new byte[bytes]);
            var buffer = (await body.ReadAsync()).Buffer;
            body.AdvanceTo(isComplete ? buffer.End : buffer.Start, buffer.End);
            return memory.Requests.UsedBytes;
        }
    }

    private sealed record Body(PipeReader Reader) : IRequestBodyPipeFeature;
}
