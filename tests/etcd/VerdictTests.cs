using Grpc.Core;
using Vigil.Api;
using Vigil.Client;
using Vigil.Sim.Etcd;
using Vigil.Tests.Etcd.Consumers;
using Xunit;

namespace Vigil.Tests.Etcd;

/// <summary>A pass says what it left out, and a failure isn't caused by the fast mode.</summary>
[Trait("Category", "Slow")]
public sealed class VerdictTests
{
    [Theory]
    [InlineData(nameof(Subjects.OtherPrefix), "no client read, wrote or watched a generated key")]
    [InlineData(nameof(Subjects.NoRun), "no fault was injected")]
    [InlineData(nameof(Subjects.RejectedWrites), "etcd rejected every write")]
    [InlineData(nameof(Subjects.UnusedScript), "the generated script of \"c/\" never ran")]
    public async Task A_test_that_checked_nothing_fails(string method, string expected)
    {
        var failure = await Record.ExceptionAsync(() => Cases.Of<Subjects>(method).CheckAsync(Cases.Settings));
        Assert.StartsWith($"The test checked too little: {expected}", failure?.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_slow_recovery_passes_with_a_warning_that_dotnet_test_shows()
    {
        const string Expected = "the clients recover only within 7 min after the time to settle";
        var folder = Directory.CreateTempSubdirectory();
        try
        {
            var summary = await Cases.Of<Subjects>(nameof(Subjects.SlowRecovery))
                .CheckAsync(Cases.Settings with { WarningFolder = folder.FullName });
            Assert.Contains(Expected, summary, StringComparison.Ordinal);
            var shown = await File.ReadAllTextAsync(Assert.Single(folder.GetFiles()).FullName);
            Assert.Contains(Expected, shown, StringComparison.Ordinal);
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    [Theory]
    [InlineData(nameof(Subjects.NoRecovery), "the test also fails if the clients get 31 min more to recover")]
    [InlineData(nameof(Subjects.LateRecovery), "the clients recover only within 31 min after the time to settle")]
    [InlineData(nameof(Subjects.Livelock), "500 times without a pause: get k at revision 9 … OutOfRange")]
    [InlineData(nameof(Subjects.ResumedWatch), "app: will create its watch again: ")]
    public async Task A_failure_names_its_cause(string method, string cause) =>
        Assert.Contains(cause, await Cases.Of<Subjects>(method).FailAsync(), StringComparison.Ordinal);

    [Theory]
    [InlineData(nameof(Subjects.DefaultFaults), @"20 executions; tried \d+ of \d+ pairs .*\(not tried: ")]
    [InlineData(nameof(Subjects.DefaultBudget), @" executions; tried (\d+) of \1 pairs of a call and a fault;")]
    [InlineData(nameof(Subjects.MemberList), "5 executions")]
    [InlineData(nameof(Subjects.ShortPauses), "1 executions")]
    public async Task A_complete_pass_has_no_warning(string method, string pattern)
    {
        var summary = await Cases.Of<Subjects>(method).CheckAsync(Cases.Settings);
        Assert.Matches(pattern, summary);
        Assert.DoesNotContain('\n', summary);
    }

    [Theory]
    [InlineData(nameof(Subjects.RealClock))]
    [InlineData(nameof(Subjects.ThreadPool))]
    public async Task Ordinary_code_continues_on_machines(string method) => Assert.Contains(
        "explored waits",
        await Cases.Of<Subjects>(method, canUseMachines: true).CheckAsync(Cases.Settings),
        StringComparison.Ordinal);

    [Fact]
    public async Task Without_machines_a_real_clock_is_named() => Assert.Contains(
        "The fast mode doesn't simulate DateTime.UtcNow in Subjects.RealClock",
        await Cases.Of<Subjects>(nameof(Subjects.RealClock)).FailAsync(),
        StringComparison.Ordinal);

    [Fact]
    public async Task A_trace_shows_refused_calls_and_distinguishes_values_and_omits_heartbeats()
    {
        var trace = Cases.TraceOf(await Cases.Of<Subjects>(nameof(Subjects.LongTrace)).FailAsync());
        Assert.InRange(trace.Count, 5, 10);
        Assert.Contains(trace, line => line.EndsWith("(28 similar lines are omitted)", StringComparison.Ordinal));
        Assert.Contains("app → server: delete beat … Unavailable: connection refused", trace);
        var values = trace.Where(line => line.Contains("put json=", StringComparison.Ordinal));
        Assert.Equal(2, values.DistinctBy(line => line.Split(" … ")[0]).Count());
    }

    [Theory]
    [InlineData("consumer", nameof(ConsumerCases.KeepsDeletedKeys))]
    [InlineData("cluster", nameof(ConsumerCases.StaysOnPartitionedMember))]
    public void A_schedule_of_1effb062_is_found_again(string file, string method) =>
        Cases.AssertFoundAgain(file, Cases.Of<BuggyConsumers>(method).RunAsync);

    internal sealed class Subjects
    {
        [EtcdProperty(Executions = 20)]
        public Task OtherPrefix(SimEtcd etcd, [Keys("/c/")] EtcdScript script) => WatchAsync(etcd, script);

        [EtcdProperty(Executions = 2)]
        public Task NoRun(SimEtcd etcd) => etcd.SettleAsync();

        [EtcdProperty(Executions = 20)]
        public Task DefaultFaults(SimEtcd etcd, [Keys("c/")] EtcdScript script) => WatchAsync(etcd, script);

        [EtcdProperty(Members = 1, Faults = EtcdFaults.Pause | EtcdFaults.Stop)]
        public Task DefaultBudget(SimEtcd etcd, [Keys("c/")] EtcdScript script) => WatchAsync(etcd, script);

        [EtcdProperty(Executions = 4, Members = 1, Faults = EtcdFaults.Pause)]
        public Task RejectedWrites(SimEtcd etcd)
        {
            etcd.StartClient("app", static async app =>
            {
                await Record.ExceptionAsync(() => app.Client.GetAsync("leader", default));
                var put = new PutRequest { Key = KeySelector.Exactly("leader").Key, Lease = 42 };
                await Assert.ThrowsAsync<RpcException>(() => app.Client.PutAsync(put, default));
            });
            return etcd.RunAsync();
        }

        [EtcdProperty(Executions = 1, Members = 1, Faults = EtcdFaults.None)]
        public Task SlowRecovery(SimEtcd etcd) => RecoverAsync(etcd, TimeSpan.FromMinutes(5));

        [EtcdProperty(Executions = 1, Members = 1, Faults = EtcdFaults.None)]
        public Task NoRecovery(SimEtcd etcd) => RecoverAsync(etcd, TimeSpan.FromHours(1));

        [EtcdProperty(Executions = 1, Members = 1, Faults = EtcdFaults.None)]
        public Task LateRecovery(SimEtcd etcd) => RecoverAsync(etcd, TimeSpan.FromMinutes(20));

        [EtcdProperty(Executions = 1, Members = 1, Faults = EtcdFaults.None)]
        public Task UnusedScript(SimEtcd etcd, [Keys("c/")] EtcdScript script) => etcd.RunAsync();

        [EtcdProperty(Executions = 1, Members = 1, Faults = EtcdFaults.None)]
        public Task Livelock(SimEtcd etcd) => RetryAsync(etcd, TimeSpan.Zero);

        [EtcdProperty(Executions = 1, Members = 1, Faults = EtcdFaults.None)]
        public Task ShortPauses(SimEtcd etcd) => RetryAsync(etcd, TimeSpan.FromMilliseconds(1));

        [EtcdProperty(Executions = 1, Members = 1, Faults = EtcdFaults.None)]
        public async Task ResumedWatch(SimEtcd etcd)
        {
            await WatchAsync(etcd, new EtcdScript().Put("c/a", "1"));
            etcd.World.Reset("app", "server");
            await etcd.World.Delay(TimeSpan.FromSeconds(5));
            Assert.Fail("The trace is needed.");
        }

        [EtcdProperty(Executions = 5, Members = 3, Faults = EtcdFaults.None)]
        public Task MemberList(SimEtcd etcd) => etcd.StartClient("app", static async app =>
        {
            var members = (await app.Client.ListMembersAsync(default)).Members;
            Assert.All(members, member => Assert.Equal([$"http://{member.Name}:2379"], member.ClientURLs));
        }).Completion;

        [EtcdProperty(Executions = 2, Faults = EtcdFaults.None)]
        public async Task RealClock(SimEtcd etcd)
        {
            var begin = DateTime.UtcNow;
            await etcd.World.Delay(TimeSpan.FromMinutes(10));
            Assert.True(DateTime.UtcNow - begin >= TimeSpan.FromMinutes(10));
        }

        [EtcdProperty(Executions = 2, Faults = EtcdFaults.None)]
        public Task ThreadPool(SimEtcd etcd) => etcd.StartClient("app", _ => Task.Run(() => 1)).Completion;

        [EtcdProperty(Members = 1, Faults = EtcdFaults.None)]
        public Task LongTrace(SimEtcd etcd) => etcd.StartClient("app", async app =>
        {
            for (var beat = 0; beat < 30; beat++)
            {
                await app.Client.PutAsync("beat", $"{beat}", default);
            }

            await app.Client.PutAsync("json", $"{new string('x', 200)}a", default);
            await app.Client.PutAsync("json", $"{new string('x', 200)}b", default);
            etcd.World.Network.AddRefusal("app", "server");
            await new KV.KVClient(app.Invoker).DeleteRangeAsync(new() { Key = KeySelector.Exactly("beat").Key });
        }).Completion;

        private static Task RetryAsync(SimEtcd etcd, TimeSpan pause) => etcd.StartClient("app", async app =>
        {
            await app.Client.GetAsync("k", default);
            var future = new RangeRequest { Key = KeySelector.Exactly("k").Key, Revision = 9 };
            for (var attempt = 0; attempt < 600; attempt++)
            {
                using var call = new KV.KVClient(app.Invoker).RangeAsync(future);
                await Assert.ThrowsAsync<RpcException>(() => call.ResponseAsync);
                await Task.Delay(pause, app.Clock);
            }
        }).Completion;

        private static async Task RecoverAsync(SimEtcd etcd, TimeSpan time)
        {
            var client = etcd.StartClient("app", app => Task.Delay(time, app.Clock));
            await etcd.SettleAsync();
            Assert.True(client.Completion.IsCompleted);
        }

        private static Task WatchAsync(SimEtcd etcd, EtcdScript script)
        {
            etcd.StartClient("app", static async app =>
            {
                var watch = ClientWatchOptions.For(KeySelector.Prefix("c/"));
                try
                {
                    await foreach (var response in app.Client.WatchAsync(watch, default))
                    {
                        Assert.NotNull(response.Header);
                    }
                }
                catch (WatchCompactedException)
                {
                    app.Process.Note("stops watching");
                }
            });
            return etcd.RunAsync(script);
        }
    }
}
