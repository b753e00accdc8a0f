using Vigil.Replica;
using Vigil.Server;
using Xunit;

namespace Vigil.Tests.Impl.Server;

/// <summary>The relations between the shares of a heap.</summary>
public sealed class MemoryPlanTests
{
    [Theory]
    [InlineData(64)]
    [InlineData(128)]
    [InlineData(256)]
    [InlineData(16_384)]
    public void The_largest_entries_in_flight_fit_into_the_share_of_a_follower(long heapMebibytes)
    {
        var plan = new MemoryPlan(heapMebibytes << 20);
        var inflightBytes = (long)plan.MaxInflightAppends * new ServerLimits().RequestBytesMax;
        Assert.InRange(inflightBytes, 1, plan.PeerEntryBytes);
    }

    [Theory]
    [InlineData(256, 64 << 10)]
    [InlineData(768, 768 << 10)]
    [InlineData(1 << 20, 768 << 10)]
    [InlineData(1 << 20, 64 << 20)]
    public void Waiting_requests_hold_less_than_half_of_a_connection_window(long heapMebibytes, int windowBytes)
    {
        var plan = new MemoryPlan(heapMebibytes << 20) { WindowBytes = windowBytes };
        Assert.InRange((long)plan.MaxWaitingRequests * windowBytes, windowBytes, (plan.ConnectionWindowBytes / 2) - 1);
    }
}
