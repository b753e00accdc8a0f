using System.Globalization;
using System.Text.RegularExpressions;
using Vigil.Sim.Control;
using Vigil.Sim.Etcd;
using Vigil.Sim.Strategies;
using Vigil.Sim.Testing;
using Vigil.Tests.Etcd.Consumers;
using Xunit;

namespace Vigil.Tests.Etcd;

/// <summary>What a user reads: traces, replay commands, counts and rejections.</summary>
[Trait("Category", "Slow")]
public sealed class ReportTests
{
    [Fact]
    public Task A_failure_has_an_etcd_trace_and_replays() => CheckReportAsync(onMachines: false);

    [Fact]
    public Task On_machines_a_failure_has_an_etcd_trace_and_replays() => CheckReportAsync(onMachines: true);

    [Fact]
    public void Each_situation_occurs_with_the_default_faults()
    {
        string[] kinds = [nameof(ConsumerCases.StaysOnPartitionedMember), nameof(ConsumerCases.LeadsAfterExpiry)];
        var results = Array.ConvertAll(
            kinds, kind => Simulation.Search(new() { Executions = 160 }, Cases.Of<CorrectedConsumers>(kind).RunAsync));
        Assert.All(Enum.GetNames<Situation>(), name => Assert.InRange(results.Max(one => one.Reached(name)), 1, 159));
    }

    [Theory]
    [InlineData(nameof(Mistakes.TwoMembers), "Set it to 1 or 3")]
    [InlineData(nameof(Mistakes.ClusterFault), "Set Members = 3")]
    [InlineData(nameof(Mistakes.NoKeys), "[Keys(\"prefix/\")] EtcdScript script")]
    [InlineData(nameof(Mistakes.NoEtcd), "needs a parameter of type SimEtcd")]
    [InlineData(nameof(Mistakes.NoTask), "Declare it as async Task")]
    [InlineData(nameof(Mistakes.False), "The property returned false")]
    [InlineData(nameof(Mistakes.Urls), "Set OnMachines = true")]
    [InlineData(nameof(Mistakes.ThreadPool), "Set OnMachines = true")]
    [InlineData(nameof(Mistakes.RealDeadline), "instead of DateTime.UtcNow")]
    [InlineData(nameof(Mistakes.RareSituation), "occurred in 0 of 2 sampled executions, but the test requires 5%")]
    public async Task A_mistake_fails_with_advice(string method, string advice)
    {
        var failure = await Record.ExceptionAsync(() => Cases.Of<Mistakes>(method).CheckAsync(Cases.Settings));
        Assert.Contains(advice, failure?.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task On_machines_a_rare_situation_fails() => Assert.Contains(
        "LeaseExpired occurred in 0 of 2",
        await Cases.Of<Mistakes>(nameof(Mistakes.RareSituation)).FailAsync(onMachines: true),
        StringComparison.Ordinal);

    [Fact]
    public async Task On_machines_Coyote_is_rejected()
    {
        var rejection = await Assert.ThrowsAsync<ControlledTestException>(
            () => Schedules.CheckMachinesAsync(_ => Task.CompletedTask, new() { Strategy = Strategy.CoyotePct }));
        Assert.Contains("Remove Strategy, or use the fast mode", rejection.Message, StringComparison.Ordinal);
    }

    private static async Task CheckReportAsync(bool onMachines)
    {
        var test = Cases.Of<BuggyConsumers>(nameof(ConsumerCases.KeepsDeletedKeys));
        var report = await test.FailAsync(onMachines);
        var trace = Cases.TraceOf(report);
        Assert.InRange(trace.Count, 5, 20);
        Assert.Matches(
            @"(?s)app → server: list c/\*.*etcd: revision \d+: .*delete c/.*compacts.*server → app: watch canceled",
            string.Join('\n', trace));
        Assert.Contains("watch canceled", File.ReadAllText(Find(@"report +(.*\.html)")), StringComparison.Ordinal);

        var bySchedule = Cases.Settings with { Schedule = Find(@"VIGIL_TEST_SCHEDULE=(.*\.json)") };
        Assert.Equal(trace, Cases.TraceOf(await test.FailAsync(onMachines, bySchedule)));
        var seed = Convert.ToUInt64(Find(@"VIGIL_TEST_SEED=(\w+)"), fromBase: 16);
        var executions = int.Parse(Find(@"VIGIL_TEST_EXECUTIONS=(\d+)"), CultureInfo.InvariantCulture);
        Assert.NotNull((await test.FindAsync(onMachines, seed, executions)).Message);

        string Find(string pattern) => Regex.Match(report, pattern).Groups[1].Value;
    }

    internal sealed class Mistakes
    {
        [EtcdProperty(Members = 2)]
        public Task TwoMembers(SimEtcd etcd) => etcd.RunAsync();

        [EtcdProperty(Members = 1, Faults = EtcdFaults.LaggingMember)]
        public Task ClusterFault(SimEtcd etcd) => etcd.RunAsync();

        [EtcdProperty]
        public Task NoKeys(SimEtcd etcd, EtcdScript script) => etcd.RunAsync(script);

        [EtcdProperty]
        public Task NoEtcd() => Task.CompletedTask;

        [EtcdProperty]
        public void NoTask(SimEtcd etcd) => etcd.RunAsync();

        [EtcdProperty]
        public Task<bool> False(SimEtcd etcd, int number) => Task.FromResult(number <= etcd.Revision);

        [EtcdProperty]
        public Task Urls(SimEtcd etcd) => etcd.StartClient("app", app => Task.FromResult(app.Urls)).Completion;

        [EtcdProperty]
        public Task ThreadPool(SimEtcd etcd) => etcd.StartClient("app", _ => Task.Run(() => 1)).Completion;

        [EtcdProperty]
        public Task RealDeadline(SimEtcd etcd) => etcd.StartClient("app", async app =>
            await new Api.KV.KVClient(app.Invoker).RangeAsync(new(), deadline: DateTime.UnixEpoch.AddYears(56)))
            .Completion;

        [EtcdProperty(Executions = 6)]
        public Task RareSituation(SimEtcd etcd)
        {
            etcd.Require(Situation.LeaseExpired, percent: 5);
            etcd.StartClient("app", static app => Record.ExceptionAsync(() => app.Client.GetAsync("key", default)));
            return etcd.RunAsync();
        }
    }
}
