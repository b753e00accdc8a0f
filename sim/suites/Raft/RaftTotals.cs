namespace Vigil.Sim.Suites;

/// <summary>The totals of a search of Raft alone.</summary>
internal sealed class RaftTotals
{
    /// <summary>The number of steps.</summary>
    public long Steps { get; private set; }

    /// <summary>The number of terms in which there was a leader.</summary>
    public long Elections { get; private set; }

    /// <summary>The maximum number of ticks that a cluster needed to converge.</summary>
    public int MaxHealingTicks { get; private set; }

    /// <summary>How often each <see cref="RaftCoveragePoint"/> was reached.</summary>
    public long[] Coverage { get; } = new long[Enum.GetValues<RaftCoveragePoint>().Length];

    /// <summary>Adds an execution, unless it belongs to another suite or ended with an exception.</summary>
    public void Add(SuiteRun run)
    {
        if (run.Report is not RaftReport report)
        {
            return;
        }

        Steps += report.Steps;
        Elections += report.Elections;
        MaxHealingTicks = Math.Max(MaxHealingTicks, report.HealingTicks);
        for (var i = 0; i < Coverage.Length; i++)
        {
            Coverage[i] += report.Coverage[i];
        }
    }
}
