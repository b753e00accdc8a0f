using Vigil.Model;
using Vigil.Sim.Harness.Checks.History;

namespace Vigil.Interop.Soak;

/// <summary>Measures for how long no client could write.</summary>
internal static class Downtime
{
    /// <summary>
    /// The time from a fault to the first acknowledgement of a put called after it; null while there is none.
    /// </summary>
    public static TimeSpan? After(FaultRecord fault, IReadOnlyList<Operation> operations)
    {
        TimeSpan? first = null;
        for (var i = operations.Count - 1; i >= 0 && operations[i].Invoked > fault.Seq; i--)
        {
            if (operations[i] is { Request: PutRequest, Outcome.IsOk: true, ReturnedAt: { } at }
                && (first is null || at < first))
            {
                first = at;
            }
        }

        return first - fault.At;
    }

    /// <summary>The <paramref name="percent"/>th percentile of the times; zero if there are none.</summary>
    public static TimeSpan Percentile(IEnumerable<TimeSpan> times, int percent)
    {
        TimeSpan[] sorted = [.. times.Order()];
        return sorted.Length == 0 ? TimeSpan.Zero : sorted[Math.Min(sorted.Length - 1, sorted.Length * percent / 100)];
    }
}
