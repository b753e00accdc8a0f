using Vigil.Properties.Storage;
using Vigil.Sim.Engine.Choices;
using Vigil.Sim.World;
using Vigil.Sim.World.Scoring;
using Xunit;
using Xunit.Abstractions;

namespace Vigil.Properties.Bugs;

/// <summary>Each deliberate fault of the store is caught by its laws.</summary>
public sealed class StorageMutantLaws(ITestOutputHelper output)
{
    private const int ExecutionsMax = 1000;

    private static readonly string[] All = Patches.Of("impl/storage/");

    public static TheoryData<string> Names => [.. All];

    [Theory]
    [MemberData(nameof(Names))]
    public void Every_storage_mutant_is_caught_within_a_thousand_executions(string name)
    {
        var (executions, broken) = Find(name, seed: 1);
        Assert.True(broken is not null, $"{name} was not caught in {executions} executions.");
        output.WriteLine($"{name}: after {executions}: {broken}");
    }

    /// <summary>Prints a table of the executions needed to catch each mutant: the median of ten seeds.</summary>
    [Fact]
    [Trait("Category", "Long")]
    public void Measures_how_soon_each_storage_mutant_is_caught()
    {
        foreach (var name in All)
        {
            int[] found =
            [
                .. Enumerable.Range(1, 10)
                    .Select(i => Find(name, (ulong)i * 100_003).Executions)
                    .Order(),
            ];
            output.WriteLine($"{name,-24} {(found[4] + found[5]) / 2.0,8:0.0}   {found[0]}..{found[^1]}");
            Assert.InRange(found[4], 1, ExecutionsMax);
        }
    }

    private static (int Executions, string? Broken) Find(string mutant, ulong seed)
    {
        using var bug = Mutants.SwitchOn(mutant);
        for (var i = 0; i < ExecutionsMax; i++)
        {
            // Every eighth execution interrupts a compaction, which the random histories rarely do.
            var broken = i % 8 == 7
                ? CompactionTests.CutOff(seed + (ulong)i)
                : ScoredRun.Of(Setup.Storage, new RandomWalk(seed + (ulong)i)).Message;
            if (broken is not null)
            {
                return (i + 1, broken);
            }
        }

        return (ExecutionsMax, null);
    }
}
