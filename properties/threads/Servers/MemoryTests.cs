using Vigil.Core;
using Vigil.Replica;
using Vigil.Seams;
using Vigil.Server;

namespace Vigil.Properties.Threads.Servers;

/// <summary>The memory that all calls of a member share.</summary>
[Trait("Category", "Long")]
public sealed class MemoryTests
{
    private const int Capacity = 3;

    [Simulated(Executions = 500)]
    public Task Every_reservation_is_granted_within_the_capacity_and_released() => Concurrently
        .Test(() => new MemoryShare(Capacity, TimeProvider.System, static _ => { }, new(new FullHeap(), heapBytes: 8)))
        .Operation(Gen.Choose(1, Capacity), (share, bytes) => UseAsync(share, bytes), "Use")
        .Operation(Gen.Choose(1, Capacity), (share, bytes) => GiveUpAsync(share, bytes), "GiveUp")
        .Operation(share => share.TryReserve(bytes: 2, holder: null)?.Dispose(), "TryUse")
        .Operation(share => HalveAndRelease(share.TryReserve(bytes: 2, holder: null)), "Halve")
        .CheckInvariantAsync(share => share.UsedBytes == 0);

    [Simulated(Executions = 200)]
    public Task A_transfer_meter_is_linearizable() => Concurrently.Test(() => new TransferMeter(new TickingClock()))
        .Operation(Gen.Elements(false, true), (meter, isWaiting) => meter.Record(bytes: 1, isWaiting), "Record")
        .Operation(meter => meter.Lag)
        .CheckAsync();

    [Simulated(Executions = 200)]
    public Task Reported_hashes_are_linearizable() => Concurrently.Test(() => new ReportedHashes())
        .Operation(
            Gen.Choose(1, 2),
            (hashes, compacted) => hashes.Stabilize(2, new HashResult(2, (uint)compacted, compacted, 2)).Hash,
            "Stabilize")
        .CheckAsync();

    [Simulated(Executions = 500)]
    public Task A_block_has_one_user_at_a_time() => Concurrently.Test(() => new BlockPool(2 * BlockPool.BlockBytes))
        .Operation(Gen.Choose(1, 9), (pool, mark) => WriteAndRead(pool, (byte)mark), "WriteAndRead")
        .CheckAsync();

    private static void HalveAndRelease(MemoryShare.Reservation? reservation)
    {
        reservation?.Halve();
        reservation?.Dispose();
    }

    private static async Task UseAsync(MemoryShare share, int bytes)
    {
        using var reservation = await share.ReserveAsync(bytes, holder: null, CancellationToken.None);
        Assert.InRange(share.UsedBytes, bytes, Capacity);
    }

    private static async Task GiveUpAsync(MemoryShare share, int bytes)
    {
        using var caller = new CancellationTokenSource();
        var waiting = share.ReserveAsync(bytes, holder: null, caller.Token).AsTask();
        await caller.CancelAsync();
        var failure = await Record.ExceptionAsync(async () => (await waiting).Dispose());
        Assert.True(failure is null or OperationCanceledException);
    }

    private static byte WriteAndRead(BlockPool pool, byte mark)
    {
        var block = pool.Rent(minBytes: 1);
        block[0] = mark;
        var read = block[0];
        pool.Return(block);
        return read;
    }

    private sealed class FullHeap : IHeap
    {
        public long UsedBytes => int.MaxValue;

        public long MeasureLiveBytes() => UsedBytes;

        public void KeepRoom(long bytes)
        {
            // There is no free memory.
        }
    }

    /// <summary>Advances by one second whenever it is read, so that the order of the calls decides the times.</summary>
    private sealed class TickingClock : TimeProvider
    {
        private long _seconds;

        public override long TimestampFrequency => 1;

        public override long GetTimestamp() => Interlocked.Increment(ref _seconds);
    }
}
