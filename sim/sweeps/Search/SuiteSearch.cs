using Vigil.Sim.Coyote;
using Vigil.Sim.Engine;
using Vigil.Sim.Harness;
using Vigil.Sim.Strategies;
using Vigil.Sim.Suites;

namespace Vigil.Sim.Sweeps;

/// <summary>The result of a <see cref="SuiteSearch"/>.</summary>
/// <param name="Executions">The number of executions, including the failing execution.</param>
/// <param name="Elapsed">The real time that the search took.</param>
/// <param name="Failure">The last execution, if it failed.</param>
/// <param name="Seed">The seed of the last execution.</param>
/// <param name="Coyote">Coyote's statistics; null if Vigil's own scheduler ran the search.</param>
internal sealed record SearchResult(
    int Executions, TimeSpan Elapsed, SuiteRun? Failure, ulong Seed, CoyoteReport? Coyote);

/// <summary>Searches any suite with any strategy.</summary>
/// <param name="Setup">What to run.</param>
/// <param name="Loop">The strategy, the first seed, the limits and the workers.</param>
internal sealed record SuiteSearch(Setup Setup, SearchLoop Loop)
{
    /// <summary>The usual value of <see cref="CheckEvery"/>.</summary>
    public const int DefaultCheckEvery = 50;

    /// <summary>The number of executions that share a garbage collection, which finds unobserved exceptions.</summary>
    private const int BatchSize = 32;

    /// <summary>The interval at which executions are repeated to check determinism; 0 for never.</summary>
    public int CheckEvery { get; init; } = DefaultCheckEvery;

    /// <summary>The index of the first execution, if this search is a part of a longer search.</summary>
    public long Offset { get; init; }

    /// <summary>Creates a search on the calling thread, without a time limit.</summary>
    public static SuiteSearch Of(Setup setup, int executions, Strategy strategy = Strategy.Random, ulong seed = 1) =>
        new(setup, new SearchLoop(strategy, seed, executions, Watchdog.RealClock));

    /// <summary>Runs executions until the first failure, or until a limit is reached.</summary>
    /// <param name="onRun">Receives each execution, in order; null for no callback.</param>
    /// <exception cref="NotDeterministicException">The same choices produced two different executions.</exception>
    public SearchResult Run(Action<SuiteRun>? onRun = null) => RunWhile((run, _) =>
    {
        onRun?.Invoke(run);
        return run.Failure is null;
    });

    /// <summary>Runs executions until a callback returns false, or until a limit is reached.</summary>
    /// <param name="continues">Receives each execution with its seed, in order.</param>
    /// <exception cref="NotDeterministicException">The same choices produced two different executions.</exception>
    public SearchResult RunWhile(Func<SuiteRun, ulong, bool> continues)
    {
        var executions = 0;
        var lastSeed = Loop.Seed;
        SuiteRun? failure = null;

        // The median execution has about 140 decisions on one server (cost 1), and 1,600 on a cluster (cost 4).
        var estimatedLength = CoyoteSearch.TypicalLength * Setup.Suite.Cost * Setup.Suite.Cost;
        var isOfCoyote = Searches.OfCoyote.Contains(Loop.Strategy);
        var coyote = isOfCoyote ? new CoyoteSearch(Loop.Strategy, estimatedLength) : null;
        var loop = Loop with { Search = coyote ?? Loop.Search };
        var unobserved = Setup.Counts(Law.InvariantHeld.Name) ? new UnobservedCheck() : null;
        List<(SuiteRun Run, ulong Seed)> open = [];
        var elapsed = loop.Run(Execute, (run, seed) =>
        {
            open.Add((run, seed));
            var awaitsCollection = unobserved is not null && run.Failure is null && open.Count < BatchSize
                && open[0].Run.Report is TestReport { Findings.HasThrown: true };
            return awaitsCollection || Deliver();
        });
        Deliver();
        return new SearchResult(executions, elapsed, failure, lastSeed, coyote?.Report);

        bool Deliver()
        {
            (var batch, open) = (open, []);
            UnobservedCheck.Prepare(unobserved is null ? [] : batch.Select(one => one.Run.Report).OfType<TestReport>());
            return batch.TrueForAll(one =>
            {
                var run = one.Run is { Failure: null, Report: TestReport report }
                    && unobserved?.IsSuspect(report) == true ? Settle(one.Run) : one.Run;
                executions++;
                lastSeed = one.Seed;
                failure = run.Failure is null ? null : run;
                return continues(run, one.Seed);
            });
        }
    }

    /// <summary>The seed of an execution and its command; none if no options select this setup.</summary>
    public FailureSeed SeedFor(string program, ulong seed) => Setup is { Limits: null, Workload: null }
        ? QualifiedSeed.Of(Setup, Loop.Strategy, seed, Loop.Seed).For(program)
        : FailureSeed.None;

    /// <summary>Saves, shrinks and describes the failure of this search.</summary>
    public SavedFailure Report(SuiteRun failure, ulong seed, SuiteFailures failures) =>
        failures.Report(failure, seed, $"{Loop.Strategy}", SeedFor(failures.Program, seed));

    /// <summary>Repeats an execution to find an unobserved exception. Returns the execution if it has none.</summary>
    private SuiteRun Settle(SuiteRun run)
    {
        var settling = Setup with { Laws = [Law.InvariantHeld.Name] };
        var again = settling.Run(new ReplayChooser(run.Choices, isStrict: true));
        return UnobservedCheck.IsUnobserved(again.Failure?.Key) ? again : run;
    }

    private SuiteRun Execute(IChooser chooser, ulong seed, int index)
    {
        var isChecked = CheckEvery > 0 && (Offset + index) % CheckEvery == 0;
        var run = Setup.Run(chooser, new RunOptions(ChecksDeterminism: isChecked, Seed: seed));
        return chooser is PctChooser pct && run.Report is ExecutionReport report
            ? run with { Report = report with { Pct = pct.ShareOf(report.Lanes) } }
            : run;
    }
}
