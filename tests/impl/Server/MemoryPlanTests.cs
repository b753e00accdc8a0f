using Vigil.Server;
using Vigil.Server.Memory;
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
}
