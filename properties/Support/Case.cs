using FsCheck;
using FsCheck.Fluent;
using Vigil.Sim.Engine;
using Vigil.Sim.Harness;
using Vigil.Sim.Strategies;
using Vigil.Sim.Suites;
using Vigil.Sim.Sweeps;
using Vigil.Tests.Support;

namespace Vigil.Properties.Support;

/// <summary>A case of a property: what the clients do, which faults happen, and how all that is scheduled.</summary>
/// <param name="Workload">The clients' scripts, the faults and the settings.</param>
/// <param name="Strategy">Decides the order of steps.</param>
/// <param name="Seed">The seed of the first schedule; each further one adds 1.</param>
/// <param name="Schedules">The number of schedules.</param>
internal sealed record Case(Workload Workload, Strategy Strategy, ulong Seed, int Schedules)
{
    /// <summary>Seeds of schedules, evenly from 0 to 2^31 - 1.</summary>
    public static Gen<ulong> Seeds { get; } = Gen.Choose(0, int.MaxValue).Select(static seed => (ulong)seed);

    /// <summary>Coyote's strategies, except Q-learning: a case has too few schedules to learn from.</summary>
    public static Gen<Strategy> Coyote { get; } =
        Gen.Elements(Searches.OfCoyote.Except([Strategy.CoyoteQLearning]).ToArray());

    /// <summary>The strategies of Vigil's own scheduler that need no long search to learn from.</summary>
    public static Gen<Strategy> Vigil { get; } =
        Gen.Elements(Strategy.Random, Strategy.Pct3, Strategy.FairPct3, Strategy.Pos);

    /// <summary>Adapts a generator of the harness to FsCheck.</summary>
    public static Gen<T> Generate<T>(Func<ChoiceStream, T> generator) =>
        Seeds.Select(seed => generator(new ChoiceStream(new RandomWalk(seed))));

    /// <summary>The same case with fewer or simpler steps, faults and settings.</summary>
    /// <remarks>
    /// Removing a step changes the schedule that a seed produces. Shorter cases are therefore retried with the next
    /// seeds.
    /// </remarks>
    public static IEnumerable<Case> Shrink(Case larger)
    {
        var simpler = WorkloadShrinks.Of(larger.Workload).Select(workload => larger with { Workload = workload });
        var reseeded =
            from test in simpler
            where test.Workload.Size < larger.Workload.Size
            select test with { Seed = test.Seed + (ulong)test.Schedules };
        return simpler.Concat(reseeded).TakeWhile(static _ => PropertyRun.Current.Shrinks);
    }

    /// <summary>Simulates the workload under each schedule.</summary>
    public Executions Run()
    {
        var property = PropertyRun.Current;
        var suite = SuiteCatalog.For(Workload);
        var setup = new Setup(suite) { Workload = Workload, Mutant = DeliberateBugs.Activate(property.Bug, suite) };
        var loop = new SearchLoop(Strategy, Seed, Budget.SchedulesFor(Schedules), TimeProvider.System);
        var runs = new List<SuiteRun>();
        var result = new SuiteSearch(setup, loop) { CheckEvery = 0 }.RunWhile((run, _) =>
        {
            runs.Add(run);
            property.HasRunaway |= run.IsRunaway;
            return !run.IsRunaway;
        });
        property.CountCase(runs.ConvertAll(static run => run.Hash), isOfCoyote: result.Coyote is not null);
        return new Executions(this, runs);
    }

    /// <summary>The case as FsCheck prints it.</summary>
    public override string ToString() =>
        $"{Workload.Size} steps, {Schedules} schedules of {Strategy}\n{CSharpLiteral.Write(Workload, indent: 0)}";
}
