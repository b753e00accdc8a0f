using System.Text;
using System.Text.RegularExpressions;
using Vigil.Sim.Sweeps;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Sim.Sweeps;

/// <summary>The merged shards of a sweep equal the result of the whole sweep, byte for byte except for times.</summary>
[Trait("Category", "Slow")]
public sealed partial class MergeLaws
{
    [Theory]
    [InlineData("RepeatAfterSync", "Random", 4)]
    [InlineData("", "Random", 3)]
    [InlineData("RepeatAfterSync", "CoyoteRandom", 2)]
    [InlineData("", "CoyoteQLearning", 2)]
    [InlineData("RepeatAfterSync", "Portfolio", 2)]
    [InlineData("", "Pct3", 2)]
    [Trait("Category", "Long")]
    public void Merged_shards_equal_a_sweep_in_one_process(string mutant, string strategy, int count)
    {
        string[] what = ["-n", "41", "--seed", "0x7", "--mutant", mutant, "--strategy", strategy];
        using var parts = new SweepScratch();
        using var whole = new SweepScratch();
        parts.RunAll(count, null, what);
        whole.RunAll(1, mutant.Length > 0 ? 1 : 0, what);
        Assert.Equal(whole.Merge(), parts.Merge());

        // The shards may keep more schedules, but the first ten of the whole sweep are among them.
        var schedules = SchedulesIn(whole);
        Assert.Equal(mutant.Length > 0, schedules.Length > 0);
        Assert.Empty(schedules.Except(SchedulesIn(parts)));
    }

    [Fact]
    [Trait("Category", "Long")]
    public void The_result_of_a_cluster_sweep_does_not_depend_on_the_number_of_shards()
    {
        string[] what = ["-n", "4", "--members", "1", "3"];
        using var parts = new SweepScratch();
        using var whole = new SweepScratch();
        parts.RunAll(2, 0, what);
        whole.RunAll(1, 0, what);
        Assert.Equal(whole.Merge(), parts.Merge());
    }

    /// <summary>Except for the minutes in tables, which depend on the machine.</summary>
    [Fact]
    [Trait("Category", "Long")]
    public void The_estimates_of_a_sweep_do_not_depend_on_the_number_of_shards()
    {
        string[] what = ["-n", "120", "--strategy", "Pct3"];
        using var parts = new SweepScratch();
        using var whole = new SweepScratch();
        parts.RunAll(2, 0, what);
        whole.RunAll(1, 0, what);
        var said = Said(parts);
        Assert.Equal(Said(whole), said);
        Assert.Contains(said, line => line.Contains("seen once, twice", StringComparison.Ordinal));
        Assert.Contains(
            said, line => line.Contains("but Pct3 learns from earlier executions", StringComparison.Ordinal));
        Assert.Contains(
            said, line => line.EndsWith("violates a property was below 2.50 % (95 %).", StringComparison.Ordinal));
        Assert.Contains(said, line => line.StartsWith("PCT: a bug of depth 3 or less", StringComparison.Ordinal));
        Assert.Contains("\"failureChanceMax\": 0.025", whole.Merge(), StringComparison.Ordinal);

        static string[] Said(SweepScratch scratch)
        {
            var (code, output, errors) = SimProcessRun.Run("merge", scratch.Folder);
            Assert.True(code == 0, errors);
            var table = output[output.IndexOf("coverage estimate", StringComparison.Ordinal)..];
            return
            [
                .. table.Split('\n').Where(line => !line.Contains("runs until") && !line.StartsWith("All properties"))
                    .Select(line => Widths().Replace(line, " ")),
            ];
        }
    }

    [Fact]
    public void A_failure_of_a_merged_sweep_can_be_replayed()
    {
        using var scratch = new SweepScratch();
        scratch.RunAll(1, 1, "-n", "4", "--mutant", "RepeatAfterSync");
        var (code, output, _) = SimProcessRun.Run("merge", scratch.Folder);
        Assert.Equal(1, code);
        Assert.Contains("BROKEN  Unique", output, StringComparison.Ordinal);
        var schedule = scratch.Files.Keys.First(name => name.EndsWith(".schedule.json", StringComparison.Ordinal));
        Assert.Contains($" replay {scratch.PathOf(schedule)}", output, StringComparison.Ordinal);
        Assert.Equal(1, SimProcessRun.Run("replay", scratch.PathOf(schedule)).ExitCode);
    }

    /// <summary>The width of a column depends on the minutes in it.</summary>
    [GeneratedRegex("[ ─]+")]
    private static partial Regex Widths();

    private static string[] SchedulesIn(SweepScratch scratch) =>
        [.. scratch.Files.Where(file => file.Key.Contains("schedule", StringComparison.Ordinal))
            .Select(file => file.Value)];

    internal static string Text(SweepPlan plan, int count)
    {
        var merge = new SweepMerge(isPartialAllowed: false);
        foreach (var shard in merge.Order(Enumerable.Range(1, count).Select(index => new Shard(index, count))))
        {
            var part = new ShardResult(plan, shard, new SweepTotals());
            ShardSweep.Run(part, SweepScratch.Unsaved, () => true, CancellationToken.None);
            merge.Add(SweepFile.Read(SweepFile.Write(part)));
        }

        Assert.True(merge.Answer.BrokenCount > SweepTotals.MaxFailures);
        Assert.All(merge.Answer.Failures.CountBy(failure => failure.Law), law => Assert.InRange(law.Value, 1, 10));
        return Encoding.UTF8.GetString(SweepFile.WriteMerged(plan, merge.Answer));
    }
}
