using System.Globalization;
using Vigil.Sim.Engine;
using Vigil.Sim.Strategies;
using Vigil.Sim.Suites;
using Vigil.Sim.Sweeps;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Mutants;

/// <summary>The shrink command can be limited and resumed, and never overwrites its input.</summary>
[Trait("Category", "Slow")]
public sealed class ShrinkCommandTests
{
    private const string Mutant = "ResumeFromNow";

    [Fact]
    [Trait("Category", "Long")]
    public void A_limited_shrink_can_be_resumed_until_it_is_minimal()
    {
        using var file = TemporaryFile.With(Find().Write());
        using var target = TemporaryFile.With("");
        File.Delete(target.Path);
        var original = File.ReadAllText(file.Path);
        var sizes = new List<int> { Size(file.Path) };
        string output;
        var executions = 500;
        do
        {
            (var code, output, var errors) = SimProcessRun.Run(
                "shrink", file.Path, "--out", target.Path, "-n", executions.ToString(CultureInfo.InvariantCulture));
            Assert.True(code == 1, errors);
            sizes.Add(Size(target.Path));
            executions *= output.Contains($"try -n {2 * executions}", StringComparison.Ordinal) ? 2 : 1;
        }
        while (!output.Contains("it can't be shrunk further", StringComparison.Ordinal) && sizes.Count < 40);

        Assert.Contains("it can't be shrunk further", output, StringComparison.Ordinal);
        Assert.True(sizes.Count > 2, "The first run already finished, so none was resumed.");
        Assert.Equal(sizes.OrderDescending(), sizes);
        Assert.InRange(sizes[^1], 1, 12);
        Assert.Equal(original, File.ReadAllText(file.Path));
        Assert.Equal(ReplayResultKind.Exact, ReplayResult.Of(Schedule.Read(File.ReadAllText(target.Path)), 0).Kind);
    }

    [Fact]
    public void A_schedule_without_a_failure_has_nothing_to_shrink()
    {
        var report = new Setup(SuiteCatalog.Server).Run(new RandomWalk(5));
        using var file = TemporaryFile.With(Schedule.Of(report, 5, nameof(Strategy.Random)).Write());
        var (code, output, _) = SimProcessRun.Run("shrink", file.Path, "--out", file.Path + ".small");
        Assert.Equal(0, code);
        Assert.Contains("nothing to shrink", output, StringComparison.Ordinal);
        Assert.False(File.Exists(file.Path + ".small"));
    }

    [Fact]
    [Trait("Category", "Long")]
    public void An_unwritable_output_path_is_named()
    {
        using var file = TemporaryFile.With(Find().Write());
        var (code, _, errors) =
            SimProcessRun.Run("shrink", file.Path, "--out", "/nowhere/x.schedule.json", "-n", "200");
        Assert.Equal(2, code);
        Assert.Contains("/nowhere/x.schedule.json can't be written", errors, StringComparison.Ordinal);
        Assert.DoesNotContain("   at ", errors, StringComparison.Ordinal);
    }

    private static Schedule Find()
    {
        var result = SuiteSearch.Of(Explained.OnServer(Mutant), 1000, seed: 1_000_004).Run();
        Assert.NotNull(result.Failure);
        return Schedule.Of(result.Failure, result.Seed, nameof(Strategy.Random));
    }

    private static int Size(string path) => Schedule.Read(File.ReadAllText(path)).Run().Steps;
}
