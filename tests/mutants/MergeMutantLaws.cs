using FsCheck;
using Vigil.Sim.Strategies;
using Vigil.Sim.Sweeps;
using Vigil.Tests.Sim.Sweeps;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Mutants;

/// <summary>The merged shards of a sweep with many failures equal the result of the whole sweep.</summary>
[Trait("Category", "Long")]
public sealed class MergeMutantLaws
{
    /// <summary>
    /// The mutant breaks its law so often that not all failures are kept, neither in the shards nor in the whole.
    /// </summary>
    [SeededProperty(MaxTest = 6)]
    public void The_result_of_a_sweep_does_not_depend_on_the_number_of_shards(PositiveInt count, bool isPastTheLastSeed)
    {
        var first = isPastTheLastSeed ? ulong.MaxValue - 15 : 1;
        var plan = new SweepPlan(
            first, 30, Strategy.Random, "StaleRange", BuildFingerprint.OfThisBuild());
        Assert.Equal(MergeLaws.Text(plan, 1), MergeLaws.Text(plan, (count.Get % 9) + 2));
    }
}
