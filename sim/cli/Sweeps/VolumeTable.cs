using Spectre.Console;
using Vigil.Sim.Harness;
using Vigil.Sim.Sweeps;

namespace Vigil.Sim.Cli;

/// <summary>Prints how much was simulated in virtual time, and how much of it an hour of CPU time buys.</summary>
internal static class VolumeTable
{
    private const double DaysOfYear = 365.25;

    /// <summary>The coverage points that stand for faults.</summary>
    private static readonly CoveragePoint[] Faults =
    [
        CoveragePoint.Reset, CoveragePoint.Partition, CoveragePoint.HalfOpen, CoveragePoint.Flapping,
        CoveragePoint.SlowLink, CoveragePoint.Restart, CoveragePoint.SilentRestart, CoveragePoint.Pause,
        CoveragePoint.SlowProcess, CoveragePoint.ClockJump,
        .. CoverageCounts.OfClusters.Where(static point => !IsOutcome(point)),
    ];

    /// <summary>The number of faults that were injected.</summary>
    public static long CountFaults(CoverageCounts coverage) => Faults.Sum(fault => coverage[fault]);

    /// <summary>Prints the table; nothing when no virtual time passed.</summary>
    /// <param name="counts">The totals.</param>
    /// <param name="coverage">The coverage points that were reached.</param>
    /// <param name="cpu">The CPU time that was used; zero when not measured.</param>
    public static void Print(SweepCounts counts, CoverageCounts coverage, TimeSpan cpu)
    {
        var days = counts.Simulated.TotalDays;
        if (days <= 0)
        {
            return;
        }

        var table = new Table().Border(TableBorder.Rounded).AddColumns("virtual time", "");
        table.AddRow("clients or faults active", $"{counts.Volume.Busy / counts.Simulated:p0}");
        if (cpu > TimeSpan.Zero)
        {
            // Time spent settling counts for at most half.
            var counted = Math.Min(days, 2 * counts.Volume.Busy.TotalDays);
            table.AddRow("years per CPU hour", $"{days / DaysOfYear / cpu.TotalHours:n2}");
            table.AddRow("  with at most half idle time", $"{counted / DaysOfYear / cpu.TotalHours:n2}");
        }

        table.AddRow("acknowledged per day", $"{counts.Volume.Acknowledged / days:n0}");
        if (counts.Volume.Elections > 0)
        {
            table.AddRow("terms per day", $"{counts.Volume.Elections / days:n0}");
            table.AddRow("synced per day", $"{counts.Volume.BytesSynced / days / 1024 / 1024:n1} MiB");
        }

        table.AddRow("faults per day", $"{CountFaults(coverage) / days:n0}");
        foreach (var fault in Faults.Where(fault => coverage[fault] > 0))
        {
            table.AddRow($"  {SweepTables.Words(fault.ToString()).ToLowerInvariant()}", $"{coverage[fault] / days:n1}");
        }

        AnsiConsole.Write(table);
    }

    private static bool IsOutcome(CoveragePoint point) =>
        point is CoveragePoint.LeaderChanged or CoveragePoint.SnapshotInstalled;
}
