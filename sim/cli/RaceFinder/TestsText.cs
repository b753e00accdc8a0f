using System.Globalization;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using Vigil.Sim.Sweeps;
using static Vigil.Sim.Engine.FailureSections;

namespace Vigil.Sim.Cli;

/// <summary>The formats of <c>--output</c>.</summary>
internal enum TestsFormat
{
    /// <summary>For people.</summary>
    Text,

    /// <summary>One object on a line for each test.</summary>
    Json,
}

/// <summary>Writes the verdicts of tests.</summary>
internal static class TestsText
{
    private const string Margin = "        ";

    private static readonly JsonSerializerOptions Json = new(JsonSerializerOptions.Web)
    {
        Converters = { new JsonStringEnumConverter(JsonNamingPolicy.CamelCase) },
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    };

    /// <summary>A verdict for people: one line, and then all that there is to say.</summary>
    public static string AsText(TestVerdict verdict)
    {
        var result = verdict.Result;
        var counts =
            string.Create(CultureInfo.InvariantCulture, $"{result.Counted}, {verdict.Took.TotalSeconds:0.0} s");
        var first = verdict.Outcome switch
        {
            Outcome.Passed => $"passed  {result.Test}: {counts}; {Explored(verdict)}"
                + (verdict.Message is null ? "" : $"\n{Margin}{verdict.Message}"),
            Outcome.Incomplete => $"incomplete  {result.Test}: {counts}; {verdict.Message}",
            Outcome.Known => $"known   {result.Test}: {counts}; {verdict.Message?.Split('\n')[0]}",
            Outcome.Broken when result.NormalFailure is not null => $"BROKEN  {result.Test}: {verdict.Message}",
            Outcome.Broken => $"BROKEN  {result.Test}: {counts}",
            Outcome.Unchecked => $"UNCHECKED  {result.Test}: {counts}. {verdict.Message}",
            Outcome.Race => $"RACE    {result.Test}: {counts}",
            Outcome.NotSearched => $"not searched  {result.Test}: {verdict.Message}",
            Outcome.Unfinished => $"UNFINISHED  {result.Test}: {verdict.Message}",
            _ => $"stopped  {result.Test}: {counts}. {verdict.Message ?? "No execution failed."}",
        };
        return $"{first}\n{string.Concat(result.Remarks.Select(static remark => $"{Margin}{remark}\n"))}"
            + (verdict.Outcome != Outcome.Known && Report(verdict) is { } report ? $"\n{report}\n\n" : "");
    }

    /// <summary>A verdict for programs.</summary>
    public static string AsJson(TestVerdict verdict) => JsonSerializer.Serialize(
        new
        {
            verdict.Result.Test,
            verdict.Outcome,
            verdict.Result.Executions,
            Seconds = Math.Round(verdict.Took.TotalSeconds, 3),
            Explored = verdict.Outcome == Outcome.Passed ? Explored(verdict) : null,
            verdict.Message,
            verdict.Result.Failure?.Found.StackTrace,
            verdict.Result.Remarks,
            Schedule = verdict.Files?.Schedule ?? verdict.Unshrunk,
            verdict.Files?.Page,
            verdict.BySeed,
            Report = Report(verdict),
        },
        Json) + "\n";

    /// <summary>The failure in full, or only the commands that replay it; null for none.</summary>
    public static string? Report(TestVerdict verdict) => verdict.Files is var (schedule, page)
        ? verdict.Result.Failure?.Tell(page, CommandFor(schedule), verdict.BySeed)
        : Section("replay", verdict.Unshrunk is { } file ? CommandFor(file) : "") + BySeed(verdict.BySeed)
            is { Length: > 0 } commands ? commands.TrimEnd() : null;

    private static string CommandFor(string schedule) => FailureText.CommandFor(schedule, ThisProgram.Anywhere);

    /// <summary>The last lines, after some of a number of tests have begun.</summary>
    public static string Summary(IReadOnlyList<TestVerdict> verdicts, int tests)
    {
        var red = verdicts.Count(static one => one.IsRed || one.Unshrunk is not null);
        var passed = Count(Outcome.Passed);
        var text = new StringBuilder().AppendLine(
            passed == tests ? tests == 1 ? "The test passed." : $"All {tests:n0} tests passed."
            : red > 0 ? $"{red:n0} of {tests:n0} tests failed or have a data race."
            : Count(Outcome.Known) > 0 ? $"None of {tests:n0} tests has a new failure; {passed:n0} passed."
            : $"None of {tests:n0} tests failed; {passed:n0} passed.");
        (int Count, string What)[] others =
        [
            (Count(Outcome.Known), "failed as listed in the baseline"),
            (Count(Outcome.Incomplete), "had an incomplete search"),
            (Count(Outcome.NotSearched), "could not be searched, for the reasons above"),
            (Count(Outcome.Unfinished), "could not be run to the end, so their result is unknown"),
            (Count(Outcome.Stopped) + tests - verdicts.Count, "were stopped, or had not started"),
        ];
        foreach (var (count, what) in others.Where(static other => other.Count > 0))
        {
            text.AppendLine(CultureInfo.InvariantCulture, $"{count:n0} {what}.");
        }

        return text.ToString();

        int Count(Outcome outcome) => verdicts.Count(one => one.Outcome == outcome);
    }

    /// <summary>What the search of a test that passed has explored.</summary>
    public static string Explored(TestVerdict verdict) => verdict.Result.All switch
    {
        null => verdict.Result.Explored,
        { IsComplete: true } => "all schedules were run, except equivalent schedules; not explored: weak memory, time, "
            + "random numbers, the choice of a pool thread, and context switches inside .NET and packages",
        _ => "not all schedules were run: increase -n",
    };
}
