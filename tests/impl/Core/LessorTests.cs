using Vigil.Core;
using Vigil.Seams.Hosting;
using Xunit;

namespace Vigil.Tests.Impl.Core;

/// <summary>The times of leases.</summary>
public sealed class LessorTests
{
    [Fact]
    public void The_longest_lease_has_all_its_time_left()
    {
        const long Seconds = 9_000_000_000;
        var lessor = new Lessor(new WatchableStore(), new StoppedClock(), new OsEntropy());
        Assert.True(lessor.Grant(1, Seconds).IsOk);
        Assert.Equal(Seconds, lessor.Find(1)?.RemainingSeconds);
    }

    /// <summary>It counts nanoseconds, as the clock of Linux does.</summary>
    private sealed class StoppedClock : TimeProvider
    {
        public override long TimestampFrequency => 1_000_000_000;

        public override long GetTimestamp() => 0;
    }
}
