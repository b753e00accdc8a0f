using System.Globalization;
using System.Xml.Linq;

namespace Vigil.Tests.Summary;

/// <summary>The result of a test in a .trx file.</summary>
/// <param name="Name">The full name of the test.</param>
/// <param name="HasFailed">Whether the test has failed.</param>
/// <param name="Duration">The real time that it took.</param>
/// <param name="Output">What it has written.</param>
/// <param name="Message">The message of its failure.</param>
/// <param name="StackTrace">The stack trace of its failure.</param>
internal sealed record TestResult(
    string Name, bool HasFailed, TimeSpan Duration, string Output, string Message, string StackTrace)
{
    private static readonly XNamespace Trx = "http://microsoft.com/schemas/VisualStudio/TeamTest/2010";

    /// <summary>Lists the results in a .trx file.</summary>
    public static IEnumerable<TestResult> Read(XContainer run) =>
        from result in run.Descendants(Trx + "UnitTestResult")
        select new TestResult(
            result.Attribute("testName")?.Value ?? "",
            result.Attribute("outcome")?.Value == "Failed",
            TimeSpan.Parse(result.Attribute("duration")?.Value ?? "0", CultureInfo.InvariantCulture),
            TextOf(result, "StdOut"),
            TextOf(result, "Message"),
            TextOf(result, "StackTrace"));

    /// <summary>Lists the lines that the test process has written to the console.</summary>
    public static string[] ReadConsole(XContainer run) =>
        [.. run.Descendants(Trx + "ResultSummary").SelectMany(static summary => TextOf(summary, "StdOut").Split('\n'))];

    private static string TextOf(XElement parent, string name) =>
        parent.Descendants(Trx + name).FirstOrDefault()?.Value ?? "";
}
