using Google.Protobuf;
using Grpc.Core;
using Vigil.Api;
using Xunit;

namespace Vigil.Tests.Sim.Contracts;

/// <summary>What clients and services may assume of gRPC: how calls end, and how they fail at each end.</summary>
[Trait("Category", "Slow")]
public sealed class NetworkTests
{
    private static readonly WatchRequest Request = new() { ProgressRequest = new WatchProgressRequest() };

    [Theory]
    [BothSides]
    public Task A_refusal_arrives_with_its_code_and_text(Side side) => NetworkStage.RunAsync(
        side,
        new NetworkStage.Service
        {
            OnCall = static (_, _) => throw new RpcException(new Status(StatusCode.OutOfRange, "compacted")),
        },
        static async stage => Assert.Equal(
            "RpcException OutOfRange compacted", await OutcomeAsync(() => CallAsync(stage.Client))));

    [Theory]
    [BothSides]
    public Task An_exception_in_a_handler_is_Unknown_without_its_text(Side side) => NetworkStage.RunAsync(
        side,
        new NetworkStage.Service { OnCall = static (_, _) => throw new FormatException("secret") },
        static async stage => Assert.Equal(
            "RpcException Unknown Exception was thrown by handler.",
            await OutcomeAsync(() => CallAsync(stage.Client))));

    [Theory]
    [BothSides]
    public Task A_method_without_a_handler_is_Unimplemented(Side side) => NetworkStage.RunAsync(
        side,
        new NetworkStage.Service(),
        static async stage =>
        {
            var known = () => new KV.KVClient(stage.Client).PutAsync(new PutRequest()).ResponseAsync;
            Assert.StartsWith("RpcException Unimplemented", await OutcomeAsync(known), StringComparison.Ordinal);
            var unknown = () =>
                new Lease.LeaseClient(stage.Client).LeaseGrantAsync(new LeaseGrantRequest()).ResponseAsync;
            Assert.StartsWith("RpcException Unimplemented", await OutcomeAsync(unknown), StringComparison.Ordinal);
        });

    [Theory]
    [BothSides]
    public async Task A_canceled_call_ends_at_both_ends(Side side)
    {
        TaskCompletionSource begun = new(), left = new();
        await NetworkStage.RunAsync(
            side,
            new NetworkStage.Service { OnCall = (_, context) => UntilLeftAsync(context, begun, left) },
            async stage =>
            {
                (begun, left) = (new TaskCompletionSource(), new TaskCompletionSource());
                using var cancel = new CancellationTokenSource();
                var call = CallAsync(stage.Client, cancel.Token);
                await begun.Task;
                cancel.Cancel();
                Assert.Equal("RpcException Cancelled Call canceled by the client.", await OutcomeAsync(() => call));
                await left.Task;
            });
    }

    [Theory]
    [BothSides]
    public async Task A_deadline_ends_the_call_at_both_ends(Side side)
    {
        var (entered, left) = (new TaskCompletionSource(), new TaskCompletionSource());
        await NetworkStage.RunAsync(
            side,
            new NetworkStage.Service { OnCall = (_, context) => UntilLeftAsync(context, entered, left) },
            async stage =>
            {
                (entered, left) = (new TaskCompletionSource(), new TaskCompletionSource());

                // On a busy computer, the deadline can pass before the call reaches the server.
                for (var milliseconds = 200; !entered.Task.IsCompleted; milliseconds *= 2)
                {
                    var deadline = stage.Machine.Clock.GetUtcNow().UtcDateTime.AddMilliseconds(milliseconds);
                    var call = new KV.KVClient(stage.Client)
                        .RangeAsync(new RangeRequest(), deadline: deadline).ResponseAsync;
                    Assert.StartsWith(
                        "RpcException DeadlineExceeded", await OutcomeAsync(() => call), StringComparison.Ordinal);
                }

                await left.Task;
            });
    }

    [Theory]
    [BothSides]
    public Task After_a_half_close_the_rest_is_still_read(Side side) => NetworkStage.RunAsync(
        side,
        new NetworkStage.Service
        {
            OnStream = static async (requests, responses, _) =>
            {
                var read = 0;
                while (await requests.MoveNext())
                {
                    read++;
                }

                for (var i = 0; i < 3; i++)
                {
                    await responses.WriteAsync(new WatchResponse { WatchId = read });
                }
            },
        },
        static async stage =>
        {
            using var call = new Watch.WatchClient(stage.Client).Watch();
            await call.RequestStream.WriteAsync(Request);
            await call.RequestStream.WriteAsync(Request);
            await call.RequestStream.CompleteAsync();
            var read = new List<long>();
            while (await call.ResponseStream.MoveNext(CancellationToken.None))
            {
                read.Add(call.ResponseStream.Current.WatchId);
            }

            Assert.Equal([2, 2, 2], read);
            Assert.Equal(StatusCode.OK, call.GetStatus().StatusCode);
            Assert.False(await call.ResponseStream.MoveNext(CancellationToken.None));
        });

