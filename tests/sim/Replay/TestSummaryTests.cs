using System.Xml.Linq;
using Vigil.Tests.Summary;
using Vigil.Tests.Support;
using Xunit;
using static Vigil.Sim.Engine.FailureSections;

namespace Vigil.Tests.Sim.Replay;

/// <summary>A failed test has a short report, and a failed run has one summary that says where to start.</summary>
public sealed class TestSummaryTests
{
    private static readonly string Command = $"vigil-sim replay /{new string('p', 600)}.schedule.json";

    [Fact]
    public void A_short_report_stays_whole_and_is_not_saved()
    {
        var report = Report("Unique", steps: 5);
        Assert.Equal(
            report.Split('\n', StringSplitOptions.RemoveEmptyEntries),
            ShortReport.Of(report, static _ => throw new InvalidOperationException()).Split('\n'));
    }

    [Fact]
    public void A_long_report_keeps_its_marked_steps_their_predecessors_and_its_command()
    {
        var (report, saved) = (Report("Unique", steps: 200, 3, 150), "");

        var text = ShortReport.Of(report, whole =>
        {
            saved = whole;
            return "whole.txt";
        });

        Assert.Equal(report, saved);
        Assert.InRange(text.Split('\n').Length, ShortReport.MaxLines - 2, ShortReport.MaxLines);
        Assert.Matches("(?s)\n  >   3  step 3\n.*\n    149  step 149\n  > 150  step 150\n +… 50 more lines\n", text);
        Assert.EndsWith($"\nreplay    {Command}\ndetails   whole.txt", text, StringComparison.Ordinal);
        Assert.Equal(200, PrintedReport.Parse(text).Shorten(12).Steps);
    }

    [Fact]
    public void A_long_line_keeps_its_beginning_and_its_end() => Assert.Matches(
        "^BROKEN +Unique: (😀){50,200} … (😀){50,200} Version is 2.\ndetails +file$",
        ShortReport.Of(
            Section("BROKEN", $"Unique: {string.Concat(Enumerable.Repeat("😀", 999))} Version is 2."),
            static _ => "file"));

    [Fact]
    public void A_report_survives_a_file_that_cannot_be_written() => Assert.Matches(
        "(?s)^BROKEN +Unique: .*\nreplay .*\nerror +Saving failed",
        ShortReport.Of(Report("Unique", steps: 200), static _ => throw new IOException()));

    [Fact]
    public void Failures_are_grouped_by_guarantee_and_the_shortest_is_shown()
    {
        var sequential = Section("BROKEN", "Reliable: A gap.")
            + Section("input", "Case()\n  1  Watch()\n  2  Write()")
            + Section("replay", "its command");

        var summary = Summarize(
            ("A", "Failed", "Assert.Equal() Failure"),
            ("B", "Failed", Report("Unique", steps: 9)),
            ("C", "Failed", $"Some.Exception : \n{Report("Unique", steps: 7)}"),
            ("D", "Failed", $"Some.Exception : {sequential}"),
            ("E", "Passed", ""));

        Assert.Matches(
            "^4 tests failed.\nTests .*\n +1  Reliable +2  D\n +2  Unique +7  C\n +1  \\(none named\\) +A\n\n",
            summary);
        Assert.EndsWith($"Start with D:\n{sequential.TrimEnd()}", summary, StringComparison.Ordinal);
    }

    [Fact]
    public void The_summary_of_many_long_failures_fits_on_a_screen()
    {
        var summary = Summarize([.. Enumerable.Range(0, 30).Select(i => ($"T{i}", "Failed", Report($"Law{i}", 90)))]);

        Assert.InRange(summary.Split('\n').Length, 20, RunSummary.MaxLines);
        Assert.Contains("   22  (more)\n", summary, StringComparison.Ordinal);
        Assert.EndsWith(Command, summary, StringComparison.Ordinal);
    }

    [Fact]
    public void Any_other_message_is_shown_from_its_beginning() => Assert.Matches(
        "(?s)Start with A:\nline 0\nline 1\n.* more lines$",
        Summarize(("A", "Failed", string.Join('\n', Enumerable.Range(0, 99).Select(static i => $"line {i}")))));

    [Fact]
    public void A_run_that_checked_no_main_property_has_no_summary() =>
        Assert.Empty(Summarize(("Vigil.Properties.Store.Other.Test", "Passed", $"{new CheckedWork(1, 1)}")));

    [Fact]
    public void A_passing_run_adds_up_each_property_and_the_states() => Assert.Equal(
        """
        Property                 Cases  Executions  Distinct interleavings  Under Coyote
        GapFreeWatches           1,400       3,400                   2,990           88%
        Other                        5          10                       9            0%
        Pairs of features: 2 of 3, each in at least 7 of a property's executions.
        The model checker visited all 1,000,020 states of 2 scopes.
        """,
        Summarize(
            ("Vigil.Properties.Other.A", "Passed", $"{new CheckedWork(5, 10, 9)}"),
            ("Vigil.Properties.GapFreeWatches.A", "Passed", $"Ok.\n{new CheckedWork(1_000, 3_000, 2_990, 3_000)}\n"),
            ("Vigil.Properties.GapFreeWatches.B", "Passed", $"{new CheckedWork(400, 400)}"),
            ("Pairs(1)", "Passed", $"{ExercisedPairs.Of([4, 5, 6])}"),
            ("Pairs(2)", "Passed", $"{ExercisedPairs.Of([9, 0, 7])}"),
            ("Scope(1)", "Passed", PassSummary.Visited(1_000_000)),
            ("Scope(2)", "Passed", PassSummary.Visited(20))),
        ignoreLineEndingDifferences: true);

    [Fact]
    public void A_test_that_reaches_its_time_limit_shows_what_it_waited_for()
    {
        using var folder = new TemporaryFolder();
        folder.Write("Test.cs", "var watch = Start();\n    await watch.NextAsync(timeout);\n");
        var path = Path.Combine(folder.Path, "Test.cs");
        var test = new TestResult(
            "A",
            HasFailed: true,
            Hang.Timeout,
            Output: "",
            $"{typeof(OperationCanceledException)} : The operation was canceled.",
            $"   at System.Threading.SemaphoreSlim.WaitAsync()\n   at Tests.A() in {path}:line 2\n");

        Assert.EndsWith(
            $"After 300 s, the test still waited for:\n  {path}(2): await watch.NextAsync(timeout);",
            $"{FailedTest.Of(test).Report}",
            StringComparison.Ordinal);
    }

    private static string Report(string law, int steps, params int[] marked) =>
        Head([$"{law}: It is violated."], seed: "0x1")
        + Trace([.. Enumerable.Range(1, steps).Select(step => ($"step {step}", marked.Contains(step)))], int.MaxValue)
        + Section("replay", Command);

    private static string Summarize(params (string Name, string Outcome, string Message)[] tests)
    {
        XNamespace trx = "http://microsoft.com/schemas/VisualStudio/TeamTest/2010";
        var results = tests.Select(test => new XElement(
            trx + "UnitTestResult",
            new XAttribute("testName", test.Name),
            new XAttribute("outcome", test.Outcome),
            new XElement(trx + (test.Outcome == "Passed" ? "StdOut" : "Message"), test.Message)));
        return RunSummary.Write([new XElement(trx + "TestRun", results)]);
    }
}
