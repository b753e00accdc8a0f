using System.Buffers;
using Grpc.Core;
using Vigil.Api;
using Vigil.Seams;

namespace Vigil.Sim.ModelChecker;

/// <summary>The transport of a call at a member. A flush completes when the search runs the sender again.</summary>
/// <param name="flushBytes">See <see cref="ClientScope.FlushBytes"/>.</param>
/// <param name="send">Receives each flushed watch response, as bytes; null for a call without a stream.</param>
internal sealed class ServerCall(int flushBytes, Action<ReadOnlyMemory<byte>>? send)
    : ServerCallContext, ICallTransport, IMessageOutput, IServerStreamWriter<WatchResponse>
{
    private readonly CancellationTokenSource _aborted = new();
    private readonly List<ArrayBufferWriter<byte>> _unflushed = [];

    /// <summary>The requests of the call.</summary>
    public Inbox<WatchRequest> Requests { get; } = new();

    bool ICallTransport.IsPaced => false;

    TimeSpan ICallTransport.StalledFor => TimeSpan.Zero;

    IMessageOutput? ICallTransport.Output => send is null ? null : this;

    int IMessageOutput.FlushBytes => flushBytes;

    protected override string MethodCore => send is null ? "/etcdserverpb.KV/Range" : "/etcdserverpb.Watch/Watch";

    protected override string HostCore => "member";

    protected override string PeerCore => "client";

#pragma warning disable RS0030 // The base class requires this type.
    protected override DateTime DeadlineCore => DateTime.MaxValue;
#pragma warning restore RS0030

    protected override Metadata RequestHeadersCore => Metadata.Empty;

    protected override Metadata ResponseTrailersCore => Metadata.Empty;

    protected override CancellationToken CancellationTokenCore => _aborted.Token;

    protected override Status StatusCore { get; set; }

    protected override WriteOptions? WriteOptionsCore { get; set; }

    protected override AuthContext AuthContextCore => new(null, []);

    /// <inheritdoc/>
    public void Abort()
    {
        _aborted.Cancel();
        Requests.Fail(new IOException("The connection was reset."));
    }

    /// <inheritdoc/>
    public void DisposeWhenSent(IDisposable resource) => _aborted.Token.Register(resource.Dispose);

    /// <inheritdoc/>
    public IBufferWriter<byte> BeginMessage(int length)
    {
        _unflushed.Add(new ArrayBufferWriter<byte>(length));
        return _unflushed[^1];
    }

    /// <inheritdoc/>
    public async ValueTask FlushAsync(CancellationToken ending)
    {
        _unflushed.ForEach(message => send?.Invoke(message.WrittenMemory));
        _unflushed.Clear();
        await Task.Yield();
    }

    /// <inheritdoc/>
    public Task WriteAsync(WatchResponse message)
    {
        Google.Protobuf.MessageExtensions.WriteTo(message, BeginMessage(message.CalculateSize()));
        return Task.CompletedTask;
    }

    protected override Task WriteResponseHeadersAsyncCore(Metadata responseHeaders) => Task.CompletedTask;

    protected override ContextPropagationToken CreatePropagationTokenCore(ContextPropagationOptions? options) =>
        throw new NotSupportedException("A call in a state search can't be propagated.");
}
