using System.Threading.Channels;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Core.Testing;
using Microsoft.Extensions.Time.Testing;
using Vigil.Api;
using Vigil.Replica;
using Vigil.Seams.Hosting;
using Vigil.Server;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Impl.Server;

/// <summary>A member in memory, whose services are called directly, with the contexts of Grpc.Core.Testing.</summary>
internal sealed class ServedMember : IDisposable
{
    private readonly CancellationTokenSource _stopping = new();
    private readonly MemberAssembly _assembly;

    public ServedMember(ServerLimits? limits = null, Vigil.Core.StoreOptions? store = null) => _assembly = new(
        new MemberSeams(new FakeTimeProvider(), new OsEntropy(), new PoolSpawner(), (_, e) => throw e),
        new ServerIdentity(1, 1),
        new Vigil.Core.WatchableStore(store),
        limits ?? new ServerLimits(),
        compaction: null,
        log: null,
        new AuthOptions(),
        _stopping.Token);

    public KvService Kv => _assembly.Services.Kv;

    /// <summary>The number of watchers in the store.</summary>
    public int Watchers => _assembly.Member.Store.ReadStats().Watchers;

    public static ByteString Utf8(string text) => ByteString.CopyFromUtf8(text);

    public static ServerCallContext Context(CancellationToken cancellationToken = default) =>
        TestServerCallContext.Create(
            "method", null, DateTime.MaxValue, [], cancellationToken, "client", null, null, null, null, null);

    /// <summary>Asserts that a call ends with exactly this status.</summary>
    public static async Task AssertFailsAsync(StatusCode code, string text, Task call)
    {
        var failure = await Assert.ThrowsAsync<RpcException>(() => call.WaitAsync(Hang.Timeout));
        Assert.Equal((code, text), (failure.StatusCode, failure.Status.Detail));
    }

    /// <summary>Puts values under the key "a", each in a revision of its own. A new store is at revision 1.</summary>
    public async Task PutAsync(params string[] values)
    {
        foreach (var value in values)
        {
            await Kv.Put(new PutRequest { Key = Utf8("a"), Value = Utf8(value) }, Context());
        }
    }

    public Task CompactAsync(long revision) =>
        Kv.Compact(new CompactionRequest { Revision = revision, Physical = true }, Context());

    public WatchCall OpenWatch() => new(_assembly.Services.Watch);

    /// <summary>Stops the server, which ends its streams.</summary>
    public void Stop() => _stopping.Cancel();

    public void Dispose()
    {
        Stop();
        _assembly.Dispose();
        _stopping.Dispose();
    }

    /// <summary>The client's end of a watch stream. The server's write waits until the client has read it.</summary>
    internal sealed class WatchCall : IAsyncStreamReader<WatchRequest>, IServerStreamWriter<WatchResponse>, IDisposable
    {
        private readonly Channel<WatchRequest> _requests = Channel.CreateUnbounded<WatchRequest>();
        private readonly Channel<WatchResponse> _responses = Channel.CreateBounded<WatchResponse>(0);
        private readonly CancellationTokenSource _connection = new();

        public WatchCall(WatchService service) => Served = service.Watch(this, this, Context(_connection.Token));

        /// <summary>The service's method, which ends with the status of the call.</summary>
        public Task Served { get; }

        public WatchRequest Current { get; private set; } = new();

        public WriteOptions? WriteOptions { get; set; }

        public void Send(WatchRequest request) => Assert.True(_requests.Writer.TryWrite(request));

        /// <summary>Requests a watch, and returns the next response.</summary>
        public Task<WatchResponse> CreateAsync(WatchCreateRequest request)
        {
            Send(new WatchRequest { CreateRequest = request });
            return ReadAsync();
        }

        public Task<WatchResponse> ReadAsync() => _responses.Reader.ReadAsync().AsTask().WaitAsync(Hang.Timeout);

        /// <summary>Breaks the connection, and waits for the end of the service's method.</summary>
        public async Task DropAsync()
        {
            await _connection.CancelAsync();
            await Served.WaitAsync(Hang.Timeout);
        }

        public void Dispose()
        {
            _connection.Cancel();
            _connection.Dispose();
        }

        async Task<bool> IAsyncStreamReader<WatchRequest>.MoveNext(CancellationToken cancellationToken)
        {
            Current = await _requests.Reader.ReadAsync(cancellationToken);
            return true;
        }

        Task IAsyncStreamWriter<WatchResponse>.WriteAsync(WatchResponse message) =>
            _responses.Writer.WriteAsync(message).AsTask();
    }
}
