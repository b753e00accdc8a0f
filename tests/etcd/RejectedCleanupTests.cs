using Grpc.Core;
using Grpc.Core.Interceptors;
using Vigil.Api;
using Vigil.Client;
using Vigil.Client.Concurrency;
using Vigil.Sim.Etcd;
using Vigil.Sim.Testing;
using Xunit;

namespace Vigil.Tests.Etcd;

/// <summary>Whatever a server answers for a while, a living session keeps no claim that nobody holds.</summary>
public sealed class RejectedCleanupTests
{
    private static readonly StatusCode[] Codes = [.. Enum.GetValues<StatusCode>().Except([StatusCode.OK])];

    [Fact]
    public void A_release_outlasts_any_error() => Check(async (mutex, server, code) =>
    {
        var held = await mutex.LockAsync(CancellationToken.None);
        server.Reject(code, times: 3);
        var failure = await Record.ExceptionAsync(() => held.DisposeAsync().AsTask());
        var isDenial = code is StatusCode.PermissionDenied or StatusCode.Unauthenticated or StatusCode.InvalidArgument;
        Assert.Equal(isDenial, failure is RpcException);
    });

    [Fact]
    public void A_rejected_waiter_withdraws_its_claim() => Check(async (mutex, server, code) =>
    {
        await using var held = await mutex.LockAsync(CancellationToken.None);
        using var patience = new CancellationTokenSource(TimeSpan.FromSeconds(5), server.Clock);
        var waiting = mutex.LockAsync(patience.Token);
        server.Reject(code, times: 3);
        await Assert.ThrowsAnyAsync<Exception>(() => waiting);
    });

    [Fact]
    public void A_rejected_retry_does_not_hide_a_claim() => Check(async (mutex, server, _) =>
    {
        server.LosesNextResponse = true;
        var locking = mutex.LockAsync(CancellationToken.None);
        server.Reject(StatusCode.ResourceExhausted, times: 3);
        await using var held = await locking;
    });

    private static void Check(Func<DistributedMutex, Rejections, StatusCode, Task> test)
    {
        var failure = Simulation.Search(new() { Executions = 100, ShrinkExecutionsMax = 0 }, async world =>
        {
            var etcd = await SimEtcd.StartAsync(world, new() { Members = 1, Faults = EtcdFaults.None });
            var program = etcd.StartClient("app", async app =>
            {
                var server = new Rejections(app.Clock);
                var invoker = app.Invoker.Intercept(server);
                await using var client = new VigilClient([invoker], new(), app.Clock, app.Process);
                await using var session = await Session.OpenAsync(client, CancellationToken.None);
                await test(new DistributedMutex(session, "lock"), server, Codes[world.Choose("code", Codes.Length)]);
                await Task.Delay(TimeSpan.FromSeconds(10), app.Clock);
                Assert.Equal((false, 0), (session.IsLost, etcd.Contents("lock/").Count));
            });
            await program.Completion;
        }).Failure;
        Assert.True(failure is null, failure?.Message);
    }

    /// <summary>Rejects the next transactions.</summary>
    private sealed class Rejections(TimeProvider clock) : Interceptor
    {
        private StatusCode _code;
        private int _left;

        public TimeProvider Clock => clock;

        public bool LosesNextResponse { get; set; }

        public void Reject(StatusCode code, int times) => (_code, _left) = (code, times);

        public override AsyncUnaryCall<TResponse> AsyncUnaryCall<TRequest, TResponse>(
            TRequest request,
            ClientInterceptorContext<TRequest, TResponse> context,
            AsyncUnaryCallContinuation<TRequest, TResponse> continuation)
        {
            return new(SendAsync(), Task.FromResult(Metadata.Empty), () => default, () => [], () => { });

            async Task<TResponse> SendAsync()
            {
                if (request is TxnRequest && _left-- > 0)
                {
                    throw new RpcException(new Status(_code, "rejected"));
                }

                (var isLost, LosesNextResponse) = (LosesNextResponse, false);
                var response = await continuation(request, context);
                return isLost ? throw new RpcException(new Status(StatusCode.Unavailable, "lost")) : response;
            }
        }
    }
}
