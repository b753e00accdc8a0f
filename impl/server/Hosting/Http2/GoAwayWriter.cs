using System.Buffers.Binary;
using System.IO.Pipelines;
using System.Text;
using Vigil.Server.Hosting.Observing;

namespace Vigil.Server.Hosting.Http2;

/// <summary>
/// Passes on what Kestrel writes to a connection, until its client has to be disconnected: then it sends a GOAWAY
/// frame with the reason, and nothing after it.
/// </summary>
/// <remarks>
/// Kestrel writes under its own lock and flushes complete frames, so a frame can be inserted between a flush and the
/// next write; the next writer does that. <see cref="SendAway"/> is thread-safe; everything else is called by
/// Kestrel, one call at a time, like for every <see cref="PipeWriter"/>.
/// </remarks>
internal sealed class GoAwayWriter(PipeWriter inner, ClientTraffic? traffic) : PipeWriter
{
    private const byte GoAway = 7;
    private const int EnhanceYourCalm = 11;

    /// <summary>The size of the buffer for output that is discarded.</summary>
    private const int ScratchBytes = 4096;

    private readonly SentResets _resets = new();

    /// <summary>What Kestrel writes to before it calls <see cref="Advance"/>.</summary>
    private Memory<byte> _memory;
    private byte[]? _reason;
    private bool _hasUnflushed;
    private bool _isOver;

    private long _written;

    /// <summary>The part of <see cref="Written"/> that was counted as traffic.</summary>
    private long _counted;

    /// <summary>The number of bytes that Kestrel has sent so far. Thread-safe.</summary>
    public long Written => Volatile.Read(ref _written);

    /// <summary>The number of streams that Kestrel has reset because of the client's errors. Thread-safe.</summary>
    public int Resets => _resets.Count;

    public override bool CanGetUnflushedBytes => inner.CanGetUnflushedBytes;

    public override long UnflushedBytes => inner.UnflushedBytes;

    /// <summary>Disconnects the client with the code ENHANCE_YOUR_CALM.</summary>
    /// <param name="highest">The highest stream that was processed.</param>
    /// <param name="reason">The reason, in ASCII.</param>
    public void SendAway(int highest, string reason)
    {
        var frame = new byte[FrameHeaders.Bytes + 8 + reason.Length];
        BinaryPrimitives.WriteInt32BigEndian(frame, (8 + reason.Length) << 8);
        frame[3] = GoAway;
        BinaryPrimitives.WriteInt32BigEndian(frame.AsSpan(FrameHeaders.Bytes), highest);
        BinaryPrimitives.WriteInt32BigEndian(frame.AsSpan(FrameHeaders.Bytes + 4), EnhanceYourCalm);
        Encoding.ASCII.GetBytes(reason, frame.AsSpan(FrameHeaders.Bytes + 8));
        Volatile.Write(ref _reason, frame);
    }

    /// <summary>Writes the reason after everything else, if it was not written yet.</summary>
    /// <remarks>It is sent when the pipe is completed, without waiting for a client that does not read.</remarks>
    public void End()
    {
        _hasUnflushed = false;
        Begin();
    }

    public override Memory<byte> GetMemory(int sizeHint = 0)
    {
        Begin();
        return _memory = _isOver ? new byte[Math.Max(ScratchBytes, sizeHint)] : inner.GetMemory(sizeHint);
    }

    public override Span<byte> GetSpan(int sizeHint = 0) => GetMemory(sizeHint).Span;

    public override void Advance(int bytes)
    {
        if (!_isOver)
        {
            _hasUnflushed = true;
            _resets.Add(_memory.Span[..bytes]);
            _memory = _memory[bytes..];
            Volatile.Write(ref _written, _written + bytes);
            inner.Advance(bytes);
        }
    }

    public override ValueTask<FlushResult> FlushAsync(CancellationToken cancellationToken = default)
    {
        // A flush ends at a frame boundary, so the reason can be sent with it.
        _hasUnflushed = false;
        Begin();
        traffic?.AddSent(_written - _counted);
        _counted = _written;
        return inner.FlushAsync(cancellationToken);
    }

    public override void CancelPendingFlush() => inner.CancelPendingFlush();

    public override void Complete(Exception? exception = null)
    {
        Begin();
        _isOver = true;
        inner.Complete(exception);
    }

    private void Begin()
    {
        if (_hasUnflushed || _isOver || Volatile.Read(ref _reason) is not { } reason)
        {
            return;
        }

        reason.CopyTo(inner.GetSpan(reason.Length));
        inner.Advance(reason.Length);
        _isOver = true;
    }
}
