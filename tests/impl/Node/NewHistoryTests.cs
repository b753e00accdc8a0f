using Microsoft.Extensions.Time.Testing;
using Vigil.Replica;
using Xunit;

namespace Vigil.Tests.Impl.Node;

/// <summary>The revision at which a restored store continues.</summary>
public sealed class NewHistoryTests
{
    private const long RevisionsPerSecond = 100_000;

    [Theory]
    [InlineData(2026, 2, 13)]
    [InlineData(2056, 2, 14)]
    [InlineData(2030, 6_400_000_000_000, 14)]
    [InlineData(2027, 1_790_000_000_000_000, 16)]
    [InlineData(2027, 100_000_000_000_002, 16)]
    public void Restores_of_one_backup_share_no_revision(int year, long backup, int digits)
    {
        var clock = new FakeTimeProvider(new DateTimeOffset(year, 1, 1, 0, 0, 0, TimeSpan.Zero));
        var used = backup;
        foreach (var seconds in (int[])[1, 60, 3600, 86_400, 10_000_000])
        {
            var first = Restore(clock, backup);
            Assert.Equal((true, digits), (first > used, $"{first}".Length));
            used = first + (seconds * RevisionsPerSecond) - 1;
            clock.Advance(TimeSpan.FromSeconds(seconds));
        }
    }

    [Theory]
    [InlineData(2000, 2)]
    [InlineData(2026, 50_000_000_000_000)]
    [InlineData(2000, 1_790_000_000_000_000)]
    public void A_store_that_is_ahead_of_the_clock_skips_one_to_two_billion_revisions(int year, long backup)
    {
        var clock = new FakeTimeProvider(new DateTimeOffset(year, 1, 1, 0, 0, 1, TimeSpan.Zero));
        var first = Restore(clock, backup);
        clock.Advance(TimeSpan.FromSeconds(1));

        Assert.InRange(first - backup, 1_000_000_000, 2_000_000_000);
        Assert.InRange(Restore(clock, backup) - first, RevisionsPerSecond, 10 * RevisionsPerSecond);
    }

    private static long Restore(TimeProvider clock, long backup) =>
        NewHistory.FirstRevision(NewHistory.Propose(clock, backup), backup);
}
