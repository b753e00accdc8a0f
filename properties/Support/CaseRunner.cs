using Vigil.Sim.Engine;
using Vigil.Sim.Harness;
using Vigil.Sim.Strategies;
using Vigil.Sim.Suites;
using Vigil.Sim.Sweeps;
using Vigil.Tests.Support;

namespace Vigil.Properties.Support;

/// <summary>Runs the executions of a case: in the search, while FsCheck shrinks, or in a replay.</summary>
/// <param name="workload">The case.</param>
/// <param name="scheduler">The candidate strategies.</param>
/// <param name="schedules">The number of executions in the search.</param>
internal sealed class CaseRunner(Workload workload, IReadOnlyList<Strategy> scheduler, int schedules)
{
    /// <summary>The number of schedules in which a smaller case must pass, as in <c>vigil-sim shrink</c>.</summary>
    private const int SchedulesOfSmallerCase = 24;

    private readonly PropertyRun _property = PropertyRun.Current;
    private Strategy _strategy;

    /// <summary>Whether the case has several members.</summary>
    public bool IsCluster => workload.World.Members > 1;

    /// <summary>The name of the strategy that has scheduled the case.</summary>
    public string Strategy => _property.Recorded?.Strategy ?? $"{_strategy}";

    /// <summary>Runs the executions. After a failure, the caller stops the enumeration.</summary>
    /// <param name="ownChecks">The checks besides those of the oracle; null for none.</param>
    public IEnumerable<SuiteRun> Run(OwnChecks? ownChecks)
    {
        // Only WithShrinking gives the recorded case to FsCheck, and a property can omit it.
        var input = _property.Recorded?.Workload ?? workload;
        var suite = SuiteCatalog.For(input);
        var mutant = DeliberateBugs.Activate(_property.Bug, suite);
        var setup = new Setup(suite) { Workload = input, Mutant = mutant, OwnChecks = ownChecks };
        var seed = (ulong)RandomWalk.At(_property.SeedOfCase, index: 0, int.MaxValue);
        _strategy = Budget.ChosenStrategy ?? scheduler[(int)(seed % (ulong)scheduler.Count)];
        return _property switch
        {
            { Recorded: { } recorded } => [Replay(setup, recorded)],
            { SmallestRun: { } larger } => SearchAgain(setup, larger),
            { SkipsCase: true } => [],
            _ => Search(setup, seed),
        };
    }

    /// <summary>The only execution also records the trace, so that a breakpoint is hit once.</summary>
    private SuiteRun Replay(Setup setup, Schedule recorded) =>
        Note(setup.Run(new SiteChooser(recorded.Choices), new RunOptions(KeepsTrace: true)));

    /// <summary>A smaller case needs another schedule: the old one adapted, the simplest, or a random one.</summary>
    private IEnumerable<SuiteRun> SearchAgain(Setup setup, SuiteRun larger)
    {
        for (var i = 0; i < SchedulesOfSmallerCase && _property.Shrinks; i++)
        {
            var seed = (ulong)++_property.ShrinkExecutions;
            yield return Note(setup.Run(
                i < 2 ? new ReplayChooser(i == 0 ? larger.Choices : [], isStrict: false) : new RandomWalk(seed)));
        }
    }

    private List<SuiteRun> Search(Setup setup, ulong seed)
    {
        var runs = new List<SuiteRun>();
        var loop = new SearchLoop(_strategy, seed, schedules, TimeProvider.System);
        var result = new SuiteSearch(setup, loop) { CheckEvery = 0 }.RunWhile((run, _) =>
        {
            runs.Add(Note(run));
            return !run.IsRunaway;
        });
        var orders = runs.ConvertAll(static run => (run.Report as ExecutionReport)?.Class ?? 0);
        _property.CountCase(orders, isOfCoyote: result.Coyote is not null);
        return runs;
    }

    private SuiteRun Note(SuiteRun run)
    {
        _property.HasRunaway |= run.IsRunaway;
        return run;
    }
}
