using Vigil.Sim.Engine;
using Vigil.Tests.Summary;

namespace Vigil.Tests.Support;

/// <summary>Keeps the output of a failed test short, because one bug usually fails many tests.</summary>
internal static class ShortReport
{
    /// <summary><c>dotnet test</c> adds about a dozen lines to each message.</summary>
    public const int MaxLines = 26;

    /// <summary>Shortens a report. If that leaves anything out, the whole report goes to a file.</summary>
    /// <param name="report">The report.</param>
    /// <param name="save">Writes the whole report to a file, and returns its path.</param>
    public static string Of(string report, Func<string, string> save)
    {
        var whole = PrintedReport.Parse(report);
        if ($"{whole.Shorten(MaxLines)}" == $"{whole}")
        {
            return $"{whole}";
        }

        var details = FailurePipeline.Describe("Saving", () => FailureSections.Section("details", save(report)));
        return $"{whole.Shorten(MaxLines - 1)}\n{details.TrimEnd()}";
    }
}
