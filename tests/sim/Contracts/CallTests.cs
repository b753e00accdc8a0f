using Google.Protobuf;
using Grpc.Core;
using Vigil.Api;
using Xunit;
using static Vigil.Tests.Sim.Contracts.NetworkTests;
using Call = Grpc.Core.AsyncDuplexStreamingCall<Vigil.Api.WatchRequest, Vigil.Api.WatchResponse>;

namespace Vigil.Tests.Sim.Contracts;

/// <summary>What grpc-dotnet does with cancellations, statuses, deadlines, metadata and large messages.</summary>
[Trait("Category", "Slow")]
public sealed class CallTests
{
    private const int DefaultLimit = 4 << 20;
    private const string Canceled = "RpcException Cancelled Call canceled by the client.";
    private const string TooLarge =
        "RpcException ResourceExhausted Received message exceeds the maximum configured message size.";

    private static readonly WatchRequest Request = new() { ProgressRequest = new WatchProgressRequest() };
    private static readonly Status Missing = new(StatusCode.NotFound, "missing");

    [Theory]
    [BothSides]
    public Task Canceling_a_read_ends_the_call(Side side) => WithOpenStreamAsync(side, static async call =>
    {
        using var cancel = new CancellationTokenSource();
        var read = call.ResponseStream.MoveNext(cancel.Token);
        cancel.Cancel();
        Assert.Equal(Canceled, await OutcomeAsync(() => read));
        await RequireCanceledAsync(call);
    });

    [Theory]
    [BothSides]
    public Task A_read_with_a_canceled_token_ends_the_call(Side side) => WithOpenStreamAsync(side, static async call =>
    {
        Assert.Equal(Canceled, await OutcomeAsync(() => call.ResponseStream.MoveNext(new(canceled: true))));
        await RequireCanceledAsync(call);
    });

    [Theory]
    [BothSides]
    public Task A_write_with_a_canceled_token_ends_the_call(Side side) => WithOpenStreamAsync(side, static async call =>
    {
        Assert.Equal(Canceled, await OutcomeAsync(() => call.RequestStream.WriteAsync(Request, new(canceled: true))));
        await RequireCanceledAsync(call);
    });

    [Theory]
    [BothSides]
    public Task A_disposed_call_allows_no_read_or_write(Side side) => WithOpenStreamAsync(side, static async call =>
    {
        call.Dispose();
        Assert.Equal("ObjectDisposedException", await OutcomeAsync(() => ReadAsync(call)));
        Assert.Equal("ObjectDisposedException", await OutcomeAsync(() => call.RequestStream.WriteAsync(Request)));
        Assert.Equal("ObjectDisposedException", await OutcomeAsync(call.RequestStream.CompleteAsync));
    });

    [Theory]
    [BothSides]
    public Task An_open_call_rejects_misuse(Side side) => WithOpenStreamAsync(side, static async call =>
    {
        Assert.Throws<InvalidOperationException>(() => call.GetStatus());
        Assert.Throws<InvalidOperationException>(() => call.GetTrailers());
        var pending = ReadAsync(call);
        Assert.Equal("InvalidOperationException", await OutcomeAsync(() => ReadAsync(call)));
        await call.RequestStream.CompleteAsync();
        Assert.Equal("InvalidOperationException", await OutcomeAsync(() => call.RequestStream.WriteAsync(Request)));
        call.Dispose();
        Assert.Equal("RpcException Cancelled gRPC call disposed.", await OutcomeAsync(() => pending));
    });

    [Theory]
    [BothSides]
    public Task Canceling_a_call_drops_its_unread_responses(Side side) => NetworkStage.RunAsync(
        side,
        new NetworkStage.Service { OnStream = RespondAndWaitAsync },
        static async stage =>
        {
            using var cancel = new CancellationTokenSource();
            using var call = new Watch.WatchClient(stage.Client).Watch(cancellationToken: cancel.Token);
            await call.ResponseHeadersAsync;
            cancel.Cancel();
            await RequireCanceledAsync(call);
        });

    [Theory]
    [BothSides]
    public Task Each_read_after_an_error_gets_that_error(Side side) => RunStreamAsync(
        side,
        static async (_, responses, context) =>
        {
            await responses.WriteAsync(new());
            context.ResponseTrailers.Add("leader", "b");
            context.Status = Missing;
        },
        static async call =>
        {
            Assert.True(await ReadAsync(call));
            Assert.Equal("RpcException NotFound missing", await OutcomeAsync(() => ReadAsync(call)));
            Assert.Equal("RpcException NotFound missing", await OutcomeAsync(() => ReadAsync(call)));
            Assert.Equal((Missing, "b"), (call.GetStatus(), call.GetTrailers().GetValue("leader")));
        });

