using Google.Protobuf;
using Grpc.Core;
using Microsoft.AspNetCore.Http.Features;
using Vigil.Api;
using Vigil.Seams;
using Vigil.Server.Hosting.Transport;
using Xunit;
using Call = Grpc.Core.AsyncDuplexStreamingCall<Vigil.Api.WatchRequest, Vigil.Api.WatchResponse>;

namespace Vigil.Tests.Sim.Contracts;

/// <summary>What services may assume of <see cref="ICallTransport"/> and of write options.</summary>
[Trait("Category", "Slow")]
public sealed class TransportTests
{
    private static readonly WriteOptions Unflushed = new(WriteFlags.BufferHint);
    private static readonly WatchResponse Large = new() { CancelReason = new string('x', 300_000) };

    [Theory]
    [BothSides]
    public Task Unflushed_and_encoded_messages_arrive_in_order_with_a_flush_or_the_status(Side side) => RunAsync(
        side,
        static async (requests, responses, context) =>
        {
            var output = OutputOf(context);
            responses.WriteOptions = Unflushed;
            await responses.WriteAsync(new() { WatchId = 1 });
            Encode(output, new WatchResponse(Large) { WatchId = 2 });
            await responses.WriteAsync(new() { WatchId = 3 });
            await output.FlushAsync(CancellationToken.None);
            await requests.MoveNext();
            Encode(output, new() { WatchId = 4 });
            throw new RpcException(new Status(StatusCode.Aborted, "end"));
        },
        static async (call, _) =>
        {
            long[] flushed = [await ReadIdAsync(call), await ReadIdAsync(call), await ReadIdAsync(call)];
            Assert.Equal([1, 2, 3], flushed);
            await call.RequestStream.CompleteAsync();
            Assert.Equal(4, await ReadIdAsync(call));
            Assert.Equal(StatusCode.Aborted, (await ReadToEndAsync(call)).StatusCode);
        });

    [Theory]
    [BothSides]
    public Task An_unflushed_message_is_not_sent(Side side) => RunAsync(
        side,
        static async (requests, responses, context) =>
        {
            responses.WriteOptions = Unflushed;
            await responses.WriteAsync(new() { WatchId = 1 });
            await requests.MoveNext();
            TransportOf(context).Abort();
        },
        static async (call, stage) =>
        {
            // A whole call on the same connection gives the message time to arrive.
            await new KV.KVClient(stage.Client).RangeAsync(new RangeRequest());
            await call.RequestStream.CompleteAsync();
            await Assert.ThrowsAsync<RpcException>(() => ReadIdAsync(call));
        });

    [Theory]
    [BothSides]
    public Task A_stalled_call_can_be_aborted_and_then_releases_its_memory(Side side)
    {
        var (begun, released) = (new TaskCompletionSource<ICallTransport>(), new Resource());
        return RunAsync(
            side,
            async (requests, responses, context) =>
            {
                await requests.MoveNext();
                TransportOf(context).DisposeWhenSent(released);
                begun.SetResult(TransportOf(context));
                while (true)
                {
                    await responses.WriteAsync(Large);
                }
            },
            async (call, stage) =>
            {
                (begun, released) = (new TaskCompletionSource<ICallTransport>(), new Resource());
                await call.RequestStream.CompleteAsync();
                var transport = await begun.Task;
                while (transport.StalledFor < TimeSpan.FromMilliseconds(20))
                {
                    await Task.Delay(TimeSpan.FromMilliseconds(5), stage.Machine.Clock);
                }

                Assert.False(released.Task.IsCompleted);
                transport.Abort();
                await released.Task;
                var failure = await ReadToEndAsync(call);
                Assert.True(BrokenConnection.Ended(failure), $"{failure.Status}");
            });
    }

    [Theory]
    [BothSides]
    public Task A_flush_ends_with_its_token_and_its_messages_arrive_whole(Side side)
    {
        const int Count = 4;
        var ended = new TaskCompletionSource();
        return RunAsync(
            side,
            async (requests, responses, context) =>
            {
                await requests.MoveNext();
                await responses.WriteAsync(new());
                using var ending = new CancellationTokenSource();
                for (var id = 1; id <= Count; id++)
                {
                    Encode(OutputOf(context), new WatchResponse(Large) { WatchId = id });
                    var flush = OutputOf(context).FlushAsync(ending.Token);
                    ending.Cancel();
                    await flush;
                }

                ended.SetResult();
            },
            async (call, _) =>
            {
                ended = new TaskCompletionSource();
                await call.RequestStream.CompleteAsync();
                await ended.Task;
                for (var id = 0; id <= Count; id++)
                {
                    Assert.Equal(id, await ReadIdAsync(call));
                }
            });
    }

