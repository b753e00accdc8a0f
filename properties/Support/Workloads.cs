using FsCheck;
using FsCheck.Fluent;
using Vigil.Sim.Engine.Choices;
using Vigil.Sim.Harness.Reports;
using Vigil.Sim.Harness.Workloads;
using Vigil.Sim.Harness.Workloads.Faults;

namespace Vigil.Properties.Support;

/// <summary>
/// Generates workloads for FsCheck like those of sweeps, growing with the number of cases, and shrinks them as data.
/// </summary>
public static class Workloads
{
    public static Arbitrary<Workload> Arbitrary() =>
        Arb.From(Gen.Sized(
            size => Gen.Choose(int.MinValue, int.MaxValue).Select(seed => Draw(seed, size))), WorkloadShrinks.Of);

    private static Workload Draw(int seed, int size)
    {
        var faults = new FaultOptions { StepsMax = Math.Min(4, size / 10) };
        var scope = new WorkloadScope { StepsMax = 2 + (size / 5), Faults = faults };
        return WorkloadGenerator.Draw(new ChoiceStream(new RandomWalk(unchecked((uint)seed))), scope);
    }
}