    [Theory]
    [BothSides]
    public Task A_request_is_answered_to_who_has_waited_since_before(Side side) => NetworkStage.RunAsync(
        side,
        new NetworkStage.Service
        {
            OnStream = static async (requests, responses, _) =>
            {
                while (await requests.MoveNext(CancellationToken.None))
                {
                    await responses.WriteAsync(new WatchResponse { WatchId = 7 });
                }
            },
        },
        static async stage =>
        {
            using var call = new Watch.WatchClient(stage.Client).Watch();
            for (var i = 0; i < 3; i++)
            {
                var read = call.ResponseStream.MoveNext(CancellationToken.None);
                await call.RequestStream.WriteAsync(Request);
                Assert.True(await read);
                Assert.Equal(7, call.ResponseStream.Current.WatchId);
            }
        });

    [Theory]
    [BothSides]
    public Task A_write_after_the_end_of_the_call_fails(Side side) => NetworkStage.RunAsync(
        side,
        new NetworkStage.Service(),
        static async stage =>
        {
            using var call = new Watch.WatchClient(stage.Client).Watch();
            Assert.False(await call.ResponseStream.MoveNext(CancellationToken.None));
            Assert.Equal("RpcException OK ", await OutcomeAsync(() => call.RequestStream.WriteAsync(Request)));
        });

    [Theory]
    [BothSides]
    public Task Only_the_reader_is_sure_to_get_the_status_of_a_refused_call(Side side) => NetworkStage.RunAsync(
        side,
        new NetworkStage.Service
        {
            OnStream = static (_, _, _) => throw new RpcException(new Status(StatusCode.NotFound, "refused")),
        },
        static async stage =>
        {
            using var call = new Watch.WatchClient(stage.Client).Watch();
            var outcome = "OK";
            while (outcome == "OK")
            {
                outcome = await OutcomeAsync(() => call.RequestStream.WriteAsync(Request));
            }

            Assert.Matches("^RpcException (Cancelled|NotFound)", outcome);
            Assert.Equal(
                "RpcException NotFound refused",
                await OutcomeAsync(() => call.ResponseStream.MoveNext(CancellationToken.None)));
        });

    [Theory]
    [BothSides]
    public async Task A_reset_breaks_reads_and_writes_at_both_ends(Side side)
    {
        var atServer = new TaskCompletionSource<string>();
        await NetworkStage.RunAsync(
            side,
            new NetworkStage.Service
            {
                OnStream = async (requests, responses, context) =>
                {
                    // The read waits before the client is told to reset.
                    var reading = OutcomeAsync(() => requests.MoveNext());
                    await responses.WriteAsync(new WatchResponse());
                    var read = await reading;
                    await UntilCanceledAsync(context.CancellationToken);
                    var write = await OutcomeAsync(() => responses.WriteAsync(new WatchResponse()));
                    atServer.SetResult($"read: {read}, write: {write}");
                },
            },
            async stage =>
            {
                atServer = new TaskCompletionSource<string>();
                using var call = new Watch.WatchClient(stage.Client).Watch();
                Assert.True(await call.ResponseStream.MoveNext(CancellationToken.None));
                stage.Reset();
                Assert.StartsWith(
                    "RpcException Unavailable",
                    await OutcomeAsync(() => call.ResponseStream.MoveNext(CancellationToken.None)),
                    StringComparison.Ordinal);
                Assert.StartsWith(
                    "RpcException Unavailable",
                    await OutcomeAsync(() => call.RequestStream.WriteAsync(Request)),
                    StringComparison.Ordinal);
                Assert.Equal("read: IOException, write: InvalidOperationException", await atServer.Task);
                await CallAsync(stage.Client);
            });
    }

    /// <summary>A service that is stuck in a write would never learn that its client has gone.</summary>
    [Theory]
    [BothSides]
    public async Task A_reset_ends_a_write_that_waits_for_the_client(Side side)
    {
        var atServer = new TaskCompletionSource<string>();
        await NetworkStage.RunAsync(
            side,
            new NetworkStage.Service
            {
                OnStream = async (_, responses, _) =>
                {
                    var large = new WatchResponse { CancelReason = new string('x', 100_000) };
                    var outcome = "OK";
                    while (outcome == "OK")
                    {
                        outcome = await OutcomeAsync(() => responses.WriteAsync(large));
                    }

                    atServer.SetResult(outcome);
                },
            },
            async stage =>
            {
                atServer = new TaskCompletionSource<string>();
                using var call = new Watch.WatchClient(stage.Client).Watch();
                Assert.True(await call.ResponseStream.MoveNext(CancellationToken.None));
                stage.Reset();

                // Which of them depends on whether the write had begun.
                Assert.Matches("^(OperationCanceled|InvalidOperation)Exception$", await atServer.Task);
            });
    }

