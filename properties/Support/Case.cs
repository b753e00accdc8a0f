using FsCheck;
using FsCheck.Fluent;
using Vigil.Sim.Coyote;
using Vigil.Sim.Harness.Clusters;
using Vigil.Sim.Harness.Instrumentation;
using Vigil.Sim.Harness.Search;
using Vigil.Sim.Harness.Workloads;
using Vigil.Sim.Strategies;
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

    /// <summary>Any of Coyote's strategies.</summary>
    public static Gen<Strategy> Coyote { get; } = Gen.Elements(Searches.OfCoyote.ToArray());

    /// <summary>The strategies of Vigil's own scheduler that need no long search to learn from.</summary>
    public static Gen<Strategy> Vigil { get; } =
        Gen.Elements(Strategy.Random, Strategy.Pct3, Strategy.FairPct3, Strategy.Pos);

    /// <summary>The same case with fewer or simpler steps, faults and settings.</summary>
    public static IEnumerable<Case> Shrink(Case larger) =>
        WorkloadShrinks.Of(larger.Workload).Select(workload => larger with { Workload = workload });

    /// <summary>Simulates the workload under each schedule.</summary>
    public Executions Run()
    {
        var property = PropertyRun.Current;
        var options = new SweepOptions
        {
            Workload = Workload,
            Strategy = Strategy,
            Seed = Seed,
            Executions = Budget.SchedulesFor(Schedules),
            CheckEvery = 0,
        };
        var loop = Sweep.LoopOf(options, TimeProvider.System) with
        {
            Engine = CoyoteSearch.For(Strategy, report => property.Operations += report.Operations),
        };
        var reports = new List<ExecutionReport>();
        loop.Run(
            (chooser, seed, place) => Sweep.Execute(chooser, options, new ActiveMutant(property.Bug), seed, place),
            (report, _) =>
            {
                reports.Add(report);
                property.Interleavings.Add(report.Hash);
                return true;
            });
        return new Executions(this, reports);
    }

    /// <summary>The case as FsCheck prints it.</summary>
    public override string ToString() =>
        $"{Workload.Size} steps, {Schedules} schedules of {Strategy} from seed 0x{Seed:x}\n"
        + CSharpLiteral.Write(Workload, indent: 0);
}
