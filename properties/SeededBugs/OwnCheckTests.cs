using System.Text.RegularExpressions;
using FsCheck;
using FsCheck.Fluent;
using Vigil.Properties.Support;
using Vigil.Sim.Harness;
using Vigil.Sim.Sweeps;
using Vigil.Tests.Summary;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Properties.SeededBugs;

/// <summary>A property with its own generator and predicate is shrunk, reported and replayed.</summary>
[Trait("Category", "Slow")]
public sealed class OwnCheckTests
{
    private static readonly List<Case> Checked = [];

    [Fact]
    public async Task A_failure_is_shrunk_within_its_generator_and_its_replay_runs_once()
    {
        var (_, report, steps) = await RunAsync(nameof(Examples.FewPuts));

        Assert.Equal(3, steps);
        Assert.Matches("(?s)^BROKEN    FewPuts: This is false: .*\ntrace\n.*\nreport .*\nreplay .*\nby seed ", report);
        var path = Regex.Match(report!, @"VIGIL_TEST_SCHEDULE=(.*?\.schedule\.json)").Groups[1].Value;
        var saved = Schedule.Read(await File.ReadAllTextAsync(path));
        Assert.All(
            saved.Workload!.Clients.SelectMany(client => client.Steps),
            step => Assert.Equal(new PutStep(Key: 0, PrevKv: true) { Padding = 7 }, step));

        Checked.Clear();
        var (_, replayed, _) = await RunAsync(nameof(Examples.FewPuts), schedule: path);

        Assert.Equal(3, Assert.Single(Checked).Workload.Size);
        Assert.Equal(TraceOf(report), TraceOf(replayed));

        static string TraceOf(string? text) => Regex.Match(text!, "(?s)\ntrace\n.*?\n\n").Value;
    }

    [Theory]
    [InlineData(nameof(Examples.WithFiveSteps), "FewPuts", 5)]
    [InlineData(nameof(Examples.ThrowsForFewerPuts), "ThirdPut", 3)]
    public async Task Shrinking_keeps_the_condition_and_the_failure(string property, string check, int expectedSteps)
    {
        var (_, report, steps) = await RunAsync(property, check);

        Assert.StartsWith($"BROKEN    {check}: ", report, StringComparison.Ordinal);
        Assert.Equal(expectedSteps, steps);
    }

    [Fact]
    public async Task Executions_with_the_same_order_of_steps_are_one_interleaving()
    {
        var (output, _, _) = await RunAsync(nameof(Examples.OnePut));

        var work = CheckedWork.Find(output)!;
        Assert.InRange(work.Interleavings, 1, work.Executions / 2);
    }

    private static Task<(string Output, string? Failure, int? ShrunkSize)> RunAsync(
        string property, string? expectedCheck = null, string? schedule = null) =>
        PropertyRun.RunAsync(typeof(Examples).GetMethod(property)!, [], bug: "", expectedCheck, schedule: schedule);

#pragma warning disable xUnit1000 // Most of these properties are false, so xunit must not find them.
    private sealed class Examples
#pragma warning restore xUnit1000
    {
        private static Gen<Case> Cases =>
            from keys in Gen.Choose(0, 2).Between(6, 9)
            from faults in Faults.Pause.Between(0, 2)
            select new Case([keys.Select(key => new PutStep(key, PrevKv: true) { Padding = 7 })], faults);

        [SeededProperty]
        public static Property FewPuts() => Prop.ForAll(Cases.WithShrinking(), test => test
            .Simulate(Schedulers.Coyote)
            .Check("FewPuts", history => Note(test) && history.FinalRevision < 4));

        [SeededProperty]
        public static Property WithFiveSteps() => Prop.ForAll(
            Cases.WithShrinking(keeps: test => test.Workload.Size >= 5),
            test => test.Simulate(Schedulers.Vigil).Check("FewPuts", history => history.FinalRevision < 4));

        [SeededProperty]
        public static Property ThrowsForFewerPuts() => Prop.ForAll(Cases.WithShrinking(), test => test
            .Simulate(Schedulers.Vigil)
            .Check("ThirdPut", history => history.Operations.Where(IsPut).ElementAt(2).Outcome.IsUnknown));

        [SeededProperty(MaxTest = 200)]
        public static Property OnePut() => Prop.ForAll(
            Gen.Constant(new Case([[new PutStep(Key: 0, PrevKv: false)]], faults: [])).WithShrinking(),
            test => test.Simulate(Schedulers.Coyote).CheckAgainstModel());

        private static bool IsPut(Operation call) => call.Request is Model.PutRequest;

        private static bool Note(Case test)
        {
            Checked.Add(test);
            return true;
        }
    }
}