    [Theory]
    [BothSides]
    public async Task A_service_can_not_use_a_canceled_call(Side side)
    {
        var atServer = new TaskCompletionSource<string[]>();
        await RunStreamAsync(
            side,
            async (requests, responses, context) =>
            {
                await RespondAndWaitAsync(requests, responses, context);
                atServer.SetResult(
                [
                    await OutcomeAsync(() => requests.MoveNext(context.CancellationToken)),
                    await OutcomeAsync(() => requests.MoveNext(CancellationToken.None)),
                    await OutcomeAsync(() => responses.WriteAsync(new())),
                ]);
            },
            async call =>
            {
                atServer = new();
                await call.RequestStream.WriteAsync(Request);
                await ReadAsync(call);
                call.Dispose();
                Assert.Equal(
                    ["OperationCanceledException", "InvalidOperationException", "InvalidOperationException"],
                    await atServer.Task);
            });
    }

    [Theory]
    [BothSides]
    public Task A_service_can_read_again_after_a_canceled_read(Side side) => RunStreamAsync(
        side,
        static async (requests, responses, _) =>
        {
            using var cancel = new CancellationTokenSource();
            var read = requests.MoveNext(cancel.Token);
            cancel.Cancel();
            await responses.WriteAsync(new() { CancelReason = await OutcomeAsync(() => read) });
            await responses.WriteAsync(new() { Created = await requests.MoveNext() });
        },
        static async call =>
        {
            await ReadAsync(call);
            Assert.Equal("OperationCanceledException", call.ResponseStream.Current.CancelReason);
            await call.RequestStream.WriteAsync(Request);
            Assert.True(await ReadAsync(call) && call.ResponseStream.Current.Created);
        });

    [Theory]
    [BothSides]
    public Task A_write_of_a_service_with_a_canceled_token_resets_the_call(Side side) => RunStreamAsync(
        side,
        static (_, responses, _) => OutcomeAsync(() => responses.WriteAsync(new(), new(canceled: true))),
        static async call => Assert.StartsWith(
            "RpcException Cancelled", await OutcomeAsync(() => ReadAsync(call)), StringComparison.Ordinal));

    [Theory]
    [BothSides]
    public Task The_status_of_the_context_replaces_the_response(Side side) =>
        RequireOutcomeAsync(side, "RpcException NotFound missing", static context =>
        {
            context.Status = Missing;
            return new();
        });

    [Theory]
    [BothSides]
    public Task A_null_response_cancels_the_call(Side side) =>
        RequireOutcomeAsync(side, "RpcException Cancelled No message returned from method.", static _ => null!);

    [Theory]
    [BothSides]
    public Task A_cancellation_inside_a_service_is_Unknown(Side side) => RequireOutcomeAsync(
        side,
        "RpcException Unknown Exception was thrown by handler.",
        static _ => throw new OperationCanceledException());

    [Theory]
    [BothSides]
    public Task Metadata_arrives_in_both_directions(Side side) => NetworkStage.RunAsync(
        side,
        new NetworkStage.Service
        {
            OnCall = static async (_, context) =>
            {
                await context.WriteResponseHeadersAsync([new("echo", context.RequestHeaders.GetValue("who")!)]);
                context.ResponseTrailers.Add("again", await OutcomeAsync(() => context.WriteResponseHeadersAsync([])));
                throw new RpcException(Missing, [new("leader-bin", [0, 255])]);
            },
        },
        static async stage =>
        {
            using var call = new KV.KVClient(stage.Client).RangeAsync(new(), [new("who", "me")]);
            Assert.Equal("me", (await call.ResponseHeadersAsync).GetValue("echo"));
            var trailers = (await Assert.ThrowsAsync<RpcException>(() => call.ResponseAsync)).Trailers;
            Assert.Equal("InvalidOperationException", trailers.GetValue("again"));
            Assert.Equal([0, 255], trailers.GetValueBytes("leader-bin"));
        });

    [Theory]
    [BothSides]
    public Task The_headers_of_a_canceled_call_fail(Side side) => RunStreamAsync(
        side,
        static (_, _, context) => UntilCanceledAsync(context.CancellationToken),
        static async call =>
        {
            var headers = call.ResponseHeadersAsync;
            call.Dispose();
            Assert.Equal(StatusCode.Cancelled, (await Assert.ThrowsAsync<RpcException>(() => headers)).StatusCode);
        });

