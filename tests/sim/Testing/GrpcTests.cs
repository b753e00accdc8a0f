using Grpc.Core;
using Vigil.Api;
using Vigil.Sim.Testing;
using Xunit;

namespace Vigil.Tests.Sim.Testing;

/// <summary>The parts of fast mode's gRPC that a test on real sockets can't force.</summary>
public sealed class GrpcTests
{
    private const int Large = 5 << 20;

    private static readonly SimulationOptions Once = new() { Executions = 1, ShrinkExecutionsMax = 0 };

    [Theory]
    [InlineData(false, false, StatusCode.ResourceExhausted)]
    [InlineData(true, false, StatusCode.ResourceExhausted)]
    [InlineData(false, true, StatusCode.ResourceExhausted)]
    [InlineData(true, true, StatusCode.OK)]
    public void Each_process_can_raise_its_limit_for_messages(bool atServer, bool atClient, StatusCode expected) =>
        Simulation.Search(Once, async world =>
        {
            await world.Start("server", process =>
            {
                process.MaxReceiveMessageSize = atServer ? null : process.MaxReceiveMessageSize;
                process.Serve(server => Watch.BindService(server, new Echo()));
            }).Completion;
            await world.Start("client", async process =>
            {
                process.MaxReceiveMessageSize = atClient ? 2 * Large : process.MaxReceiveMessageSize;
                using var call = new Watch.WatchClient(process.Connect("server")).Watch();
                var key = Google.Protobuf.ByteString.CopyFrom(new byte[Large]);
                await call.RequestStream.WriteAsync(new() { CreateRequest = new() { Key = key } });
                var failure = await Record.ExceptionAsync(() => call.ResponseStream.MoveNext());
                Assert.Equal(expected, failure is null ? StatusCode.OK : ((RpcException)failure).StatusCode);
            }).Completion;
        }).ThrowIfFailed();

    [Fact]
    public void A_deadline_cancels_a_service_that_its_client_can_not_reach() => Simulation.Search(Once, async world =>
    {
        var echo = new Echo();
        await world.Start("server", process => process.Serve(server => Watch.BindService(server, echo))).Completion;
        await world.Start("client", async process =>
        {
            var deadline = process.Clock.GetUtcNow().UtcDateTime.AddSeconds(2);
            using var call = new Watch.WatchClient(process.Connect("server")).Watch(deadline: deadline);
            await call.RequestStream.WriteAsync(new() { CreateRequest = new() });
            await call.ResponseStream.MoveNext();
            world.Network.SetBlocked("client", "server", isBlocked: true);
            await process.Delay(TimeSpan.FromSeconds(1));
            Assert.False(echo.Token.IsCancellationRequested);
            await process.Delay(TimeSpan.FromSeconds(2));
            Assert.True(echo.Token.IsCancellationRequested);
        }).Completion;
    }).ThrowIfFailed();

    [Fact]
    public void Each_kind_of_write_suspends_in_some_executions_and_not_in_others()
    {
        var seen = new HashSet<(string Write, bool IsComplete)>();
        Simulation.Search(Once with { Executions = 20, Workers = 1 }, async world =>
        {
            var echo = new Echo { OnWrite = (name, write) => seen.Add((name, write.IsCompleted)) };
            await world.Start("server", process => process.Serve(server => Watch.BindService(server, echo))).Completion;
            await world.Start("client", async process =>
            {
                using var call = new Watch.WatchClient(process.Connect("server")).Watch();
                await echo.Noted("request", call.RequestStream.WriteAsync(new() { CreateRequest = new() }));
                await call.ResponseStream.MoveNext();
            }).Completion;
        }).ThrowIfFailed();
        Assert.Equal(6, seen.Count);
    }

    /// <summary>Returns the key of the first request in an event, and then waits for the end of the call.</summary>
    private sealed class Echo : Watch.WatchBase
    {
        public Action<string, Task>? OnWrite { get; init; }

        public CancellationToken Token { get; private set; }

        public Task Noted(string name, Task write)
        {
            OnWrite?.Invoke(name, write);
            return write;
        }

        public override async Task Watch(
            IAsyncStreamReader<WatchRequest> requestStream,
            IServerStreamWriter<WatchResponse> responseStream,
            ServerCallContext context)
        {
            Token = context.CancellationToken;
            await requestStream.MoveNext();
            await Noted("headers", context.WriteResponseHeadersAsync([]));
            var change = new Event { Kv = new() { Key = requestStream.Current.CreateRequest.Key } };
            await Noted("response", responseStream.WriteAsync(new() { Events = { change } }));
            await new TaskCompletionSource().Task.WaitAsync(Token);
        }
    }
}
