using System.Buffers;
using System.Buffers.Binary;
using System.IO.Pipelines;
using Microsoft.AspNetCore.Http.Features;
using Vigil.Replica;
using Vigil.Seams;

namespace Vigil.Server.Hosting.Transport;

/// <summary>A response body that sends large gRPC messages by <see cref="HttpTransport.SendAsync"/>.</summary>
/// <param name="inner">Kestrel's response body.</param>
/// <param name="transport">Measures the waits for the client.</param>
/// <param name="smallBytes">The size up to which a response needs no reservation.</param>
internal sealed class PacedResponse(IHttpResponseBodyFeature inner, HttpTransport transport, long smallBytes)
    : PipeWriter, IHttpResponseBodyFeature, IMessageOutput, IPacedWriter
{
    /// <summary>The bytes between two flushes that are written directly to Kestrel.</summary>
    private const int DirectBytes = BlockPool.BlockBytes;

    private readonly PipeWriter _body = inner.Writer;
    private BlockBuffer? _overflow;
    private int _directBytes;
    private bool _isOverflowing;
    private volatile bool _isCompleted;

    /// <summary>Whether there is unflushed data that Kestrel doesn't have, or for which memory is reserved.</summary>
    public bool NeedsFlush => _isOverflowing || _directBytes > smallBytes;

    /// <summary>Whether the response was completed, so that nothing can be written.</summary>
    public bool IsCompleted => _isCompleted;

    public int FlushBytes => BlockPool.BlockBytes;

    public Stream Stream => AsStream(leaveOpen: true);

    public PipeWriter Writer => this;

    private BlockBuffer Overflow => _overflow ??= transport.CreateBuffer();

    public override Memory<byte> GetMemory(int sizeHint = 0) =>
        _isOverflowing ? Overflow.GetMemory(sizeHint) : _body.GetMemory(sizeHint);

    public override Span<byte> GetSpan(int sizeHint = 0) => GetMemory(sizeHint).Span;

    public override void Advance(int bytes)
    {
        if (_isOverflowing)
        {
            Overflow.Advance(bytes);
        }
        else
        {
            _body.Advance(bytes);
            _directBytes += bytes;
            _isOverflowing = _directBytes >= DirectBytes;
        }
    }

    public override ValueTask<FlushResult> FlushAsync(CancellationToken cancellationToken = default)
    {
        if (_overflow is { HasSteps: true } or { Length: > BlockPool.BlockBytes })
        {
            return SendOverflowAsync(_overflow, cancellationToken);
        }

        var bytes = _directBytes + (_overflow?.Length ?? 0);
        (_directBytes, _isOverflowing) = (0, false);
        _overflow?.MoveTo(_body);
        return transport.WaitForClientAsync(_body.FlushAsync(cancellationToken), bytes);
    }

    public void WriteLater(IEnumerable<WriteStep> steps)
    {
        _isOverflowing = true;
        Overflow.WriteLater(steps);
    }

    public override void CancelPendingFlush()
    {
        transport.StopWaiting();
        _body.CancelPendingFlush();
    }

    /// <summary>Passes the unflushed messages of a stream to Kestrel, without waiting for the client.</summary>
    public void EndStream()
    {
        if (_overflow is { HasSteps: true })
        {
            // The call was canceled in the middle of a message.
            transport.Abort();
        }
        else
        {
            _overflow?.MoveTo(_body);
        }
    }

    public override void Complete(Exception? exception = null) => _body.Complete(exception);

    public Task StartAsync(CancellationToken cancellationToken = default) => inner.StartAsync(cancellationToken);

    public void DisableBuffering() => inner.DisableBuffering();

    public Task SendFileAsync(string path, long offset, long? count, CancellationToken cancellationToken = default) =>
        inner.SendFileAsync(path, offset, count, cancellationToken);

    Task IHttpResponseBodyFeature.CompleteAsync()
    {
        _isCompleted = true;
        return inner.CompleteAsync();
    }

    public IBufferWriter<byte> BeginMessage(int length)
    {
        // Kestrel takes a lock for every write, so small messages are collected first.
        _isOverflowing = true;
        var target = Overflow;
        var prefix = target.GetSpan(RequestBodies.PrefixBytes);
        prefix[0] = 0;
        BinaryPrimitives.WriteInt32BigEndian(prefix[1..], length);
        target.Advance(RequestBodies.PrefixBytes);
        return target;
    }

    async ValueTask IMessageOutput.FlushAsync(CancellationToken ending)
    {
        // Kestrel would reset the stream if it had the token, and the client would not get the status.
        var flush = FlushAsync(CancellationToken.None);
        using var canceled = flush.IsCompleted
            ? default
            : ending.UnsafeRegister(static body => ((PipeWriter?)body)?.CancelPendingFlush(), this);
        await flush;
    }

    private async ValueTask<FlushResult> SendOverflowAsync(BlockBuffer overflow, CancellationToken cancellationToken)
    {
        // The steps of the buffer write to this object, so it must overflow until they have run.
        var result = await transport.SendAsync(overflow, _body, cancellationToken);
        (_directBytes, _isOverflowing) = (0, false);
        return result;
    }
}
