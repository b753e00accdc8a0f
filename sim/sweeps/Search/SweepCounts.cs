using Vigil.Sim.Engine;
using Vigil.Sim.Harness;

namespace Vigil.Sim.Sweeps;

/// <summary>The totals of a sweep or a part of one.</summary>
/// <param name="Executions">The number of executions, including those that broke a law.</param>
/// <param name="Choices">The number of choices.</param>
/// <param name="Steps">The number of scheduler steps.</param>
/// <param name="Operations">The number of calls that clients made.</param>
/// <param name="Events">The number of watch events that clients received.</param>
/// <param name="Simulated">The virtual time that passed.</param>
internal readonly record struct SweepCounts(
    long Executions, long Choices, long Steps, long Operations, long Events, TimeSpan Simulated)
{
    /// <summary>The executions chosen by PCT, with their sizes.</summary>
    public PctShare Pct { get; init; }

    /// <summary>The amount of work done in virtual time.</summary>
    public SweepVolume Volume { get; init; }

    /// <summary>The totals of one execution.</summary>
    public static SweepCounts Of(ExecutionReport report)
    {
        var events = 0L;
        foreach (var watch in report.History.Watches)
        {
            foreach (var item in watch.Items)
            {
                events += item is WatchEvents delivery ? delivery.Events.Count : 0;
            }
        }

        return new SweepCounts(
            1, report.Choices.Count, report.Steps, report.History.Operations.Count, events, report.Elapsed)
        {
            Pct = report.Pct,
            Volume = report.Volume,
        };
    }

    /// <summary>Adds two totals.</summary>
    public SweepCounts Plus(SweepCounts other) => new(
        Executions + other.Executions,
        Choices + other.Choices,
        Steps + other.Steps,
        Operations + other.Operations,
        Events + other.Events,
        Simulated + other.Simulated)
    {
        Pct = Pct.Plus(other.Pct),
        Volume = Volume.Plus(other.Volume),
    };
}
