using Vigil.Core;
using Xunit;

namespace Vigil.Tests.Impl.Core;

/// <summary>
/// When each automatic compaction policy compacts, and at which revision, if one revision is written per minute.
/// </summary>
public sealed class CompactionPolicyTests
{
    [Theory]
    [InlineData(1, "60→1 120→60 180→120 240→180")]
    [InlineData(3, "180→1 240→60 300→120 360→180")]
    public void Periods_of_an_hour_or_more_are_compacted_hourly(int hours, string expected) =>
        Assert.Equal(expected, Life(new PeriodicCompaction(TimeSpan.FromHours(hours)), TimeSpan.FromHours(hours + 3)));

    [Fact]
    public void Periods_below_an_hour_are_compacted_once_per_period() =>
        Assert.Equal(
            "10→1 20→10 30→20", Life(new PeriodicCompaction(TimeSpan.FromMinutes(10)), TimeSpan.FromMinutes(30)));

    [Fact]
    public void Revision_retention_is_enforced_every_five_minutes() =>
        Assert.Equal("15→5 20→10 25→15", Life(new RevisionCompaction(10), TimeSpan.FromMinutes(25)));

    [Fact]
    public void A_failed_compaction_is_retried_at_the_next_check()
    {
        var policy = new RevisionCompaction(10);
        Assert.Equal(90, policy.Decide(TimeSpan.FromMinutes(5), 100));
        Assert.Equal(95, policy.Decide(TimeSpan.FromMinutes(10), 105));
        policy.Done(TimeSpan.FromMinutes(10), 95);
        Assert.Null(policy.Decide(TimeSpan.FromMinutes(15), 105));
    }

    [Fact]
    public void An_idle_store_is_compacted_once()
    {
        var policy = new PeriodicCompaction(TimeSpan.FromMinutes(10));
        var decided = new List<long>();
        for (var minute = 0; minute <= 60; minute++)
        {
            if (policy.Decide(TimeSpan.FromMinutes(minute), 7) is { } revision)
            {
                decided.Add(revision);
                policy.Done(TimeSpan.FromMinutes(minute), revision);
            }
        }

        Assert.Equal([7], decided);
    }

    [Fact]
    public void A_retention_of_zero_is_refused()
    {
        Assert.Throws<ArgumentOutOfRangeException>(() => new RevisionCompaction(0));
        Assert.Throws<ArgumentOutOfRangeException>(() => new PeriodicCompaction(TimeSpan.Zero));
    }

    /// <summary>The minutes at which the policy compacts, each with the revision.</summary>
    private static string Life(ICompactionPolicy policy, TimeSpan length)
    {
        var compactions = new List<string>();
        for (var now = TimeSpan.Zero; now <= length; now += policy.Interval)
        {
            var revision = Math.Max(1, (long)now.TotalMinutes);
            if (policy.Decide(now, revision) is { } compacted)
            {
                policy.Done(now, compacted);
                compactions.Add($"{now.TotalMinutes:F0}→{compacted}");
            }
        }

        return string.Join(' ', compactions);
    }
}
