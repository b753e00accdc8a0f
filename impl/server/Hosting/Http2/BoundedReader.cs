using System.IO.Pipelines;
using Vigil.Server.Hosting.Observing;

namespace Vigil.Server.Hosting.Http2;

/// <summary>
/// Passes on a connection's bytes unchanged until its client breaks the limits; then the input ends and the client is
/// disconnected with a reason. Not thread-safe, like every <see cref="PipeReader"/>.
/// </summary>
internal sealed class BoundedReader(
    PipeReader inner, ResetRate resets, PingRate pings, GoAwayWriter output, LingeringClose close,
    ClientTraffic? traffic)
    : PipeReader
{
    private readonly FrameHeaders _headers = new(resets, pings, () => output.Written);
    private ReadResult _read;

    /// <summary>The number of bytes that were read, may be passed on, and were not consumed yet.</summary>
    private long _passed;
    private bool _isCut;

    /// <summary>The part of <see cref="GoAwayWriter.Resets"/> that was counted.</summary>
    private int _provoked;

    public override ValueTask<ReadResult> ReadAsync(CancellationToken cancellationToken = default)
    {
        var read = inner.ReadAsync(cancellationToken);
        return read.IsCompletedSuccessfully ? new ValueTask<ReadResult>(Look(read.Result)) : LookAsync(read);
    }

    public override bool TryRead(out ReadResult result)
    {
        var isRead = inner.TryRead(out result);
        result = isRead ? Look(result) : result;
        return isRead;
    }

    public override void AdvanceTo(SequencePosition consumed) => AdvanceTo(consumed, consumed);

    public override void AdvanceTo(SequencePosition consumed, SequencePosition examined)
    {
        var bytes = _read.Buffer.Slice(0, consumed).Length;
        _passed -= bytes;
        traffic?.AddReceived(bytes);
        inner.AdvanceTo(consumed, examined);
    }

    public override void CancelPendingRead() => inner.CancelPendingRead();

    /// <remarks>
    /// The input of a client that is sent away is completed with its connection. Before, its next byte would abort the
    /// connection, and the reason would be lost.
    /// </remarks>
    public override void Complete(Exception? exception = null)
    {
        if (!_isCut)
        {
            inner.Complete(exception);
        }
    }

    private async ValueTask<ReadResult> LookAsync(ValueTask<ReadResult> read) => Look(await read);

    /// <returns>The reason for disconnecting the client; null while it may stay connected.</returns>
    private string? FindProvoked()
    {
        var provoked = output.Resets - _provoked;
        _provoked += provoked;
        return provoked == 0 || resets.TryProvoke(provoked) ? null : ResetRate.Refusal;
    }

    /// <returns>As <see cref="FindProvoked"/>.</returns>
    private string? Pass(ReadResult read)
    {
        _passed += _headers.Pass(read.Buffer.Slice(_passed));
        return _headers.Refusal;
    }

    private ReadResult Look(ReadResult read)
    {
        if (!_isCut)
        {
            if ((FindProvoked() ?? Pass(read)) is { } refusal)
            {
                _isCut = true;
                close.Start();
                output.SendAway(resets.Highest, refusal);
            }
        }

        _read = _isCut
            ? new ReadResult(read.Buffer.Slice(0, _passed), read.IsCanceled, isCompleted: true)
            : read;
        return _read;
    }
}
