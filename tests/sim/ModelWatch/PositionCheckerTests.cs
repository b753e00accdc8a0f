using Vigil.Model;
using Xunit;

namespace Vigil.Tests.Sim.ModelWatch;

/// <summary>The model's rules for positions accept what is right, and name the rule that is violated.</summary>
public sealed class PositionCheckerTests
{
    [Theory]
    [InlineData(5, 4, false, false)]
    [InlineData(5, 3, true, true)]
    [InlineData(2, 1, false, true)]
    [InlineData(0, 1, false, false)]
    public void A_reset_is_reported_exactly_if_it_has_lost_the_position(
        long next, long kept, bool isLost, bool mayReport)
    {
        // A later restart that loses nothing changes no verdict.
        var position = new PositionChecker(next).AfterReset(kept).AfterReset(kept: 9);

        Assert.Equal(isLost ? WatchRule.PresentHistory : null, ViolatedBy(position.CheckContinues));
        Assert.Equal(mayReport ? null : WatchRule.Continues, ViolatedBy(position.CheckStartsAgain));
    }

    [Theory]
    [InlineData(2, false)]
    [InlineData(3, true)]
    [InlineData(4, true)]
    [InlineData(5, false)]
    public void A_saved_position_neither_repeats_nor_skips_an_event(long saved, bool holds)
    {
        var (store, position) = (new ModelStore(), new PositionChecker(3));
        Array.ForEach(["a", "other", "a"], key => store.Apply(new PutRequest(Blob.Utf8(key), Blob.Utf8("value"))));

        var limit = position.FindLimit(new WatchRequest(KeyRange.Of(Blob.Utf8("a"))), store);

        Assert.Equal(holds ? null : WatchRule.CursorKept, ViolatedBy(() => position.CheckSaved(saved, limit)));
    }

    [Fact]
    public void A_skip_reuses_no_revision()
    {
        Assert.Null(ViolatedBy(() => PositionChecker.CheckSkip(revision: 8, highest: 7)));
        Assert.Equal(WatchRule.PresentHistory, ViolatedBy(() => PositionChecker.CheckSkip(revision: 7, highest: 7)));
    }

    private static WatchRule? ViolatedBy(Action check) =>
        Record.Exception(check) is { } thrown ? Assert.IsType<WatchViolationException>(thrown).Rule : null;
}
