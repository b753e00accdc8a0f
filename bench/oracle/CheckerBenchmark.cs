using System.Globalization;
using Vigil.Sim.Harness;

namespace Vigil.Bench;

/// <summary>Measures the oracle on a synthetic history of 50 clients and 50 keys.</summary>
internal static class CheckerBenchmark
{
    /// <summary>Generates a valid history, checks it, and reports the time taken and the live memory.</summary>
    /// <param name="operations">The number of operations, at least 1.</param>
    /// <param name="unknownPercent">
    /// The percentage of operations with an unknown outcome; half of them take effect.
    /// </param>
    /// <param name="seed">The random seed; equal seeds generate equal histories.</param>
    /// <param name="time">The real clock.</param>
    /// <returns>One line of human-readable results.</returns>
    /// <exception cref="InvalidOperationException">The oracle did not accept the valid history.</exception>
    public static string Run(int operations, int unknownPercent, int seed, TimeProvider time)
    {
        var before = GC.GetTotalMemory(forceFullCollection: true);
        var history = new SyntheticClients(time, unknownPercent, seed).Run(operations);
        var historyBytes = GC.GetTotalMemory(forceFullCollection: true) - before;
        var allocatedBefore = GC.GetTotalAllocatedBytes();
        var start = time.GetTimestamp();
        var verdict = new HistoryOracle().Judge(history);
        var elapsed = time.GetElapsedTime(start);
        var allocated = GC.GetTotalAllocatedBytes() - allocatedBefore;
        var heap = GC.GetGCMemoryInfo(GCKind.Any).HeapSizeBytes;
        if (!verdict.Holds || verdict.IsUndecided)
        {
            throw new InvalidOperationException(
                $"A correct history was rejected: {string.Join("; ", verdict.Violations)}");
        }

        GC.KeepAlive(history);
        return string.Create(
            CultureInfo.InvariantCulture,
            $"{operations} operations, {verdict.UnknownWrites} unknown writes ({verdict.AppliedUnknownWrites} took "
            + $"effect): checked in {elapsed.TotalSeconds:F2} s, {operations / elapsed.TotalSeconds:F0} operations/s, "
            + $"{verdict.SearchSteps} backtracking steps; history {historyBytes >> 20} MiB, heap {heap >> 20} MiB, "
            + $"allocated by the check {allocated >> 20} MiB");
    }
}
