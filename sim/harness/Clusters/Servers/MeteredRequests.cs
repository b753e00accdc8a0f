using Grpc.Core;
using Vigil.Replica;

namespace Vigil.Sim.Harness;

/// <summary>Reserves memory for each request of a client, as a host does before it reads the body.</summary>
/// <remarks>Also checks the size of the admitted requests, independently of the account.</remarks>
/// <param name="memory">The member's memory.</param>
/// <param name="isHeapFull">Whether the share of the requests can't borrow memory.</param>
/// <param name="fail">Called for each violation.</param>
internal sealed class MeteredRequests(MemoryAccount memory, bool isHeapFull, Action<Law, string> fail)
{
    private long _admittedBytes;
    private long _parsedBytes;

    /// <summary>Waits until a request may be read.</summary>
    /// <returns>Releases the memory; null for a call of another member.</returns>
    public async Task<IDisposable?> AdmitAsync(ServerCallContext context, int bytes)
    {
        if (!context.Method.StartsWith("/etcdserverpb.", StringComparison.Ordinal))
        {
            return null;
        }

        var transport = memory.TransportOf(context);
        var reservation = await memory.ReserveRequestAsync(bytes, transport, context.CancellationToken);
        if (reservation is null)
        {
            return null;
        }

        _admittedBytes += bytes;
        var maxBytes = memory.Plan.RequestBytes + (isHeapFull ? 0 : memory.Plan.HeapBytes * 3 / 8);
        if (_admittedBytes > maxBytes)
        {
            fail(Law.MemoryBounded, $"Requests take {_admittedBytes} bytes, of {maxBytes}.");
        }

        return new Admission(reservation, () => _admittedBytes -= bytes);
    }

    /// <summary>Waits until a large request that was read may be executed.</summary>
    /// <returns>Releases the memory.</returns>
    public async Task<IDisposable> AdmitReceivedAsync(ServerCallContext context, int bytes)
    {
        var reservation = await memory.ReserveParsedAsync(bytes, context.CancellationToken);
        _parsedBytes += bytes;
        if (_parsedBytes > memory.Plan.RequestBytes)
        {
            fail(Law.MemoryBounded, $"Parsed requests take {_parsedBytes} bytes, of {memory.Plan.RequestBytes}.");
        }

        return new Admission(reservation, () => _parsedBytes -= bytes);
    }

    private sealed class Admission(IDisposable reservation, Action onReleased) : IDisposable
    {
        public void Dispose()
        {
            onReleased();
            reservation.Dispose();
        }
    }
}
