using Microsoft.Coyote.SystematicTesting;

namespace Vigil.Sim.Coyote;

/// <summary>What Coyote's testing engine reports about a search.</summary>
/// <param name="Operations">The number of operations that it controlled, in all executions.</param>
/// <param name="MaxConcurrency">The most operations that were enabled at once.</param>
/// <param name="Groups">The number of groups of operations, in all executions. PCT gives priorities to groups.</param>
/// <param name="Lines">Its statistics, in its own words.</param>
internal sealed record CoyoteReport(int Operations, int MaxConcurrency, int Groups, IReadOnlyList<string> Lines)
{
    private static readonly string[] Statistics = ["Controlled ", "Degree of ", "Number of scheduling decisions"];

    /// <summary>Reads the report of an engine that has run.</summary>
    public static CoyoteReport Of(TestingEngine engine) => new(
        engine.TestReport.TotalControlledOperations,
        engine.TestReport.MaxConcurrencyDegree,
        engine.TestReport.TotalOperationGroupingDegree,
        [
            .. engine.GetReport().Split('\n').Select(static line => line.TrimStart('.').Trim())
                .Where(static line => Statistics.Any(start => line.StartsWith(start, StringComparison.Ordinal))),
        ]);
}