    [Theory]
    [BothSides]
    public Task A_large_request_and_a_large_response_arrive_whole(Side side) => NetworkStage.RunAsync(
        side,
        new NetworkStage.Service
        {
            OnCall = static (request, _) =>
                Task.FromResult(new RangeResponse { Kvs = { new KeyValue { Key = request.Key } } }),
        },
        static async stage =>
        {
            var key = ByteString.CopyFromUtf8(string.Concat(Enumerable.Range(0, 50_000)));
            var response = await new KV.KVClient(stage.Client).RangeAsync(new RangeRequest { Key = key });
            Assert.True(key == response.Kvs[0].Key);
        });

    /// <summary>The transport reports progress in steps, but each step makes up for the wait before it.</summary>
    [Theory]
    [BothSides]
    public Task A_client_that_reads_again_has_no_lag_left(Side side)
    {
        var begun = new TaskCompletionSource<ICallTransport>();
        return RunAsync(
            side,
            async (requests, responses, context) =>
            {
                await requests.MoveNext();
                begun.SetResult(TransportOf(context));
                while (!context.CancellationToken.IsCancellationRequested)
                {
                    Encode(OutputOf(context), Large);
                    await OutputOf(context).FlushAsync(context.CancellationToken);
                }
            },
            async (call, stage) =>
            {
                begun = new TaskCompletionSource<ICallTransport>();
                await call.RequestStream.CompleteAsync();
                var (transport, pause) = (await begun.Task, TimeSpan.FromMilliseconds(200));
                for (var round = 0; round < 2; round++)
                {
                    while (transport.StalledFor < pause)
                    {
                        await Task.Delay(pause / 10, stage.Machine.Clock);
                    }

                    while (transport.StalledFor >= pause)
                    {
                        await ReadIdAsync(call);
                    }
                }
            });
    }

    /// <summary>Only the stream's own window may fill, so that its connection still carries other calls.</summary>
    [Theory]
    [BothSides]
    public Task Requests_that_are_not_read_make_their_sender_wait(Side side)
    {
        var request = new WatchRequest { CreateRequest = new() { Key = ByteString.CopyFrom(new byte[900_000]) } };
        return RunAsync(
            side,
            static (_, _, context) => Task.Delay(Timeout.Infinite, context.CancellationToken),
            async (call, stage) =>
            {
                var write = call.RequestStream.WriteAsync(request);
                await new KV.KVClient(stage.Client).RangeAsync(new RangeRequest());
                Assert.False(write.IsCompleted);
                call.Dispose();
                await Assert.ThrowsAnyAsync<Exception>(() => write);
            });
    }

    private static Task RunAsync(Side side, NetworkStage.StreamHandler serve, Func<Call, NetworkStage, Task> test) =>
        NetworkStage.RunAsync(side, new NetworkStage.Service { OnStream = serve, HasFlowControl = true }, async stage =>
        {
            using var call = new Watch.WatchClient(stage.Client).Watch();
            await test(call, stage);
        });

    private static ICallTransport TransportOf(ServerCallContext context) =>
        context as ICallTransport ?? context.GetHttpContext().Features.GetRequiredFeature<HttpTransport>();

    private static IMessageOutput OutputOf(ServerCallContext context) =>
        Assert.IsAssignableFrom<IMessageOutput>(TransportOf(context).Output);

    private static void Encode(IMessageOutput output, WatchResponse message) =>
        message.WriteTo(output.BeginMessage(message.CalculateSize()));

    private static async Task<long> ReadIdAsync(Call call)
    {
        Assert.True(await call.ResponseStream.MoveNext());
        return call.ResponseStream.Current.WatchId;
    }

    private static Task<RpcException> ReadToEndAsync(Call call) => Assert.ThrowsAsync<RpcException>(async () =>
    {
        while (true)
        {
            await ReadIdAsync(call);
        }
    });

    private sealed class Resource : TaskCompletionSource, IDisposable
    {
        public void Dispose() => SetResult();
    }
}
