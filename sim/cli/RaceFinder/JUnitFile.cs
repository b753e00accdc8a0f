using System.Globalization;
using System.Text;
using System.Xml;
using System.Xml.Linq;

namespace Vigil.Sim.Cli;

/// <summary>Writes the verdicts of tests as JUnit XML, which CI servers show.</summary>
internal static class JUnitFile
{
    /// <summary>Writes a suite for each assembly.</summary>
    public static void Write(Stream file, IEnumerable<(string Name, IReadOnlyList<TestVerdict> Verdicts)> suites) =>
        new XDocument(new XElement("testsuites", suites.Select(static one => SuiteOf(one.Name, one.Verdicts))))
            .Save(file);

    private static XElement SuiteOf(string suite, IReadOnlyList<TestVerdict> verdicts) =>
        new(
            "testsuite",
            new XAttribute("name", Clean(suite)),
            new XAttribute("tests", verdicts.Count),
            new XAttribute("failures", verdicts.Count(static one => KindOf(one) == "failure")),
            new XAttribute("errors", verdicts.Count(static one => KindOf(one) == "error")),
            new XAttribute("skipped", verdicts.Count(static one => KindOf(one) == "skipped")),
            TimeOf(verdicts.Aggregate(TimeSpan.Zero, static (sum, one) => sum + one.Took)),
            verdicts.Select(CaseOf));

    private static XElement CaseOf(TestVerdict verdict)
    {
        var test = verdict.Result.Test;
        var dot = test.Split('(')[0].LastIndexOf('.');
        var text = Clean(TestsText.AsText(verdict));
        return new XElement(
            "testcase",
            new XAttribute("classname", Clean(test[..dot])),
            new XAttribute("name", Clean(test[(dot + 1)..])),
            TimeOf(verdict.Took),
            KindOf(verdict) is { } kind
                ? new XElement(
                    kind, new XAttribute("message", Clean(verdict.Message ?? "The search was stopped.")), text)
                : new XElement("system-out", text));
    }

    private static string? KindOf(TestVerdict verdict) => verdict.Outcome switch
    {
        Outcome.Passed => null,
        _ when verdict.IsRed => "failure",
        Outcome.Unfinished => "error",
        _ => "skipped",
    };

    private static XAttribute TimeOf(TimeSpan time) =>
        new("time", time.TotalSeconds.ToString("0.000", CultureInfo.InvariantCulture));

    /// <summary>Escapes the characters that XML can't hold, such as those of colors in a test's output.</summary>
    private static string Clean(string text) => string.Concat(text.EnumerateRunes().Select(static (Rune rune) =>
        !rune.IsBmp || XmlConvert.IsXmlChar((char)rune.Value)
            ? rune.ToString()
            : string.Create(CultureInfo.InvariantCulture, $"\\u{rune.Value:x4}")));
}
