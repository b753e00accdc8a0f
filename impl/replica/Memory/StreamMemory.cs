using Grpc.Core;

namespace Vigil.Replica;

/// <summary>The memory that a stream or a waiting call keeps until it ends. Not thread-safe.</summary>
/// <remarks>Such calls can last forever, so a call that doesn't fit is rejected instead of waiting.</remarks>
internal sealed class StreamMemory(MemoryAccount account) : IDisposable
{
    private MemoryShare.Reservation? _reservation;
    private long _bytes;

    /// <summary>Raises the reserved memory to an amount.</summary>
    /// <returns>This object.</returns>
    /// <exception cref="RpcException">The amount doesn't fit. Nothing stays reserved.</exception>
    public StreamMemory Cover(long bytes)
    {
        if (bytes <= _bytes)
        {
            return this;
        }

        Dispose();
        _reservation = account.Streams.TryReserve(bytes, holder: null);
        if (_reservation is null)
        {
            account.Streams.Report(Shortage.Rejected);
            throw new RpcException(WireBinding.OutOfMemoryFor(
                $"the call needs {bytes} bytes, and the limit is {account.Plan.StreamBytes} bytes for all streams,"
                + " observers and lock waiters; close some of them, use another member, or provide more memory"));
        }

        _bytes = bytes;
        return this;
    }

    public void Dispose()
    {
        _reservation?.Dispose();
        (_reservation, _bytes) = (null, 0);
    }
}
