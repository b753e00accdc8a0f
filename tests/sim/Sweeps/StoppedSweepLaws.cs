using Vigil.Sim.Sweeps;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Sim.Sweeps;

/// <summary>An interrupted shard continues and gives the same result as one that was never interrupted.</summary>
[Trait("Category", "Slow")]
public sealed class StoppedSweepLaws
{
    private static readonly string[] What = ["-n", "3000", "--seed", "5"];

    [Theory]
    [Trait("Category", "Tools")]
    [InlineData("INT", 4)]
    [InlineData("TERM", 4)]
    [InlineData("KILL", 128 + 9)]
    [Trait("Category", "Long")]
    public void An_interrupted_shard_resumes_to_the_same_result(string signal, int exitCode)
    {
        using var stopped = new SweepScratch();
        using var whole = new SweepScratch();
        Assert.Equal(exitCode, Stop(stopped, signal));
        var part = SweepFile.Read(File.ReadAllBytes(stopped.PathOf("shard-2-of-2.json")));
        Assert.InRange(part.Answer.Counts.Executions, 1, part.Executions - 1);

        stopped.RunAll(2, 0, What);
        whole.RunAll(1, 0, What);
        Assert.Equal(whole.Merge(), stopped.Merge());
        Assert.DoesNotContain(stopped.Files.Keys, name => name.EndsWith(".part", StringComparison.Ordinal));
    }

    [Fact]
    [Trait("Category", "Tools")]
    [Trait("Category", "Long")]
    public void A_shard_interrupted_while_shrinking_keeps_its_results()
    {
        using var stopped = new SweepScratch();
        using var whole = new SweepScratch();

        // The first execution breaks the law, and shrinking the failure takes seconds.
        string[] what = ["-n", "12", "--mutant", "DropTombstoneAtCompact", "--seed", "20"];
        using (var process = SimProcessRun.Start(stopped.Sweep("1/1", what)))
        {
            process.Await(() => File.Exists(stopped.PathOf("shard-1-of-1.json")));
            process.Signal("INT");
            Assert.Equal(4, process.End().ExitCode);
        }

        Assert.Equal(0, Done(stopped));
        stopped.RunAll(1, null, what);
        whole.RunAll(1, 1, what);
        Assert.Equal(whole.Merge(), stopped.Merge());
    }

    [Fact]
    public void A_time_limit_ends_a_shard_and_the_next_run_resumes_it()
    {
        using var scratch = new SweepScratch();
        var (code, output, errors) = SimProcessRun.Run(scratch.Sweep("1/1", "-n", "1000000", "--seconds", "1"));
        Assert.True(code == 0, errors);
        Assert.Contains("is partial", output, StringComparison.Ordinal);
        var before = Done(scratch);
        Assert.Equal(0, SimProcessRun.Run(scratch.Sweep("1/1", "-n", "1000000", "--seconds", "1")).ExitCode);
        Assert.True(Done(scratch) > before);
    }

    [Fact]
    [Trait("Category", "Long")]
    public void A_completed_shard_is_left_unchanged()
    {
        using var scratch = new SweepScratch();
        string[] what = ["-n", "40", "--mutant", "RepeatAfterSync"];
        scratch.RunAll(1, 1, what);
        var before = scratch.Files;
        var (code, output, _) = SimProcessRun.Run(scratch.Sweep("1/1", what));
        Assert.Equal(0, code);
        var broken = SweepFile.Read(File.ReadAllBytes(scratch.PathOf("shard-1-of-1.json"))).Answer.BrokenCount;
        Assert.Contains(
            $"Shard 1/1 is already complete: 40 executions, {broken} violated a property",
            output,
            StringComparison.Ordinal);
        Assert.Equal(before, scratch.Files);
    }

    [Fact]
    [Trait("Category", "Tools")]
    public void A_shard_that_another_process_is_running_is_refused()
    {
        using var scratch = new SweepScratch();
        string[] what = ["-n", "1000000"];
        using var process = SimProcessRun.Start(scratch.Sweep("2/2", what));

        // This file is written once the process holds the lock and handles signals.
        process.Await(() => File.Exists(scratch.PathOf("shard-2-of-2.json")));
        var (code, _, errors) = SimProcessRun.Run(scratch.Sweep("2/2", what));
        process.Signal("TERM");
        process.End();
        Assert.Equal(2, code);
        Assert.Contains("Another process runs shard 2/2", errors, StringComparison.Ordinal);
        Assert.False(File.Exists(scratch.PathOf("shard-2-of-2.lock")));
    }

    private static long Done(SweepScratch scratch) =>
        SweepFile.Read(File.ReadAllBytes(scratch.PathOf("shard-1-of-1.json"))).Answer.Counts.Executions;

    private static int Stop(SweepScratch scratch, string signal)
    {
        var file = scratch.PathOf("shard-2-of-2.json");
        using var process = SimProcessRun.Start(scratch.Sweep("2/2", What));

        // The file may be read while it is being written: it is complete at any time.
        process.Await(() => File.Exists(file) && SweepFile.Read(File.ReadAllBytes(file)).Answer.Counts.Executions > 0);
        process.Signal(signal);
        return process.End().ExitCode;
    }
}
