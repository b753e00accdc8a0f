namespace Vigil.Sim.Engine;

/// <summary>The flow-control window of a stream or a connection, in one direction.</summary>
/// <remarks>As in Kestrel, credit is returned only after more than half of the window has been read.</remarks>
/// <param name="size">The size of the window in bytes.</param>
internal sealed class FlowWindow(long size)
{
    private readonly long _size = size;
    private long _sentBytes;
    private long _readBytes;

    /// <summary>The total number of bytes for which the sender has received credit.</summary>
    public long Limit { get; private set; } = size;

    /// <summary>The bytes that can be sent now.</summary>
    public long RoomBytes => Limit - _sentBytes;

    /// <summary>Called when credit is returned.</summary>
    public Action? OnCredit { get; set; }

    public void Send(int bytes) => _sentBytes += bytes;

    public void Read(long bytes)
    {
        _readBytes += bytes;
        if (_readBytes + _size - Limit > _size / 2)
        {
            Limit = _readBytes + _size;
            OnCredit?.Invoke();
        }
    }
}
