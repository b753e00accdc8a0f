using System.Buffers;
using System.IO.Pipelines;
using Microsoft.AspNetCore.Http.Features;
using Vigil.Replica;
using Vigil.Seams;

namespace Vigil.Server.Hosting.Transport;

/// <summary>The request body of a stream. Reserves memory before it receives the rest of a large message.</summary>
/// <param name="body">The body that Kestrel receives.</param>
/// <param name="call">The transport of the call.</param>
/// <param name="memory">The member's memory.</param>
/// <param name="maxBytes">The maximum size of a message.</param>
internal sealed class MeteredBody(PipeReader body, ICallTransport call, MemoryAccount memory, long maxBytes)
    : PipeReader, IRequestBodyPipeFeature, ICallTransport, IDisposable
{
    /// <summary>Separate from the call's meter, because responses say nothing about a stalled request.</summary>
    private readonly TransferMeter _meter = new(memory.Time);
    private ReadOnlySequence<byte> _buffer;
    private IDisposable? _reservation;

    /// <summary>The part of an incomplete message that the parser has examined.</summary>
    private long _heldBytes;

    public PipeReader Reader => this;

    public TimeSpan StalledFor => _meter.Lag;

    bool ICallTransport.IsPaced => call.IsPaced;

    IMessageOutput? ICallTransport.Output => call.Output;

    public override async ValueTask<ReadResult> ReadAsync(CancellationToken cancellationToken = default)
    {
        if (_heldBytes <= memory.Plan.SmallRequestBytes)
        {
            // The previous message was served.
            Dispose();
            return Keep(await body.ReadAsync(cancellationToken));
        }

        _reservation ??= await memory.ReserveRequestAsync(maxBytes, this, cancellationToken);
        _meter.Record(bytes: 0, isWaiting: true);
        var read = await body.ReadAsync(cancellationToken);
        _meter.Record(read.Buffer.Length - _heldBytes, isWaiting: false);
        return Keep(read);
    }

    /// <summary>Returns false, because a read may have to wait for memory.</summary>
    public override bool TryRead(out ReadResult result)
    {
        result = default;
        return false;
    }

    public override void AdvanceTo(SequencePosition consumed) => AdvanceTo(consumed, consumed);

    public override void AdvanceTo(SequencePosition consumed, SequencePosition examined)
    {
        _heldBytes = _buffer.Slice(consumed, examined).Length;
        _buffer = default;
        body.AdvanceTo(consumed, examined);
    }

    public override void CancelPendingRead() => body.CancelPendingRead();

    public override void Complete(Exception? exception = null) => body.Complete(exception);

    public void Abort() => call.Abort();

    void ICallTransport.DisposeWhenSent(IDisposable resource) => call.DisposeWhenSent(resource);

    /// <summary>Releases the memory of the current message.</summary>
    public void Dispose() => Interlocked.Exchange(ref _reservation, null)?.Dispose();

    private ReadResult Keep(ReadResult read)
    {
        _buffer = read.Buffer;
        return read;
    }
}