    [Theory]
    [BothSides]
    public Task A_service_sees_the_deadline(Side side) => NetworkStage.RunAsync(
        side,
        new NetworkStage.Service
        {
            OnCall = static (_, context) => Task.FromResult(new RangeResponse { Count = context.Deadline.Ticks }),
        },
        static async stage =>
        {
            var (client, minute) = (new KV.KVClient(stage.Client), TimeSpan.TicksPerMinute);
            var deadline = stage.Machine.Clock.GetUtcNow().UtcDateTime.AddHours(1);
            var seen = (await client.RangeAsync(new(), deadline: deadline)).Count;
            Assert.InRange(seen, deadline.Ticks - minute, deadline.Ticks + minute);
            Assert.Equal(DateTime.MaxValue.Ticks, (await client.RangeAsync(new())).Count);

            var late = client.RangeAsync(new(), deadline: deadline.AddHours(-2));
            await Assert.ThrowsAsync<RpcException>(() => late.ResponseAsync);
            Assert.Equal(StatusCode.DeadlineExceeded, late.GetStatus().StatusCode);
        });

    [Theory]
    [BothSides]
    public Task Each_end_accepts_messages_up_to_4_MiB(Side side) => NetworkStage.RunAsync(
        side,
        new NetworkStage.Service
        {
            LimitsResponses = true,
            OnCall = static (request, _) => Task.FromResult(
                new RangeResponse { Kvs = { new KeyValue { Value = Zeros((int)request.Limit) } } }),
            OnStream = static async (requests, responses, _) =>
            {
                await requests.MoveNext();
                await responses.WriteAsync(new() { CancelReason = new string('x', DefaultLimit) });
            },
        },
        static async stage =>
        {
            // The fields around the bytes take 5 bytes in the request, and 10 in the response.
            Assert.Equal("OK", await RangeAsync(new() { Key = Zeros(DefaultLimit - 5) }));
            Assert.Equal(TooLarge, await RangeAsync(new() { Key = Zeros(DefaultLimit - 4) }));
            Assert.Equal("OK", await RangeAsync(new() { Limit = DefaultLimit - 10 }));
            Assert.Equal(TooLarge, await RangeAsync(new() { Limit = DefaultLimit - 9 }));

            using var call = new Watch.WatchClient(stage.Client).Watch();
            await call.RequestStream.WriteAsync(Request);
            Assert.Equal(TooLarge, await OutcomeAsync(() => ReadAsync(call)));

            Task<string> RangeAsync(RangeRequest request) =>
                OutcomeAsync(() => new KV.KVClient(stage.Client).RangeAsync(request).ResponseAsync);
        });

    private static ByteString Zeros(int count) => UnsafeByteOperations.UnsafeWrap(new byte[count]);

    private static Task<bool> ReadAsync(Call call) => call.ResponseStream.MoveNext(CancellationToken.None);

    private static async Task RequireCanceledAsync(Call call)
    {
        Assert.Equal(Canceled, await OutcomeAsync(() => ReadAsync(call)));
        Assert.Equal(Canceled, await OutcomeAsync(() => call.RequestStream.WriteAsync(Request)));
        Assert.Equal(StatusCode.Cancelled, call.GetStatus().StatusCode);
    }

    private static Task RequireOutcomeAsync(Side side, string outcome, Func<ServerCallContext, RangeResponse> serve) =>
        NetworkStage.RunAsync(
            side,
            new NetworkStage.Service { OnCall = (_, context) => Task.FromResult(serve(context)) },
            async stage => Assert.Equal(
                outcome, await OutcomeAsync(() => new KV.KVClient(stage.Client).RangeAsync(new()).ResponseAsync)));

    private static async Task RespondAndWaitAsync(
        IAsyncStreamReader<WatchRequest> requests, IServerStreamWriter<WatchResponse> output, ServerCallContext context)
    {
        await output.WriteAsync(new());
        await UntilCanceledAsync(context.CancellationToken);
    }

    /// <summary>Runs a test on a stream that has had one response, and then stays silent.</summary>
    private static Task WithOpenStreamAsync(Side side, Func<Call, Task> test) =>
        RunStreamAsync(side, RespondAndWaitAsync, async call =>
        {
            Assert.True(await ReadAsync(call));
            await test(call);
        });

    private static Task RunStreamAsync(Side side, NetworkStage.StreamHandler serve, Func<Call, Task> test) =>
        NetworkStage.RunAsync(side, new NetworkStage.Service { OnStream = serve }, async stage =>
        {
            using var call = new Watch.WatchClient(stage.Client).Watch();
            await test(call);
        });
}
