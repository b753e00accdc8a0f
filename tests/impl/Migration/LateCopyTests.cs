using Google.Protobuf;
using Grpc.Core;
using Grpc.Core.Interceptors;
using Vigil.Api;
using Vigil.Cli.Mirror;
using Vigil.Client;
using Vigil.Client.Concurrency;
using Vigil.Client.Hosting;
using Vigil.Seams.Hosting;
using Vigil.Server.Hosting;
using Vigil.Tests.Support;
using Xunit;
using static Vigil.Tests.Impl.Migration.MirrorTests;

namespace Vigil.Tests.Impl.Migration;

/// <summary>Writes that a mirror repeats don't undo newer ones, even if the first attempt arrives late.</summary>
public sealed class LateCopyTests
{
    [Fact]
    public async Task A_delayed_duplicate_write_changes_nothing()
    {
        using var timeout = new CancellationTokenSource(Hang.Timeout);
        await using var host = await StartAsync(timeout.Token);
        using var channel = Direct.Channel(host.Urls[0]);
        var network = new SlowNetwork();
        await using var client = new VigilClient(
            [channel.Intercept(network)], new VigilClientOptions(), TimeProvider.System, new OsEntropy());
        var key = ByteString.CopyFromUtf8("a");
        await using (var target = new MirrorTarget(Side(client), Side(client), maxOps: 128))
        {
            foreach (var value in (string[])["older", "newer"])
            {
                await target.PutAsync(key, ByteString.CopyFromUtf8(value), lease: 0, timeout.Token);
                await target.FlushAsync(timeout.Token);
            }

            await network.DeliverAsync();
            Assert.Equal("newer", (await client.GetAsync("a", timeout.Token)).Kvs[0].Value.ToStringUtf8());

            // As many keys as fit in a transaction besides the session's own.
            for (var i = 0; i < 300; i++)
            {
                await target.PutAsync(ByteString.CopyFromUtf8($"b{i}"), key, lease: 0, timeout.Token);
            }

            await target.FlushAsync(timeout.Token);
            Assert.Equal(302, target.Written);
        }

        Assert.Equal(301, (await client.GetAsync(KeySelector.Prefix(""), timeout.Token)).Count);
    }

    [Fact]
    public async Task The_internal_keys_of_sessions_are_not_mirrored()
    {
        using var timeout = new CancellationTokenSource(Hang.Timeout);
        await using var from = await StartAsync(timeout.Token);
        await using var to = await StartAsync(timeout.Token);
        using var source = VigilChannel.Connect(from.Urls[0]);
        using var destination = VigilChannel.Connect(to.Urls[0]);
        await using var session = await Session.OpenAsync(source, timeout.Token);
        var put = new PutRequest { Key = ByteString.CopyFromUtf8("a"), Value = ByteString.CopyFromUtf8("1") };
        await session.CommitAsync(
            new TxnRequest { Success = { new RequestOp { RequestPut = put } } }, timeout.Token);
        Assert.Equal(2, (await source.GetAsync(KeySelector.Prefix(""), timeout.Token)).Count);
        await using (var target = new MirrorTarget(Side(source), Side(destination), maxOps: 3))
        {
            await new MirrorSource(Side(source), "", "").CopyAsync(target, timeout.Token);
        }

        var arrived = await destination.GetAsync(KeySelector.Prefix(""), timeout.Token);
        Assert.Equal("a", Assert.Single(arrived.Kvs).Key.ToStringUtf8());
    }

    private static Task<VigilHost> StartAsync(CancellationToken cancellationToken) =>
        VigilHost.StartForTestAsync(cancellationToken);

    /// <summary>Delays the first transaction while its sender is told that the connection broke.</summary>
    private sealed class SlowNetwork : Interceptor
    {
        private Func<Task>? _late;

        /// <summary>Delivers the delayed transaction.</summary>
        public Task DeliverAsync() => _late?.Invoke() ?? throw new InvalidOperationException("Nothing was sent.");

        public override AsyncUnaryCall<TResponse> AsyncUnaryCall<TRequest, TResponse>(
            TRequest request,
            ClientInterceptorContext<TRequest, TResponse> context,
            AsyncUnaryCallContinuation<TRequest, TResponse> continuation)
        {
            if (_late is not null || request is not TxnRequest)
            {
                return continuation(request, context);
            }

            var unbounded = new ClientInterceptorContext<TRequest, TResponse>(context.Method, context.Host, default);
            _late = async () => await continuation(request, unbounded);
            var broken = new Status(StatusCode.Unavailable, "The connection broke.");
            return new AsyncUnaryCall<TResponse>(
                Task.FromException<TResponse>(new RpcException(broken)),
                Task.FromResult(new Metadata()),
                () => broken,
                () => [],
                () => { });
        }
    }
}
