using Vigil.Sim.RaceFinder;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Sim.Control;

/// <summary>Every shape of race is found however its work is started, and no correct twin fails.</summary>
[Trait("Category", "Slow")]
public sealed class RaceMatrixTests
{
    private const string Cell = "Vigil.Fixtures.Kinds.RaceMatrix.Cell";

    private static readonly string Kinds = TestAssembly.PathOf("Vigil.Fixtures.Kinds");

    [Fact]
    public async Task A_parallel_loop_has_the_right_verdicts()
    {
        Assert.Null(await FindWrongVerdictAsync($"{Cell}(For, LostUpdate, False)", seed: 1));
        Assert.Null(await FindWrongVerdictAsync($"{Cell}(For, LostUpdate, True)", seed: 1));
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Every_cell_has_the_right_verdict_with_ten_seeds()
    {
        var tests = await ControlledTests.OpenAsync(Kinds);
        var cells = tests.Names.Where(static name => name.StartsWith(Cell, StringComparison.Ordinal)).ToList();
        Assert.NotEmpty(cells);
        var searches = cells.SelectMany(static cell => Enumerable.Range(0, 10).Select(i => (cell, i))).ToList();
        var wrong = new string?[searches.Count];
        await Parallel.ForAsync(0, searches.Count, async (index, _) =>
        {
            var (cell, round) = searches[index];
            wrong[index] = await FindWrongVerdictAsync(cell, seed: 1 + (10_000 * (ulong)round));
        });
        Assert.All(wrong, Assert.Null);
    }

    /// <summary>Searches in a single process, without shrinking. A racy cell gets the default budget.</summary>
    private static async Task<string?> FindWrongVerdictAsync(string cell, ulong seed)
    {
        var isCorrect = cell.EndsWith("True)", StringComparison.Ordinal);
        var framework = await ControlledFramework.GetAsync(InstalledRuntime.For(Kinds));
        var request = new WorkerRequest(Kinds) { Test = cell, Seed = seed, Escalates = true };
        var result = await new Worker(framework.Host).RunAsync(isCorrect ? request with { Executions = 100 } : request);
        var isRight = result.NotSearched is null
            && (isCorrect ? result.Failure is null && result.Warnings is [] : result.Failure is { FailsAlways: false });
        var verdict = result.NotSearched ?? result.Failure?.Message ?? result.Explored;
        return isRight ? null : $"{cell}, seed {seed}: {verdict} {string.Join("; ", result.Warnings)}";
    }
}