    /// <summary>So a service that has something left to say does not cancel its writes.</summary>
    [Theory]
    [BothSides]
    public async Task Canceling_a_write_of_a_service_loses_the_status_of_the_call(Side side)
    {
        // No window takes all of it, so over real sockets its write waits for as long as the client does not read.
        var large = new WatchResponse { CancelReason = new string('x', 20 << 20) };
        var (read, canceled) = (new TaskCompletionSource(), new TaskCompletionSource<string>());
        await NetworkStage.RunAsync(
            side,
            new NetworkStage.Service
            {
                OnStream = async (_, responses, _) =>
                {
                    using var cancel = new CancellationTokenSource();
                    await responses.WriteAsync(new WatchResponse(), cancel.Token);
                    await read.Task;
                    var write = Task.CompletedTask;
                    while (write.IsCompletedSuccessfully)
                    {
                        write = responses.WriteAsync(large, cancel.Token);
                    }

                    cancel.Cancel();
                    canceled.SetResult(await OutcomeAsync(() => write));
                    throw new RpcException(new Status(StatusCode.Unavailable, "server stopped"));
                },
            },
            async stage =>
            {
                (read, canceled) = (new TaskCompletionSource(), new TaskCompletionSource<string>());
                using var call = new Watch.WatchClient(stage.Client).Watch();
                Assert.True(await call.ResponseStream.MoveNext(CancellationToken.None));
                read.SetResult();
                Assert.Equal("OperationCanceledException", await canceled.Task);
                var outcome = "OK";
                while (outcome == "OK")
                {
                    outcome = await OutcomeAsync(() => call.ResponseStream.MoveNext(CancellationToken.None));
                }

                // Over real sockets, the stream may end inside the message whose write was canceled.
                Assert.Matches("^RpcException (Cancelled|Internal Error reading next message)", outcome);
            });
    }

    [Theory]
    [BothSides]
    public async Task A_writer_waits_for_a_reader_that_is_behind(Side side)
    {
        const int Many = 200;
        var written = 0;
        await NetworkStage.RunAsync(
            side,
            new NetworkStage.Service
            {
                OnStream = async (_, responses, _) =>
                {
                    written = 0;
                    var large = new WatchResponse { CancelReason = new string('x', 100_000) };
                    for (; written < Many; written++)
                    {
                        await responses.WriteAsync(large);
                    }
                },
            },
            async stage =>
            {
                using var call = new Watch.WatchClient(stage.Client).Watch();
                for (var read = 0; await call.ResponseStream.MoveNext(CancellationToken.None); read++)
                {
                    // What is in flight is limited: by the window, and on a real machine by the sockets' buffers too.
                    Assert.InRange(Volatile.Read(ref written), 0, read + 150);
                }

                Assert.Equal(Many, written);
            });
    }

    private static async Task<RangeResponse> UntilLeftAsync(
        ServerCallContext context, TaskCompletionSource begun, TaskCompletionSource left)
    {
        begun.TrySetResult();
        await UntilCanceledAsync(context.CancellationToken);
        left.TrySetResult();
        return new RangeResponse();
    }

    internal static async Task UntilCanceledAsync(CancellationToken token)
    {
        var canceled = new TaskCompletionSource();
        await using var registration = token.Register(canceled.SetResult);
        await canceled.Task;
    }

    private static async Task CallAsync(CallInvoker client, CancellationToken cancellationToken = default) =>
        await new KV.KVClient(client).RangeAsync(
            new RangeRequest { Key = ByteString.CopyFromUtf8("a") }, cancellationToken: cancellationToken);

    /// <summary>How a call ended: the type of its exception, and the status that it has.</summary>
    internal static async Task<string> OutcomeAsync(Func<Task> call)
    {
        try
        {
            await call();
            return "OK";
        }
        catch (RpcException refusal)
        {
            return $"RpcException {refusal.StatusCode} {refusal.Status.Detail}";
        }
        catch (OperationCanceledException)
        {
            return nameof(OperationCanceledException);
        }
        catch (Exception failure)
        {
            return failure.GetType().Name;
        }
    }
}
