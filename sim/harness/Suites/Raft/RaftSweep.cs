using Vigil.Sim.Engine.Choices;
using Vigil.Sim.Engine.Determinism;
using Vigil.Sim.Strategies;

namespace Vigil.Sim.Harness.Suites.Raft;

/// <summary>The options of a Raft sweep.</summary>
internal sealed record RaftSweepOptions
{
    /// <summary>The seed of the first execution; each further one adds 1.</summary>
    public ulong Seed { get; init; } = 1;

    /// <summary>The maximum number of executions.</summary>
    public int Executions { get; init; } = 1000;

    /// <summary>The time limit; null for none.</summary>
    public TimeSpan? Time { get; init; }

    public Strategy Strategy { get; init; }

    public RaftScope Scope { get; init; } = new();

    /// <summary>The law whose violation ends the search; null for any.</summary>
    public RaftLaw? Law { get; init; }

    /// <summary>The interval at which executions are repeated to check determinism; 0 for never.</summary>
    public int CheckEvery { get; init; } = 50;
}

/// <summary>The result of a Raft sweep.</summary>
/// <param name="Executions">The number of executions, including the failing one.</param>
/// <param name="Steps">The number of steps.</param>
/// <param name="Elections">The number of terms in which there was a leader.</param>
/// <param name="MaxHealingTicks">The maximum number of ticks that a cluster needed to converge.</param>
/// <param name="Coverage">How often each coverage point was reached.</param>
/// <param name="Elapsed">The real time that it took.</param>
/// <param name="Failure">The first execution that broke a law; null when all held.</param>
/// <param name="FailureSeed">The seed of that execution.</param>
internal sealed record RaftSweepResult(
    int Executions,
    long Steps,
    long Elections,
    int MaxHealingTicks,
    IReadOnlyList<long> Coverage,
    TimeSpan Elapsed,
    RaftReport? Failure,
    ulong FailureSeed);

/// <summary>Runs Raft executions until a law is broken or the budget is spent.</summary>
internal static class RaftSweep
{
    /// <param name="options">What to search.</param>
    /// <param name="time">The clock that measures the duration; it does not influence executions.</param>
    /// <param name="onProgress">Called after each execution with the number so far; null for none.</param>
    /// <param name="workers">
    /// Runs the executions; null for the calling thread. The result does not depend on it. Strategies that learn from
    /// previous executions run one at a time.
    /// </param>
    public static RaftSweepResult Run(
        RaftSweepOptions options, TimeProvider time, Action<int>? onProgress = null, IWorkers? workers = null)
    {
        var coverage = new long[Enum.GetValues<RaftCoveragePoint>().Length];
        var (executions, steps, elections, ticks) = (0, 0L, 0L, 0);
        (RaftReport? Report, ulong Seed) failure = default;
        var loop = new SearchLoop(options.Strategy, options.Seed, options.Executions, time)
        {
            Time = options.Time,
            Workers = workers,
            OnProgress = onProgress,
        };
        var elapsed = loop.Run(Execute, Add);
        return new RaftSweepResult(
            executions, steps, elections, ticks, coverage, elapsed, failure.Report, failure.Seed);

        RaftReport Execute(IChooser chooser, ulong seed, int place) =>
            options.CheckEvery > 0 && place % options.CheckEvery == 0
                ? DeterminismCheck.Run((choices, _) => RaftExecution.Run(choices, options.Scope), chooser, seed)
                : RaftExecution.Run(new ChoiceStream(chooser), options.Scope);

        bool Add(RaftReport report, ulong seed)
        {
            executions++;
            steps += report.Steps;
            elections += report.Elections;
            ticks = Math.Max(ticks, report.HealingTicks);
            for (var i = 0; i < coverage.Length; i++)
            {
                coverage[i] += report.Coverage[i];
            }

            failure = report.Breaks(options.Law) ? (report, seed) : default;
            return failure.Report is null;
        }
    }

    /// <summary>Replays an execution from its choices.</summary>
    public static RaftReport Replay(IReadOnlyList<Choice> choices, RaftScope scope) =>
        RaftExecution.Run(new ChoiceStream(new ReplayChooser(choices, isStrict: false)), scope);
}
