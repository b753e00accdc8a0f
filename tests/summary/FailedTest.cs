using System.Globalization;
using System.Text.RegularExpressions;

namespace Vigil.Tests.Summary;

/// <summary>A test that has failed.</summary>
/// <param name="Name">Its full name.</param>
/// <param name="Report">Its message.</param>
internal sealed partial record FailedTest(string Name, PrintedReport Report)
{
    private const int MaxFrames = 4;

    /// <summary>Describes a failed test. The message of a time limit doesn't say what the test waited for.</summary>
    public static FailedTest Of(TestResult test) =>
        new(test.Name, PrintedReport.Parse(TimeLimit().IsMatch(test.Message) ? DescribeWait(test) : test.Message));

    private static string DescribeWait(TestResult test)
    {
        // The innermost frame is what the test waited for, and the outermost frames are the test's own.
        var frames = Frame().Matches(test.StackTrace).DistinctBy(static frame => frame.Value).ToList();
        var shown = frames.Take(1).Concat(frames.Skip(1).TakeLast(MaxFrames - 1));
        return $"{test.Message}\nAfter {test.Duration.TotalSeconds:n0} s, the test still waited for:\n"
            + string.Concat(shown.Select(DescribeFrame));
    }

    private static string DescribeFrame(Match frame)
    {
        var (path, line) = (frame.Groups[1].Value, int.Parse(frame.Groups[2].ValueSpan, CultureInfo.InvariantCulture));
        var code = File.Exists(path) ? File.ReadLines(path).ElementAtOrDefault(line - 1)?.Trim() : "";
        return $"  {path}({line}): {code}\n";
    }

    [GeneratedRegex(@"^System\.[\w.]*(Canceled|Timeout)Exception : |^Grpc\..*(Cancelled|Deadline)")]
    private static partial Regex TimeLimit();

    [GeneratedRegex(@" in (.+):line (\d{1,9})")]
    private static partial Regex Frame();
}
