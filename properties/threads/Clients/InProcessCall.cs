using System.Buffers;
using Grpc.Core;
using Vigil.Api;
using Vigil.Seams;

namespace Vigil.Properties.Threads.Clients;

/// <summary>The context of a watch stream. Its transport makes the server batch and encode as in production.</summary>
/// <param name="method">The full name of the method.</param>
/// <param name="headers">The request's headers.</param>
/// <param name="responses">Receives the responses.</param>
/// <param name="ending">Canceled when the call ends.</param>
internal sealed class InProcessCall(
    string method, Metadata headers, MessagePipe<WatchResponse> responses, CancellationTokenSource ending)
    : ServerCallContext, ICallTransport, IMessageOutput
{
    public bool IsPaced => false;

    public TimeSpan StalledFor => TimeSpan.Zero;

    public IMessageOutput Output => this;

    public int FlushBytes => 4096;

    protected override string MethodCore => method;

    protected override string HostCore => "localhost";

    protected override string PeerCore => "client";

    protected override DateTime DeadlineCore => DateTime.MaxValue;

    protected override Metadata RequestHeadersCore => headers;

    protected override CancellationToken CancellationTokenCore { get; } = ending.Token;

    protected override Metadata ResponseTrailersCore { get; } = [];

    protected override Status StatusCore { get; set; }

    protected override WriteOptions? WriteOptionsCore { get; set; }

    protected override AuthContext AuthContextCore { get; } = new(null, []);

    public void Abort() => ending.Cancel();

    public void DisposeWhenSent(IDisposable resource) => CancellationToken.Register(resource.Dispose);

    public IBufferWriter<byte> BeginMessage(int length)
    {
        var bytes = new ArrayBufferWriter<byte>(Math.Max(1, length));
        responses.Buffer(() => WatchResponse.Parser.ParseFrom(bytes.WrittenSpan));
        return bytes;
    }

    public async ValueTask FlushAsync(CancellationToken stop) => await responses.FlushAsync(CancellationToken.None);

    protected override ContextPropagationToken CreatePropagationTokenCore(ContextPropagationOptions? options) =>
        throw new NotSupportedException("No service propagates a call.");

    protected override Task WriteResponseHeadersAsyncCore(Metadata responseHeaders) => Task.CompletedTask;
}
