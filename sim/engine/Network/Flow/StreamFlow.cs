using Vigil.Seams;

namespace Vigil.Sim.Engine;

/// <summary>Cuts the frames of a <see cref="Pipe"/> into segments, and sends them as the windows allow.</summary>
internal sealed class StreamFlow
{
    private readonly FlowControl _options;
    private readonly FlowWindow _stream;
    private readonly FlowWindow? _connection;
    private readonly TransferMeter _meter;

    /// <summary>Positions in the stream. Each is at least as far as the next.</summary>
    private long _written, _sent, _received, _read;

    /// <summary>The end of the last frame that has arrived, and the end of the last frame that was read.</summary>
    private long _arrivedEnd, _readEnd;
    private long _metered;
    private bool _isDiscarded;

    /// <summary>Creates the flow of one direction of a call.</summary>
    /// <param name="options">The sizes of the windows.</param>
    /// <param name="connection">The shared window of the request streams; null for a response stream.</param>
    /// <param name="serverClock">The clock by which the server measures the client.</param>
    public StreamFlow(FlowControl options, FlowWindow? connection, TimeProvider serverClock)
    {
        (_options, _connection) = (options, connection);
        _stream = new FlowWindow(connection is null ? options.ResponseWindowBytes : options.RequestWindowBytes);
        _meter = new TransferMeter(serverClock, options.MinBytesPerSecond);
    }

    /// <inheritdoc cref="FlowWindow.OnCredit"/>
    public Action OnCredit
    {
        set => _stream.OnCredit = value;
    }

    /// <summary>Whether everything that was written fits into the window, so that the writer can continue.</summary>
    public bool IsAccepted => _isDiscarded || _written <= _stream.Limit;

    /// <inheritdoc cref="TransferMeter.Lag"/>
    public TimeSpan Lag => _meter.Lag;

    public void Write(int frameBytes) => _written += frameBytes;

    /// <summary>Starts the next segment of a frame, unless a segment is already in flight.</summary>
    /// <returns>The size of the segment in flight; null if a window is full.</returns>
    public int? TrySend(int frameBytes)
    {
        if (_isDiscarded || frameBytes == 0)
        {
            return 0;
        }

        if (_sent == _received)
        {
            var room = Math.Min(_stream.RoomBytes, _connection?.RoomBytes ?? long.MaxValue);
            var bytes = (int)Math.Min(Math.Min(room, _options.SegmentBytes), _arrivedEnd + frameBytes - _sent);
            _sent += bytes;
            _stream.Send(bytes);
            _connection?.Send(bytes);
        }

        return _sent > _received ? (int)(_sent - _received) : null;
    }

    /// <summary>Receives the segment in flight, and returns whether it completes the frame.</summary>
    public bool Receive(int frameBytes)
    {
        _received = _sent;
        var isComplete = _isDiscarded || _received == _arrivedEnd + frameBytes;
        _arrivedEnd += isComplete ? frameBytes : 0;
        return isComplete;
    }

    /// <summary>Reads the oldest frame that has arrived.</summary>
    public void ReadFrame(int frameBytes) => ReadTo(_readEnd += frameBytes);

    /// <summary>Reads all segments that have arrived, because a reader waits for their frame.</summary>
    public void ReadSegments() => ReadTo(_received);

    /// <summary>Drops the rest of the stream, and returns its share of the connection's window.</summary>
    public void Discard()
    {
        var unread = _isDiscarded ? 0 : _sent - _read;
        _isDiscarded = true;
        _connection?.Read(unread);
    }

    /// <summary>Records the client's progress as the server sees it: by received segments, or by credit.</summary>
    /// <param name="isReading">Whether a reader waits for the next frame.</param>
    public void Meter(bool isReading)
    {
        var (position, isWaiting) = _connection is null
            ? (Math.Min(_written, _stream.Limit), !IsAccepted)
            : (_received, isReading && _received < _written && !_isDiscarded);
        _meter.Record(position - _metered, isWaiting);
        _metered = position;
    }

    private void ReadTo(long position)
    {
        if (!_isDiscarded && position - _read is > 0 and var bytes)
        {
            _read = position;
            _stream.Read(bytes);
            _connection?.Read(bytes);
        }
    }
}
