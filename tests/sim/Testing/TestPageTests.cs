using Vigil.Samples.Locks;
using Vigil.Sim.Engine;
using Vigil.Sim.Testing;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Sim.Testing;

/// <summary>The page of a test's failure.</summary>
[Trait("Category", "Slow")]
public sealed class TestPageTests
{
    [Fact]
    [Trait("Category", "Tools")]
    public async Task Each_machine_has_a_lane_and_text_stays_text()
    {
        var failure = Fail(async world =>
        {
            await world.Start("a", process => process.Note("begins")).Completion;
            await world.Start("b", process => process.Note("</script><b>")).Completion;
            world.Check(false, "1 < 2 is a law");
        });
        using var file = TemporaryFile.With(failure.ToPage(), ".html");
        await using var browser = await Browser.OpenAsync(file.Path);
        Assert.Equal("a,b", await browser.TextAsync(TextsOf(".lane-head")));
        Assert.Equal("begins,</script><b>,1 < 2 is a law", await browser.TextAsync(TextsOf("#lanes .words")));
        Assert.Equal("1 < 2 is a law", await browser.TextAsync(TextsOf("#verdict pre")));
        await browser.PressAsync("ArrowLeft");
        Assert.Equal("</script><b>", await browser.TextAsync(TextsOf("#story .current .what")));
        Assert.Empty(browser.Errors);
    }

    [Fact]
    public void A_message_is_sent_on_one_lane_and_arrives_on_another()
    {
        var moments = TestPage.Of(Fail(new LockTest(checksAgain: false).RunAsync)).Moments;
        var arrivals = moments.Where(moment => moment.Kind == MomentKind.Arrive).ToArray();
        Assert.NotEmpty(arrivals);
        Assert.All(arrivals, arrival =>
        {
            var sent = moments.First(moment => moment.Message == arrival.Message);
            Assert.Equal((MomentKind.Send, arrival.Text), (sent.Kind, sent.Text));
            Assert.NotEqual(arrival.Lane, sent.Lane);
        });
    }

    [Fact]
    public void The_decisive_choice_is_the_one_that_the_failure_needs()
    {
        var failure = Fail(Test);
        var cause = TestPage.Of(failure, TestFailures.RankCauses(failure.Schedule, Test)).Cause;
        Assert.Contains(
            "(needed: 29 of 30). The choice leads to step 2, test: decided", cause?.Text, StringComparison.Ordinal);

        static Task Test(SimWorld world)
        {
            world.Note($"before {world.Choose("before", 5)}");
            var needed = world.Choose("needed", 30);
            world.Note("decided");
            world.Choose("after", 5);
            world.Check(needed < 29, "too large");
            return Task.CompletedTask;
        }
    }

    [Fact]
    public void No_choice_is_named_if_most_runs_fail_without_it()
    {
        var failure = Fail(Test);
        var cause = TestPage.Of(failure, TestFailures.RankCauses(failure.Schedule, Test)).Cause;
        Assert.NotNull(cause);
        Assert.EndsWith("No single choice was found that decides the failure.", cause.Text, StringComparison.Ordinal);
        Assert.Equal(-1, cause.Moment);

        static Task Test(SimWorld world)
        {
            var passes = world.Choose("rarely passes", 5) == 0;
            world.Note("chosen");
            world.Check(passes, "usual");
            return Task.CompletedTask;
        }
    }

    [Fact]
    public void A_rise_by_chance_is_not_decisive()
    {
        // The result doesn't depend on the recorded choices, but the shares of 40 prefixes vary widely.
        var recorded = Enumerable.Repeat(new Choice(ChoiceKind.Fault, "unrelated", 2, 0), 40).ToList();
        var reports = Enumerable.Range(1, 50).Select(seed => new CauseRanking(recorded, Fails, (ulong)seed).Rank());
        Assert.DoesNotContain(reports, report => report.IsDecisive);

        bool Fails(IChooser chooser)
        {
            recorded.ForEach(choice => chooser.Choose(choice.Kind, choice.Site, choice.Bound));
            return chooser.Choose(ChoiceKind.Fault, "luck", 10) < 6;
        }
    }

    [Fact]
    public void Of_a_long_story_the_end_is_shown()
    {
        var page = TestPage.Of(Fail(world =>
        {
            for (var i = 1; i <= 5000; i++)
            {
                world.Note($"note {i}");
            }

            world.Check(false, "the end");
            return Task.CompletedTask;
        }));
        Assert.Equal((PageData.MaxMoments, 5001 - PageData.MaxMoments), (page.Moments.Count, page.LeftOut));
        Assert.Equal([(5000, "note 5000"), (5001, "the end")], page.Story.TakeLast(2).Select(l => (l.Number, l.What)));
    }

    [Fact]
    public void A_line_of_nobody_stays_in_the_lane_before_it()
    {
        var failure = Fail(new LockTest(checksAgain: false).RunAsync) with
        {
            Lines = [new(null, "worker", "spins"), new(null, "", "… 9 more"), TraceLine.OfBreak(null, "deadlock")],
        };
        Assert.Equal(["worker", "worker", "worker"], TestPage.Of(failure).Moments.Select(static one => one.Lane));
    }

    private static string TextsOf(string selector) =>
        $"[...document.querySelectorAll('{selector}')].map(one => one.textContent)";

    private static SimulationFailure Fail(Func<SimWorld, Task> test)
    {
        var failure = Simulation.Search(new SimulationOptions { ShrinkExecutionsMax = 100 }, test).Failure;
        Assert.NotNull(failure);
        return failure;
    }
}
