using Microsoft.Coyote.SystematicTesting;

namespace Vigil.Sim.Coyote;

/// <summary>What Coyote reports about a search.</summary>
/// <param name="Operations">The number of operations that it controlled, in all executions.</param>
/// <param name="MaxConcurrency">The most operations that were enabled at once.</param>
/// <param name="Lines">Its statistics, in its own words.</param>
internal sealed record CoyoteReport(int Operations, int MaxConcurrency, IReadOnlyList<string> Lines)
{
    private static readonly string[] Statistics =
        ["Controlled ", "Degree of concurrency", "Number of scheduling decisions"];

    /// <summary>Reads the report of a search.</summary>
    public static CoyoteReport Of(TestReport report) => new(
        report.TotalControlledOperations,
        report.MaxConcurrencyDegree,
        [
            .. report.GetText(report.Configuration).Split('\n', StringSplitOptions.TrimEntries)
                .Where(static line => Statistics.Any(start => line.StartsWith(start, StringComparison.Ordinal))),
        ]);
}
