using System.Runtime.InteropServices;
using Google.Protobuf;
using Vigil.Api;
using Vigil.Client;
using Vigil.Sim.Engine;
using Vigil.Sim.Etcd;
using Vigil.Sim.RaceFinder;
using Vigil.Sim.Testing;
using Xunit;

namespace Vigil.Tests.Etcd;

/// <summary>A search doesn't keep ended executions in memory, and doesn't aim twice at one situation.</summary>
public sealed class SearchCostTests
{
    private const int Executions = 8;

    private static readonly EtcdTest Collects = Cases.Of<Subjects>(nameof(Subjects.CollectsInLastExecution));

    [Fact]
    [Trait("Category", "Slow")]
    public async Task One_collection_frees_the_ended_executions() =>
        Assert.Equal((Executions, null), await Collects.FindAsync(onMachines: false, seed: 1, Executions));

    /// <remarks>After a failure, the search would start again with fresh static fields, and pass.</remarks>
    [Fact]
    [Trait("Category", "Slow")]
    public async Task No_finalizer_keeps_the_ended_executions_on_machines()
    {
        var tests = await ControlledTests.OpenAsync(typeof(Cases).Assembly.Location, lists: false);
        var result = await tests.SearchAsync(
            Collects.Name, new() { GivenExecutions = Executions, Escalates = false, ShrinkTime = TimeSpan.Zero });
        Assert.Equal((Executions, null, null), (result.Executions, result.Failure?.Message, result.Restart));
    }

    [Fact]
    public void Faults_are_aimed_at_a_watch_instead_of_its_check() => Assert.Equal(
        ["before watch c/", "during a new watch", "after a new watch"],
        RecordPairs(Watch).Select(static pair => pair.Call).Distinct()
            .Where(static call => !call.StartsWith("in step", StringComparison.Ordinal)));

    [Fact]
    public void Faults_are_aimed_at_the_check_of_a_watch_without_messages() => Assert.Contains(
        ("before count c/", "a partitioned member"), RecordPairs(Watch, headStart: TimeSpan.FromSeconds(1)));

    [Theory]
    [InlineData(1)]
    [InlineData(25)]
    public void Faults_are_aimed_at_calls_that_resemble_the_check(int seconds)
    {
        var pairs = RecordPairs(async app =>
        {
            var watching = Watch(app);
            await Task.Delay(TimeSpan.FromSeconds(seconds), app.Clock);
            await app.Client.GetStatusAsync();
            await new KV.KVClient(app.Invoker).RangeAsync(StoreMark.Probe(ByteString.CopyFromUtf8("c/")));
            await watching;
        });
        Assert.Contains(("before Status", "a reset"), pairs);
        Assert.Contains(("before count c/", "a reset"), pairs);
    }

    [Theory]
    [InlineData("a reset")]
    [InlineData("a crash")]
    public void Only_a_write_loses_its_response_in_a_separate_pair(string fault)
    {
        var pairs = RecordPairs(static async app =>
        {
            await app.Client.GetAsync(KeySelector.Prefix("c/"), default);
            await app.Client.PutAsync("c/", "1");
            await Watch(app);
        });
        Assert.Equal(
            ["before read c/", "before put c/", "during put c/", "before watch c/"],
            pairs.Where(pair => pair.Fault == fault && !pair.Call.Contains("after", StringComparison.Ordinal))
                .Select(static pair => pair.Call));
    }

    [Theory]
    [InlineData(EtcdFaults.All, false)]
    [InlineData(EtcdFaults.All & ~EtcdFaults.CrashAnywhere, true)]
    public void An_unhandled_sigterm_is_aimed_only_instead_of_a_crash(EtcdFaults faults, bool isAimed) =>
        Assert.Equal(isAimed, RecordPairs(Watch, faults).Contains(("after a new watch", "SIGTERM")));

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_handled_sigterm_is_aimed() => Assert.Equal(
        (1, null),
        await Cases.Of<Subjects>(nameof(Subjects.HandlesSigterm)).FindAsync(onMachines: true, seed: 1, executions: 1));

    [Fact]
    public void A_burst_in_one_recording_causes_no_missed_aims()
    {
        var pairs = new FaultPairs();
        var misses = 0;
        for (var execution = 0; !pairs.IsComplete; execution++)
        {
            var (aim, count) = (pairs.Next(), execution == 3 ? 120 : 4);
            var isHit = aim.Call is not null && aim.Occurrence <= count;
            Dictionary<string, (int, ulong)> calls = aim.IsSampled ? [] : new() { ["an event"] = (count, 0xFF) };
            pairs.Add(aim, new RecordedCalls(CallFault.Names, calls, isHit));
            misses += aim.Call is not null && !isHit ? 1 : 0;
        }

        Assert.Equal(0, misses);
        Assert.Equal(["tried 8 of 8 pairs of a call and a fault"], pairs.Describe());
    }

    private static async Task Watch(EtcdApp app)
    {
        await foreach (var response in app.Client.WatchAsync(ClientWatchOptions.For(KeySelector.Prefix("c/")), default))
        {
            Assert.NotNull(response.Header);
        }
    }

    /// <summary>Returns the pairs of the first execution, which has no faults.</summary>
    private static List<(string Call, string Fault)> RecordPairs(
        Func<EtcdApp, Task> main, EtcdFaults faults = EtcdFaults.All, TimeSpan headStart = default)
    {
        List<(string, string)> pairs = [];
        var result = Simulation.Search(new SimulationOptions { Executions = 1 }, async world =>
        {
            var etcd = await SimEtcd.StartAsync(world, new EtcdOptions { Faults = faults });
            etcd.StartClient("app", main);
            await (headStart == TimeSpan.Zero ? Task.CompletedTask : world.Delay(headStart));
            await etcd.RunAsync();
            pairs.AddRange(PairsOf(world));
        });
        Assert.Null(result.Failure?.Message);
        return pairs;
    }

    private static IEnumerable<(string Call, string Fault)> PairsOf(SimWorld world) =>
        from call in world.Aiming!.Recorded.Calls
        from fault in CallFault.Names.Index()
        where (call.Value.Faults >> fault.Index & 1) == 1
        select (call.Key, fault.Item);

    internal sealed class Subjects
    {
        private static readonly List<WeakReference> Worlds = [];

        [EtcdProperty]
        public async Task HandlesSigterm(SimEtcd etcd)
        {
            etcd.StartClient("app", static async app =>
            {
                using var handler = PosixSignalRegistration.Create(PosixSignal.SIGTERM, static _ => { });
                await Watch(app);
            });
            await etcd.RunAsync();
            if (etcd.World.Aiming is { IsSampled: false })
            {
                var pairs = PairsOf(etcd.World).ToList();
                Assert.Contains(("after a new watch", "SIGTERM"), pairs);
                Assert.DoesNotContain(("before Status", "a reset"), pairs);
            }
        }

        [EtcdProperty(Faults = EtcdFaults.Disconnect)]
        public async Task CollectsInLastExecution(SimEtcd etcd)
        {
            etcd.StartClient("app", Watch);
            await etcd.RunAsync();
            Worlds.Add(new WeakReference(etcd.World, trackResurrection: true));
            if (Worlds.Count == Executions)
            {
                // Caches can keep the first executions, and the search still has the last one.
                GC.Collect();
                Assert.DoesNotContain(Worlds[2..^2], static world => world.IsAlive);
            }
        }
    }
}
