using Vigil.Sim.Engine;
using Vigil.Sim.Suites;
using Vigil.Sim.Sweeps;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Mutants;

/// <summary>The interactive parts of the explanation page, in a real browser.</summary>
public sealed class BrowserTests
{
    private const string StateText = "document.getElementById('state').innerText";
    private const string CursorTop = "document.getElementById('cursor').style.top";
    private const string ShownSteps = "document.querySelectorAll('#lanes .moment').length";
    private const string Position = "document.getElementById('position').textContent";

    [Theory]
    [InlineData("", "RepeatAfterSync", "#state table", "#matrix [data-mark=duplicate]")]
    [InlineData("", "ApplyTwice", "#nodes td", "#matrix")]
    [InlineData("", "SkipUpToDate.Raft", "#nodes td", "#logs [data-mark]")]
    [InlineData("", "ForgetRights.Auth", "#nodes .auth", "svg .message")]
    [InlineData("watch-cursor", "ResumeFromNow", "#state table", "#matrix [data-mark=gap]")]
    [InlineData("raft-elections+1", "VoteTwice", "#nodes td", "#logs .expected")]
    [Trait("Category", "Tools")]
    public async Task Each_line_of_the_trace_leads_to_its_own_step(
        string scope, string bug, string state, string comparison)
    {
        var schedule = scope.Length == 0 ? Explained.Stored(bug) : Explained.FindCounterexample(scope, bug).Schedule;
        var run = schedule.Run(keepsTrace: true);
        using var file = Explained.Of(schedule).ToFile();
        await using var browser = await Browser.OpenAsync(file.Path);

        var guarantee = await browser.TextAsync("document.querySelector('.guarantee').lastChild.textContent.trim()");
        Assert.NotEmpty(guarantee);
        Assert.Equal(run.Failure?.Guarantee, guarantee);
        foreach (var part in (string[])[state, comparison, "svg .message", "#story .broken"])
        {
            Assert.Equal($"{part} true", await browser.TextAsync($"'{part} ' + !!document.querySelector('{part}')"));
        }

        // For each line: the numbers of the position, of the row and of the current line, and the words of the row.
        var clicks = await browser.TextAsync($$"""
            [...document.querySelectorAll('#story button')].map(line => {
              line.click();
              const parts = ['#lanes .current .number', '#story .current .number', '#lanes .current .words'];
              return [{{Position}}.split(' ')[1], ...parts.map(one => document.querySelector(one).textContent)]
                .join(' ');
            }).join('\0')
            """);
        var rows = clicks.Split('\0').Select(static row => row.Split(' ', 4)).ToList();
        Assert.Equal(run.Trace.Count, rows.Count);
        Assert.All(rows, (row, index) => Assert.Equal(Enumerable.Repeat($"{index + 1}", 3), row[..3]));
        Assert.All(rows.SkipLast(1), (row, index) => Assert.Contains(
            row[3].Replace("lost: ", "", StringComparison.Ordinal).TrimEnd(' ', '…'),
            run.Trace[index].Text,
            StringComparison.Ordinal));
        await AssertQuietAsync(browser, file.Path);
    }

