using System.Buffers;
using System.IO.Pipelines;
using Microsoft.AspNetCore.Http.Features;

namespace Vigil.Server.Hosting.Transport;

/// <summary>A response body that sends large gRPC messages through a <see cref="ResponseBuffer"/>.</summary>
/// <param name="inner">Kestrel's response body.</param>
/// <param name="transport">Measures the waits for the client.</param>
internal sealed class PacedResponse(IHttpResponseBodyFeature inner, HttpTransport transport)
    : PipeWriter, IHttpResponseBodyFeature, IDisposable
{
    /// <summary>The bytes between two flushes that are written directly to Kestrel.</summary>
    private const int DirectBytes = 2 * ResponseBuffer.BlockBytes;

    private readonly PipeWriter _body = inner.Writer;
    private ResponseBuffer? _overflow;
    private int _unflushedBytes;

    /// <summary>Whether there is unflushed data that Kestrel doesn't have, or for which memory is reserved.</summary>
    public bool NeedsFlush => HasOverflow || (_unflushedBytes > 0 && transport.HasReserved);

    public Stream Stream => AsStream(leaveOpen: true);

    public PipeWriter Writer => this;

    private bool HasOverflow => _unflushedBytes >= DirectBytes;

    private IBufferWriter<byte> Target => HasOverflow ? _overflow ??= new ResponseBuffer() : _body;

    public override Memory<byte> GetMemory(int sizeHint = 0) => Target.GetMemory(sizeHint);

    public override Span<byte> GetSpan(int sizeHint = 0) => Target.GetSpan(sizeHint);

    public override void Advance(int bytes)
    {
        Target.Advance(bytes);
        _unflushedBytes += HasOverflow ? 0 : bytes;
    }

    public override ValueTask<FlushResult> FlushAsync(CancellationToken cancellationToken = default)
    {
        _unflushedBytes = 0;
        if (_overflow is { Length: > 0 })
        {
            return _overflow.SendAsync(_body, transport, cancellationToken);
        }

        var flush = _body.FlushAsync(cancellationToken);
        return transport.HasReserved && !flush.IsCompleted ? transport.WaitForClientAsync(flush) : flush;
    }

    public override void CancelPendingFlush() => _body.CancelPendingFlush();

    public override void Complete(Exception? exception = null) => _body.Complete(exception);

    public Task StartAsync(CancellationToken cancellationToken = default) => inner.StartAsync(cancellationToken);

    public void DisableBuffering() => inner.DisableBuffering();

    public Task SendFileAsync(string path, long offset, long? count, CancellationToken cancellationToken = default) =>
        inner.SendFileAsync(path, offset, count, cancellationToken);

    Task IHttpResponseBodyFeature.CompleteAsync() => inner.CompleteAsync();

    public void Dispose() => _overflow?.Dispose();
}
