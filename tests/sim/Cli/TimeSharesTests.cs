using Vigil.Sim.Cli;
using Xunit;

namespace Vigil.Tests.Sim.Cli;

/// <summary>The tests of a run share its time.</summary>
public sealed class TimeSharesTests
{
    [Fact]
    public void Every_test_gets_a_turn_although_starts_and_failures_take_extra_time()
    {
        var clock = new ManualClock();
        var shares = new TimeShares(TimeSpan.FromSeconds(240), tests: 28, workers: 1, clock);
        for (var test = 1; test <= 28; test++)
        {
            var share = Assert.NotNull(shares.Take());
            var took = share + TimeSpan.FromSeconds(test % 5 == 0 ? 15 : 3);
            clock.Now += took;
            shares.Report(share, took);
        }

        Assert.InRange(clock.Now.TotalSeconds, 200, 240);
    }

    private sealed class ManualClock : TimeProvider
    {
        public TimeSpan Now { get; set; }

        public override long TimestampFrequency => TimeSpan.TicksPerSecond;

        public override long GetTimestamp() => Now.Ticks;
    }
}