    [Fact]
    [Trait("Category", "Tools")]
    public async Task The_violation_can_be_reached_with_any_filter_and_the_keyboard_keeps_working()
    {
        var explained = Explained.Of(Explained.Stored("RepeatAfterSync"));
        var step = explained.Data.Moments[explained.Data.Target].Step;
        using var file = explained.ToFile();
        await using var browser = await Browser.OpenAsync(file.Path, height: 600);
        var position = await browser.TextAsync(Position);
        Assert.StartsWith($"step {step} of ", position, StringComparison.Ordinal);

        await browser.EvaluateAsync("document.querySelectorAll('#filter-keys input').forEach(key => key.click())");
        Assert.Equal(position, await browser.TextAsync(Position));
        Assert.Contains("Filters hide 1 key", await browser.TextAsync(StateText), StringComparison.Ordinal);
        Assert.DoesNotContain("empty", await browser.TextAsync(StateText), StringComparison.Ordinal);

        await browser.EvaluateAsync("document.querySelector('#story button').click(); scrollTo(0, 0)");
        await browser.EvaluateAsync("document.getElementById('to-violation').click()");
        Assert.Equal(position, await browser.TextAsync(Position));
        Assert.Equal("violation", await browser.TextAsync("""
            (tag => document.elementFromPoint(tag.x + 5, tag.y + 5)?.textContent)(
              document.querySelector('#lanes .current .tag').getBoundingClientRect())
            """));

        await browser.EvaluateAsync("document.querySelector('#filter-keys input').focus()");
        await browser.PressAsync("Space");
        await browser.PressAsync("ArrowLeft");
        Assert.StartsWith($"step {step - 1} of ", await browser.TextAsync(Position), StringComparison.Ordinal);

        await browser.EvaluateAsync("navigator.clipboard.writeText = async text => window.written = text");
        await browser.EvaluateAsync("document.getElementById('copy').focus()");
        await browser.PressAsync("Enter");
        Assert.Equal(explained.Data.Command, await browser.TextAsync("window.written"));
        await AssertQuietAsync(browser, file.Path);
    }

    [Theory]
    [InlineData("ApplyTwice")]
    [InlineData("IgnoreEpoch.Histories")]
    [Trait("Category", "Tools")]
    public async Task A_small_window_shows_the_whole_text_of_a_row_together_with_its_state(string bug)
    {
        var explained = Explained.Of(Explained.Stored(bug));
        var longest = explained.Data.Moments.MaxBy(moment => moment.Text.Length)!;
        using var file = explained.ToFile();
        await using var browser = await Browser.OpenAsync(file.Path, width: 1280, height: 800);

        await browser.EvaluateAsync($"document.querySelector('[data-moment=\"{longest.Id}\"]').click()");
        var text = await browser.TextAsync("document.getElementById('here').textContent");
        Assert.Contains(longest.Text, text, StringComparison.Ordinal);
        Assert.Equal("true", await browser.TextAsync("""
            ['here', 'state'].map(id => document.getElementById(id).getBoundingClientRect())
              .every(box => box.top >= 0 && box.bottom <= innerHeight && box.height > 0)
            """));

        await browser.EvaluateAsync("document.getElementById('next').focus()");
        await browser.PressAsync("Home");
        Assert.StartsWith("step 1 of ", await browser.TextAsync(Position), StringComparison.Ordinal);
        await AssertQuietAsync(browser, file.Path);
    }

    [Fact]
    [Trait("Category", "Tools")]
    public async Task The_page_of_a_correct_Raft_execution_marks_nothing()
    {
        var run = new Setup(SuiteCatalog.Raft).Run(new RandomWalk(1));
        using var file = Explained.Of(Schedule.Of(run, seed: 1, "Random")).ToFile();
        await using var browser = await Browser.OpenAsync(file.Path);

        Assert.Equal("All properties passed", await browser.TextAsync("document.querySelector('h1').innerText"));
        Assert.NotEqual("0", await browser.TextAsync("document.querySelectorAll('#logs .committed').length"));
        Assert.Equal("0", await browser.TextAsync("document.querySelectorAll('[data-mark]').length"));
        await AssertQuietAsync(browser, file.Path);
    }

