using Vigil.Core;
using Xunit;

namespace Vigil.Tests.Impl.Core;

/// <summary>The edges of a timeline. The suite Histories checks whole stores.</summary>
public sealed class TimelineTests
{
    private const long Current = 105;

    /// <summary>Revisions 2 to 5 have no name, A writes 6 to 10, and B writes 11 to 20. C skips to 100.</summary>
    private static readonly Timeline History = new(
        [new(Id: 0xA, Previous: 5, First: 6), new(0xB, 10, 11), new(0xC, 20, 100, Doubted: 2)]);

    [Theory]
    [InlineData(0xA, 10, true)]
    [InlineData(0xA, 11, false)]
    [InlineData(0xB, 10, true)]
    [InlineData(0xB, 21, false)]
    [InlineData(0xC, Current, true)]
    [InlineData(0xC, Current + 1, false)]
    [InlineData(0xD, 8, false)]
    [InlineData(0xD, 5, null)]
    [InlineData(0, 8, null)]
    [InlineData(0, 50, false)]
    public void A_history_contains_only_what_its_epochs_have_written(long epoch, long revision, bool? expected) =>
        Assert.Equal(expected, History.Contains(epoch, revision, Current));

    [Theory]
    [InlineData(19, null)]
    [InlineData(20, 100L)]
    [InlineData(99, 100L)]
    [InlineData(100, null)]
    public void A_bare_start_after_a_doubted_or_skipped_revision_is_moved(long start, long? expected) =>
        Assert.Equal(expected, History.FindSafeStart(start));

    [Theory]
    [InlineData(5, 100)]
    [InlineData(6, 20)]
    [InlineData(10, 16)]
    public void Retention_does_not_count_skipped_revisions(long count, long expected) =>
        Assert.Equal(expected, History.CountBack(Current, count));

    [Fact]
    public void A_crash_loop_and_compacted_epochs_take_no_space()
    {
        var timeline = Enumerable.Range(1, 100).Aggregate(
            History, static (before, run) => before.With(new Epoch(run, Current, Current + 1), compacted: 12));

        Assert.Equal([0xB, 0xC, 100], timeline.Epochs.Select(static epoch => epoch.Id));
    }
}
