using Vigil.Sim.Engine.Choices;
using Vigil.Sim.Harness.Clusters;

namespace Vigil.Sim.Harness.Reports;

/// <summary>The result of replaying a recorded execution in this build.</summary>
public enum ReplayResultKind
{
    /// <summary>The recorded choices produce the same execution.</summary>
    Exact,

    /// <summary>The recorded choices no longer apply, but the same law was broken in another execution.</summary>
    Refound,

    /// <summary>The recorded choices no longer apply, and the law held in every execution tried.</summary>
    Gone,
}

/// <summary>A recorded execution, reproduced in a build that may differ from the original.</summary>
/// <param name="Kind">The result.</param>
/// <param name="Report">The execution; if the failure is gone, the one closest to the recording.</param>
/// <param name="Schedule">The schedule that replays it in this build.</param>
/// <param name="Executions">The number of executions run.</param>
internal sealed record ReplayResult(ReplayResultKind Kind, ExecutionReport Report, Schedule Schedule, int Executions)
{
    /// <summary>The number of executions after which a failure counts as gone.</summary>
    public const int MaxExecutions = 2000;

    /// <summary>The first attempts stay close to the recorded order, in case only a small change is needed.</summary>
    private const int MaxDeviations = 400;

    /// <summary>The law that was broken in the recording; empty for none.</summary>
    public string Law { get; private init; } = "";

    /// <summary>
    /// Where a strict replay diverged from the recording; null when it did not, or when another execution was used.
    /// </summary>
    public string? Divergence { get; private init; }

    /// <summary>Reproduces a recorded execution.</summary>
    /// <param name="schedule">The recording.</param>
    /// <param name="maxExecutions">
    /// The number of executions to search for the failure if the exact replay fails; 0 for none.
    /// </param>
    /// <param name="onProgress">Receives the number of executions of that search, after each one.</param>
    /// <exception cref="InvalidOperationException">This build does not have the recorded mutant.</exception>
    public static ReplayResult Of(Schedule schedule, int maxExecutions = MaxExecutions, Action<long>? onProgress = null)
    {
        ExecutionReport? nearest = null;
        string? divergence = null;
        try
        {
            var exact = schedule.Run(isStrict: true);
            if (exact.Hash == schedule.Hash)
            {
                return new ReplayResult(ReplayResultKind.Exact, exact, schedule, 1) { Law = schedule.Law };
            }
        }
        catch (ReplayDivergedException diverged)
        {
            divergence = diverged.Message;
        }

        var done = 1;
        foreach (var chooser in Choosers(schedule, maxExecutions))
        {
            done++;
            var report = schedule.Run(chooser);
            nearest ??= report;
            onProgress?.Invoke(done - 1);
            if (schedule.Law.Length > 0 && !report.Holds && report.Violations[0].Law.Name == schedule.Law)
            {
                return new ReplayResult(ReplayResultKind.Refound, report, schedule.As(report), done)
                {
                    Law = schedule.Law,
                    Divergence = divergence,
                };
            }
        }

        nearest ??= schedule.Run(new EventChooser(schedule.Order, schedule.Choices, deviation: null));
        return new ReplayResult(ReplayResultKind.Gone, nearest, schedule.As(nearest), done)
        {
            Law = schedule.Law,
            Divergence = divergence,
        };
    }

    private static IEnumerable<IChooser> Choosers(Schedule schedule, int maxExecutions)
    {
        for (var i = 0; i < maxExecutions; i++)
        {
            yield return i switch
            {
                0 => new EventChooser(schedule.Order, schedule.Choices, deviation: null),
                1 => new ReplayChooser(schedule.Choices, isStrict: false),
                < MaxDeviations => new EventChooser(schedule.Order, schedule.Choices, new RandomWalk((ulong)i)),
                _ => new RandomWalk((ulong)i),
            };
        }
    }
}
