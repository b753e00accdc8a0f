using Vigil.Sim.Testing;

namespace Vigil.Sim.Engine;

/// <summary>Runs the executions of a search, counts them, and keeps the first failure.</summary>
/// <remarks>
/// Some failures are found only after their execution has ended. Executions are therefore judged in batches, which
/// always end at the same places; everything after the first failing execution is discarded.
/// </remarks>
internal sealed class SearchTally(SimulationOptions options, Func<SimWorld, Task> test)
{
    /// <summary>
    /// The number of executions in a batch. If any of them threw, a garbage collection precedes the judgment.
    /// </summary>
    private const int SettleEvery = 64;

    private readonly List<(TestReport Report, ulong Seed)> _open = [];
    private readonly UnobservedCheck _unobserved = new();
    private readonly SpeciesCounts _behaviors = new();
    private SimulationResult _result = new(0, 0, 0, TimeSpan.Zero, 0, Failure: null);
    private TestReport? _broken;

    /// <summary>The seed of the execution that was judged last.</summary>
    private ulong _seed;
    private int _executions;

    /// <summary>The search of aimed faults.</summary>
    public FaultPairs Pairs { get; } = new();

    /// <summary>Runs the executions of the options' strategy until the search is over.</summary>
    /// <param name="adapt">Changes the chooser of each execution; null to use it as it is.</param>
    public void RunAll(Func<IChooser, IChooser>? adapt = null)
    {
        var loop = new SearchLoop(options.Strategy, options.Seed, options.Executions, Watchdog.RealClock)
        {
            Time = options.Time,
            OnProgress = options.OnProgress,
            Stop = options.Stop,
        };
        if (options.Workers > 1)
        {
            // Each aimed fault depends on the earlier executions, so such a search begins again with one worker.
            var aims = false;
            (loop with { Workers = ThreadWorkers.Of(options.Workers), Search = options.CreateSearch?.Invoke() }).Run(
                (chooser, seed, _) => Execute(adapt?.Invoke(chooser) ?? chooser, seed, FaultAim.Sample),
                (report, seed) => !(aims = _executions == 0 && report.Aiming is not null) && Add(report, seed));
            if (!aims)
            {
                return;
            }
        }

        (loop with { Executions = options.GivenExecutions ?? int.MaxValue, Search = options.CreateSearch?.Invoke() })
            .Run(
                (chooser, seed, _) => ExecuteNext(adapt?.Invoke(chooser) ?? chooser, seed),
                (report, seed) => Add(report, seed)
                    && (Pairs.IsUsed && options.GivenExecutions is null
                        ? !Pairs.IsComplete
                        : _executions < options.Executions));
    }

    /// <summary>Runs one execution, for a search that has its own choosers.</summary>
    /// <param name="chooser">Makes the choices.</param>
    /// <param name="seed">The seed of the execution.</param>
    /// <param name="aims">Whether a fault may be aimed, so that the execution depends on the earlier ones.</param>
    public TestReport Run(IChooser chooser, ulong seed, bool aims = false)
    {
        var report = aims ? ExecuteNext(chooser, seed) : Execute(chooser, seed, FaultAim.Sample);
        Add(report, seed);
        options.OnProgress?.Invoke(_executions);
        return report;
    }

    /// <summary>The result of the search, with its failure shrunk.</summary>
    public SimulationResult ToResult()
    {
        Settle();
        return _broken is null
            ? _result with { Pairs = [.. Pairs.Describe()] }
            : _result with
            {
                Failure = options.Describe?.Invoke(_broken, _seed, _result.Executions)
                    ?? TestFailures.Shrink(_broken, _seed, options, test, _result.Executions),
            };
    }

    /// <summary>The result of a search with an execution that is still running on another thread.</summary>
    public SimulationResult ToResult(RunawayException hung)
    {
        if (_broken is not { Broken.Message: var message } found)
        {
            var failure = TestFailures.Unfinished(
                hung.Choices, hung.Seed ?? _seed, options, hung.Message, _executions + 1);
            return _result with { Executions = failure.Execution, Failure = failure };
        }

        var unshrunk = TestFailures.Unfinished(found.Choices, _seed, options, message, _result.Executions);
        return _result with { Failure = unshrunk with { Notes = FailurePipeline.Note("Shrinking", hung.Message) } };
    }

    private TestReport ExecuteNext(IChooser chooser, ulong seed)
    {
        var aim = Pairs.Next();
        var report = Execute(chooser, seed, aim);
        Pairs.Add(aim, report.Aiming);
        return report;
    }

    private TestReport Execute(IChooser chooser, ulong seed, FaultAim aim)
    {
        var report = TestExecution.Run(test, chooser, TestBounds.Of(options), seed: seed, aim: aim);
        if (Recovery.Of(report, test, TestBounds.Of(options)) is not { IsRecovered: true } recovery)
        {
            return report;
        }

        report.Faults.Advice.Add($"{recovery}", 1);
        return report with { Broken = null };
    }

    /// <summary>Adds an execution; false once one has failed.</summary>
    private bool Add(TestReport report, ulong seed)
    {
        _open.Add((report, seed));
        if (++_executions % SettleEvery == 0 || report.Broken is not null)
        {
            Settle();
        }

        return _broken is null;
    }

    private void Settle()
    {
        UnobservedCheck.Prepare(_open.Select(static open => open.Report));
        var hadFailed = _broken is not null;
        foreach (var (report, seed) in _open)
        {
            // A search that goes on after its failure, such as an exhaustive one, counts its further executions too.
            if (_broken is null || hadFailed)
            {
                Count(report);
            }

            if (_broken is null)
            {
                _seed = seed;
                _broken = Judge(report) is { Broken: not null } broken ? broken : null;
            }
        }

        _open.Clear();
    }

    private void Count(TestReport report)
    {
        _behaviors.Add(report.Class);
        _result.Marks.Add(report.Marks);
        _result.Faults.Add(report.Faults);
        _result = _result with
        {
            Executions = _result.Executions + 1,
            Choices = _result.Choices + report.Choices.Count,
            Steps = _result.Steps + report.Steps,
            Simulated = _result.Simulated + report.Elapsed,
            Hash = StepId.Mix(_result.Hash, report.Hash),
            NewBehaviorChance = CoverageEstimate.Of(_behaviors).NewChance,
        };
    }

    private TestReport Judge(TestReport report)
    {
        if (report.Broken is not null)
        {
            return report;
        }

        if (report.Findings.Escape is { } escape)
        {
            return report with { Broken = escape };
        }

        if (!_unobserved.IsSuspect(report))
        {
            return report;
        }

        var again = TestExecution.Run(
            test, new ReplayChooser(report.Choices, isStrict: true), TestBounds.Of(options), settles: true);
        return again.Divergence is null && UnobservedCheck.IsUnobserved(again.Broken?.Key) ? again : report;
    }
}