    [Fact]
    [Trait("Category", "Tools")]
    public async Task A_duplicate_is_marked_and_the_page_can_be_stepped_through()
    {
        var explained = Explained.Of(
            Explained.Find("ResumeFromLastDelivered", "Resumable"), ranks: true);
        using var file = explained.ToFile();
        await using var browser = await Browser.OpenAsync(file.Path);

        Assert.Contains(
            "Resumable", await browser.TextAsync("document.querySelector('h1').innerText"), StringComparison.Ordinal);
        Assert.Contains(
            "duplicate",
            await browser.TextAsync("document.querySelector('[data-mark=duplicate][data-broken]').innerText"),
            StringComparison.OrdinalIgnoreCase);
        Assert.Equal(explained.Data.Moments.Count, int.Parse(await browser.TextAsync(ShownSteps)));

        var (state, top) = (await browser.TextAsync(StateText), await browser.TextAsync(CursorTop));
        await browser.EvaluateAsync(
            "(() => { const s = document.getElementById('slider'); s.value = 0; "
                + "s.dispatchEvent(new Event('input')); })()");
        Assert.NotEqual(state, await browser.TextAsync(StateText));
        Assert.NotEqual(top, await browser.TextAsync(CursorTop));
        Assert.Contains("The store is empty", await browser.TextAsync(StateText), StringComparison.Ordinal);

        var first = await browser.TextAsync(CursorTop);
        await browser.PressAsync("ArrowRight");
        Assert.NotEqual(first, await browser.TextAsync(CursorTop));
        await browser.EvaluateAsync("document.getElementById('to-violation').click()");
        Assert.Equal(top, await browser.TextAsync(CursorTop));

        await AssertQuietAsync(browser, file.Path);
    }

    [Fact]
    [Trait("Category", "Tools")]
    public async Task A_gap_is_marked_and_the_causal_slice_omits_later_events()
    {
        var explained = Explained.Of(Explained.Find("DropWhenBlocked", "Reliable"));
        using var file = explained.ToFile();
        await using var browser = await Browser.OpenAsync(file.Path, width: 480, isDark: true);

        Assert.Contains(
            "gap",
            await browser.TextAsync("document.querySelector('[data-mark=gap][data-broken]').innerText"),
            StringComparison.OrdinalIgnoreCase);
        await browser.EvaluateAsync("document.getElementById('causal-only').click()");
        Assert.Equal(
            explained.Data.Moments.Count(moment => moment.IsCausal), int.Parse(await browser.TextAsync(ShownSteps)));
        Assert.InRange(explained.Data.Moments.Count(moment => moment.IsCausal), 1, explained.Data.Moments.Count - 1);

        // In a narrow window, wide elements scroll on their own, and the page doesn't.
        Assert.Equal("0", await browser.TextAsync("Math.max(0, document.documentElement.scrollWidth - innerWidth)"));
        await AssertQuietAsync(browser, file.Path);
    }

    [Fact]
    [Trait("Category", "Long")]
    [Trait("Category", "Tools")]
    public async Task Without_a_certified_order_the_page_shows_the_claimed_revisions()
    {
        var explained = Explained.Of(
            Explained.Find("RetryUnknownWrites", "LinearizableRevisions"));
        Assert.False(explained.Store.IsCertified);
        using var file = explained.ToFile();
        await using var browser = await Browser.OpenAsync(file.Path);
        Assert.Contains(
            "claim", await browser.TextAsync("document.getElementById('matrix').innerText"), StringComparison.Ordinal);
        await AssertQuietAsync(browser, file.Path);
    }

    [Fact]
    [Trait("Category", "Tools")]
    public async Task Errors_and_requests_of_a_page_are_recorded()
    {
        using var file = TemporaryFile.With(
            "<script src='missing.js'></script><script>console.error('said'); throw new Error('thrown');</script>",
            ".html");
        await using var browser = await Browser.OpenAsync(file.Path);
        foreach (var complaint in (string[])["missing.js", "said", "thrown"])
        {
            await browser.WaitForComplaintAsync(complaint);
        }

        Assert.Contains(browser.Requests, request => request.EndsWith("missing.js", StringComparison.Ordinal));
    }

    private static async Task AssertQuietAsync(Browser browser, string path)
    {
        // Errors are reported in order, so all others have arrived before this one.
        const string Last = "the last error";
        await browser.EvaluateAsync($"console.error('{Last}')");
        await browser.WaitForComplaintAsync(Last);
        Assert.Equal([Last], browser.Errors);
        Assert.Equal(
            [new Uri(path).AbsoluteUri],
            browser.Requests.Where(request => !request.StartsWith("data:", StringComparison.Ordinal)));
    }
}
