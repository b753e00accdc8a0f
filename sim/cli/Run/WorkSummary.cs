using System.Globalization;
using Vigil.Sim.Harness;
using Vigil.Sim.Sweeps;

namespace Vigil.Sim.Cli;

/// <summary>Says what a sweep has simulated, and how much it has checked of each of the watch's guarantees.</summary>
internal static class WorkSummary
{
    /// <summary>Formats the lines.</summary>
    public static string Write(SweepTotals result)
    {
        var (work, counts, reached) = (result.Work, result.Counts, result.Coverage);

        // WatchResumed counts attempts, also those that reach no server. Only events prove that a new stream works.
        var reconnects = reached[CoveragePoint.EventsAfterResume];
        var (ofWatches, ofReads) = (reached[CoveragePoint.WatchCompacted], reached[CoveragePoint.CompactedRead]);
        return string.Create(
            CultureInfo.InvariantCulture,
            $"Simulated {work.Servers:n0} servers and {work.Clients:n0} clients: {work.Calls:n0} calls and "
            + $"{VolumeTable.CountFaults(reached):n0} faults in {counts.Simulated.TotalHours:n1} virtual hours.\n"
            + $"  linearizable revisions  {work.Writes:n0} writes ordered\n"
            + $"  gap-free watches        {reconnects:n0} reconnects survived, {counts.Events:n0} events in "
            + $"{work.Watches:n0} watches\n"
            + $"  compaction errors       {ofWatches:n0} seen by watches, {ofReads:n0} by reads\n");
    }
}
