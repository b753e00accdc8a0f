using System.Xml.Linq;

namespace Vigil.Tests.Summary;

/// <summary>A test that has failed.</summary>
/// <param name="Name">Its full name.</param>
/// <param name="Report">Its message.</param>
internal sealed record FailedTest(string Name, PrintedReport Report)
{
    private static readonly XNamespace Trx = "http://microsoft.com/schemas/VisualStudio/TeamTest/2010";

    /// <summary>Lists the failed tests in the text of a .trx file.</summary>
    public static IEnumerable<FailedTest> Read(string results) =>
        from result in XDocument.Parse(results).Descendants(Trx + "UnitTestResult")
        where result.Attribute("outcome")?.Value == "Failed"
        let message = result.Descendants(Trx + "Message").FirstOrDefault()?.Value ?? ""
        select new FailedTest(result.Attribute("testName")?.Value ?? "", PrintedReport.Parse(message));
}
