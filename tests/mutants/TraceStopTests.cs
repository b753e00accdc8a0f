using System.Diagnostics;
using Vigil.Sim.Engine;
using Vigil.Sim.Suites;
using Vigil.Sim.Sweeps;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Mutants;

/// <summary><c>replay --debug</c> stops while the step is happening, so its code is on the stack.</summary>
[Trait("Category", "Slow")]
public sealed class TraceStopTests
{
    [Fact]
    public void A_replay_stops_in_the_code_of_each_step()
    {
        var schedule = Explained.Stored("RepeatAfterSync");
        var run = schedule.Run(keepsTrace: true);

        Assert.Contains("Vigil.Sim.Harness.SimClient.", StackAt(" put "), StringComparison.Ordinal);
        Assert.Contains("Vigil.Core.WatchStream.", StackAt("watcher #1 starts"), StringComparison.Ordinal);
        Assert.Null(TraceStop.AtStep(run, 0));
        Assert.Null(TraceStop.AtStep(run, run.Trace.Count + 1));

        string StackAt(string text)
        {
            var index = run.Trace.ToList().FindIndex(line => line.Text.Contains(text, StringComparison.Ordinal));
            return StackOf(schedule, TraceStop.AtStep(run, index + 1));
        }
    }

    [Theory]
    [InlineData("RepeatAfterSync", "delivers", "Vigil.Sim.Harness.WatchConsumer.")]
    [InlineData("StaleRange", "get", "Vigil.Sim.Harness.SimClient.")]
    [InlineData("VoteTwice.Raft", "BROKEN", "Vigil.Sim.Suites.RaftOracle.")]
    [InlineData("CheckAtDoor.Auth", "BROKEN", "TestExecution.Break(")]
    public void A_replay_stops_at_the_violation(string name, string text, string method)
    {
        var schedule = Explained.Stored(name);
        var run = schedule.Run(keepsTrace: true);

        var stop = Assert.IsType<TraceStop>(TraceStop.AtViolation(run));

        Assert.True(run.Trace[stop.Step - 1].IsMarked);
        Assert.Contains(text, run.Trace[stop.Step - 1].Text, StringComparison.Ordinal);
        Assert.Contains(method, StackOf(schedule, stop), StringComparison.Ordinal);
    }

    [Fact]
    public void A_counterexample_of_the_model_checker_stops_at_each_step()
    {
        var setup = new Setup(SuiteCatalog.States) { Scope = "watch-reconnect" };
        var run = setup.Run(new RandomWalk(1), new RunOptions(KeepsTrace: true));
        var schedule = Schedule.Of(run, seed: 1, "Random");

        Assert.Null(TraceStop.AtViolation(run));
        Assert.NotEmpty(run.Trace);
        Assert.All(run.Trace.Index(), line => Assert.Contains(
            "StateTrace.Add(", StackOf(schedule, TraceStop.AtStep(run, line.Index + 1)), StringComparison.Ordinal));
    }

    [Fact]
    [Trait("Category", "Long")]
    public void Each_stored_failure_stops_at_a_marked_step() => Assert.All(Directory.GetFiles(Folder), path =>
    {
        var schedule = StoredSchedule.Reproduce(Schedule.Read(File.ReadAllText(path)));
        var run = schedule.Run(keepsTrace: true);
        var stop = Assert.IsType<TraceStop>(TraceStop.AtViolation(run));
        Assert.True(run.Trace[stop.Step - 1].IsMarked, $"Step {stop.Step} is not marked.");
        Assert.NotEmpty(StackOf(schedule, stop));
    });

    [Fact]
    public async Task The_command_prints_the_trace_and_waits_in_its_own_process()
    {
        using var file = TemporaryFile.With(Explained.Stored("RepeatAfterSync").Write());
        var path = file.Path;
        using var replay = new ChildProcess(SimProcessRun.Of("replay", "--debug", "--step", "2", path));
        Assert.EndsWith("and at step 2.", await replay.ReadAsync("Attach", fromErrors: true), StringComparison.Ordinal);
        Assert.StartsWith("Unique", await replay.ReadAsync("BROKEN"), StringComparison.Ordinal);

        var (exitCode, _, errors) = SimProcessRun.Run("replay", "--debug", "--step", "99", path);
        Assert.Equal(2, exitCode);
        Assert.Contains("--step must be from 1 to ", errors, StringComparison.Ordinal);
    }

    private static string Folder => Path.Combine(Repository.Root, "sim", "mutants", "schedules");

    private static string StackOf(Schedule schedule, TraceStop? stop)
    {
        var stacks = new List<string>();
        Assert.IsType<TraceStop>(stop).Replay(schedule, () => stacks.Add($"{new StackTrace()}"));
        return Assert.Single(stacks);
    }
}
