using Google.Protobuf;
using Grpc.Core;
using Vigil.Api;
using Vigil.Client;
using Vigil.Seams.Hosting;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Impl.Client;

/// <summary>
/// An overloaded server refuses an attempt, but an earlier attempt may have been applied: the outcome is unknown.
/// </summary>
public sealed class BusyServerTests
{
    [Fact]
    public async Task RetryForever_retries_a_transaction_that_an_overloaded_server_refused()
    {
        using var timeout = new CancellationTokenSource(Hang.Timeout);
        var busy = new Busy(refusals: 3);
        var options = new VigilClientOptions { BackoffMin = TimeSpan.FromMilliseconds(1) };
        await using var client = new VigilClient([busy], options, TimeProvider.System, new OsEntropy());
        var answer = await client.RetryForever.TxnAsync(new TxnRequest(), timeout.Token);
        Assert.Equal((true, 4), (answer.Succeeded, busy.Calls));
    }

    /// <summary>A request that is sent only once reports the refusal to its caller.</summary>
    [Fact]
    public async Task A_single_attempt_reports_that_the_server_is_overloaded()
    {
        await using var client = new VigilClient(
            [new Busy(refusals: 1)], new VigilClientOptions(), TimeProvider.System, new OsEntropy());
        var refusal = await Assert.ThrowsAsync<RpcException>(
            () => client.TxnAsync(new TxnRequest(), CancellationToken.None));
        Assert.True(EtcdErrors.RequestTooManyRequests.Is(refusal));
    }

    private sealed class Busy(int refusals) : CallInvoker
    {
        public int Calls { get; private set; }

        public override AsyncUnaryCall<TResponse> AsyncUnaryCall<TRequest, TResponse>(
            Method<TRequest, TResponse> method, string? host, CallOptions options, TRequest request)
        {
            Calls++;
            var answer = Calls <= refusals
                ? Task.FromException<TResponse>(EtcdErrors.RequestTooManyRequests.ToException())
                : Task.FromResult((TResponse)(IMessage)new TxnResponse { Succeeded = true });
            return new AsyncUnaryCall<TResponse>(
                answer, Task.FromResult(new Metadata()), () => Status.DefaultSuccess, () => [], () => { });
        }

        public override TResponse BlockingUnaryCall<TRequest, TResponse>(
            Method<TRequest, TResponse> method, string? host, CallOptions options, TRequest request) =>
            throw new NotSupportedException();

        public override AsyncServerStreamingCall<TResponse> AsyncServerStreamingCall<TRequest, TResponse>(
            Method<TRequest, TResponse> method, string? host, CallOptions options, TRequest request) =>
            throw new NotSupportedException();

        public override AsyncClientStreamingCall<TRequest, TResponse> AsyncClientStreamingCall<TRequest, TResponse>(
            Method<TRequest, TResponse> method, string? host, CallOptions options) => throw new NotSupportedException();

        public override AsyncDuplexStreamingCall<TRequest, TResponse> AsyncDuplexStreamingCall<TRequest, TResponse>(
            Method<TRequest, TResponse> method, string? host, CallOptions options) => throw new NotSupportedException();
    }
}
