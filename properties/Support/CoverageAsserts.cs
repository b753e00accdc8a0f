using Vigil.Sim.Testing;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Properties.Support;

/// <summary>Makes sure that the laws of a search did not hold merely because nothing happened.</summary>
internal static class CoverageAsserts
{
    /// <summary>Fails unless the executions reached a coverage point often enough.</summary>
    /// <remarks>A small shard or a time limit can leave too few executions for an average.</remarks>
    /// <param name="result">The result of the search; null when a schedule was replayed instead.</param>
    /// <param name="point">The coverage point.</param>
    /// <param name="perExecution">The minimum, on average.</param>
    public static void MustReach(this SimulationResult? result, string point, double perExecution)
    {
        if (result is not null && !Budget.IsReduced)
        {
            Assert.InRange(result.Reached(point), perExecution * result.Executions, double.MaxValue);
        }
    }
}
