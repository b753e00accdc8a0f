using Grpc.Core;
using Microsoft.Extensions.Time.Testing;
using Vigil.Replica;
using Vigil.Seams;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Impl.Server;

/// <summary>The order in which a share serves, rejects and aborts calls.</summary>
public sealed class MemoryShareTests
{
    private readonly FakeTimeProvider _time = new();
    private readonly List<Shortage> _reported = [];
    private readonly MemoryShare _share;

    public MemoryShareTests() => _share = new MemoryShare(capacity: 10, _time, _reported.Add) { MaxWaiting = 2 };

    [Fact]
    public async Task Small_reservations_overtake_a_large_reservation_only_for_a_while()
    {
        using var first = await ReserveAsync(5);
        var large = ReserveAsync(7);
        for (var i = 0; i < 3; i++)
        {
            using var overtaking = await ReserveAsync(2);
        }

        var late = ReserveAsync(2);
        Assert.Equal(5, _share.UsedBytes);
        first.Dispose();
        await Task.WhenAll(large, late);
        Assert.Equal(9, _share.UsedBytes);
    }

    [Fact]
    public async Task A_reservation_above_the_capacity_is_granted_alone()
    {
        using var first = await ReserveAsync(1);
        var oversized = ReserveAsync(25);
        Assert.Equal(1, _share.UsedBytes);
        first.Dispose();
        using var granted = await oversized;
        Assert.Null(_share.TryReserve(1, holder: null));
    }

    [Fact]
    public void Only_the_longest_stall_is_ended_and_only_under_pressure()
    {
        Client[] clients = [new(TimeSpan.FromSeconds(11)), new(TimeSpan.FromSeconds(40)), new(TimeSpan.FromSeconds(9))];
        Assert.All(clients, client => Assert.NotNull(_share.TryReserve(3, client)));
        _time.Advance(TimeSpan.FromHours(1));
        Assert.Empty(_reported);

        _ = ReserveAsync(4);
        _time.Advance(TimeSpan.FromSeconds(1));
        Assert.Equal([0, 1, 0], clients.Select(static client => client.Aborts));

        _ = ReserveAsync(10);
        _time.Advance(TimeSpan.FromSeconds(1));
        Assert.Equal([1, 1, 0], clients.Select(static client => client.Aborts));
        Assert.Equal([Shortage.Aborted, Shortage.Aborted], _reported);
    }

    [Fact]
    public void Clients_get_time_to_continue_after_a_pause_of_the_member()
    {
        var pause = 2 * MemoryShare.StallTime;
        var client = new Client(StalledFor: pause);
        using var held = _share.TryReserve(10, client);
        _ = ReserveAsync(1);

        _time.Advance(pause);
        Assert.Equal(0, client.Aborts);

        _time.Advance(TimeSpan.FromSeconds(1));
        Assert.Equal(1, client.Aborts);
    }

    [Fact]
    public async Task Calls_are_rejected_when_too_many_wait_or_when_they_wait_too_long()
    {
        using var all = await ReserveAsync(10);
        var first = ReserveAsync(1);
        _time.Advance(MemoryShare.MaxWait / 2);
        var second = ReserveAsync(1);
        await AssertRejectedAsync(ReserveAsync(1));

        _time.Advance(MemoryShare.MaxWait / 2);
        await AssertRejectedAsync(first);
        Assert.False(second.IsCompleted);
        Assert.Equal([Shortage.Rejected, Shortage.Rejected], _reported);
    }

    [Fact]
    public async Task A_full_share_borrows_while_most_of_the_heap_stays_free()
    {
        var heap = new Heap { LiveBytes = 10, GarbageBytes = 60 };
        var share = new MemoryShare(capacity: 10, _time, _reported.Add, new FreeMemory(heap, heapBytes: 80));
        var stalled = new Client(StalledFor: MemoryShare.StallTime);
        using var own = share.TryReserve(10, stalled);
        var borrowing = share.ReserveAsync(20, holder: null, CancellationToken.None).AsTask();
        Assert.Equal(10, share.UsedBytes);

        _time.Advance(TimeSpan.FromSeconds(1));
        using var borrowed = await borrowing.WaitAsync(Hang.Timeout);
        Assert.Equal(0, stalled.Aborts);
        Assert.Null(share.TryReserve(1, holder: null));

        borrowed.Halve();
        Assert.NotNull(share.TryReserve(10, holder: null));
    }

    private static Task AssertRejectedAsync(Task call) =>
        ServedMember.AssertFailsAsync(StatusCode.ResourceExhausted, "etcdserver: too many requests", call);

    private Task<MemoryShare.Reservation> ReserveAsync(long bytes) =>
        _share.ReserveAsync(bytes, holder: null, CancellationToken.None).AsTask().WaitAsync(Hang.Timeout);

    private sealed class Heap : IHeap
    {
        public long LiveBytes { get; init; }

        public long GarbageBytes { get; set; }

        public long UsedBytes => LiveBytes + GarbageBytes;

        public long MeasureLiveBytes()
        {
            GarbageBytes = 0;
            return LiveBytes;
        }

        public void KeepRoom(long bytes) => throw new NotSupportedException("A share doesn't call this method.");
    }

    private sealed record Client(TimeSpan StalledFor) : ICallTransport
    {
        public int Aborts { get; private set; }

        public bool IsPaced => false;

        public IMessageOutput? Output => null;

        public void Abort() => Aborts++;

        public void DisposeWhenSent(IDisposable resource) => resource.Dispose();
    }
}
