using Grpc.Core;
using Vigil.Api;
using Vigil.Client;
using Vigil.Sim.Etcd;
using Vigil.Sim.Testing;
using Vigil.Tests.Etcd.Consumers;
using Xunit;

namespace Vigil.Tests.Etcd;

/// <summary>The three properties, against a user's store and a user's client.</summary>
[Trait("Category", "Slow")]
public sealed class AdapterTests
{
    [Fact]
    public void A_correct_store_passes() => SearchStore(bug: "").ThrowIfFailed();

    [Theory]
    [InlineData("late header", "LinearizableRevisions")]
    [InlineData("future read", "LinearizableRevisions")]
    [InlineData("no catch-up", "has a gap")]
    [InlineData("early cancellation", "CompactionError")]
    [InlineData("ignores compaction", "CompactionError")]
    public void A_bug_in_a_store_is_found(string bug, string expected)
    {
        var failure = SearchStore(bug).Failure;
        Assert.Contains(expected, failure?.Message, StringComparison.Ordinal);
        var call = bug == "future read" ? ": get [k" : ": put k";
        Assert.Contains(failure!.Story, line => line.Contains(call, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("2,000 events", "has a gap")]
    [InlineData("4 MiB", "has a gap")]
    [InlineData("ignores case", "k1A")]
    public void A_default_run_reaches_large_histories_and_special_keys(string bug, string expected) => Assert.Contains(
        expected, Search(() => new(bug), new(), executions: 1_000).Failure?.Message, StringComparison.Ordinal);

    [Theory]
    [InlineData(3, 0, "LinearizableRevisions")]
    [InlineData(1, 4, "CompactionError")]
    public void A_store_can_declare_that_it_skips_revisions_or_compacts(int step, int kept, string undeclared)
    {
        var options = new ConformanceOptions { SkipsRevisions = step > 1, CompactsItself = kept > 0 };

        Search(() => Create(""), options).ThrowIfFailed();
        Assert.StartsWith(undeclared, Search(() => Create(""), new()).Failure?.Message, StringComparison.Ordinal);
        Assert.NotNull(Search(() => Create("no catch-up"), options).Failure);
        Assert.NotNull(Search(() => Create("ignores compaction"), options).Failure);
        Assert.Throws<ArgumentException>(() => EtcdProperties.StatesOfStore(_ => Create(""), options: options));

        ListStore Create(string bug) => new(bug) { Step = step, KeptRevisions = kept };
    }

    [Fact]
    public void Disturbances_do_not_kill_the_clients_of_the_check() => Simulation.Check(
        world =>
        {
            var store = new ListStore(bug: "");
            var faults = new DisturbanceOptions { Kinds = Disturbances.Restart | Disturbances.Pause };
            return Task.WhenAll(EtcdProperties.CheckStoreAsync(world, _ => store), world.Disturb(faults));
        },
        new() { Executions = 50 });

    [Fact]
    public void The_retries_of_the_check_do_not_count_against_the_limit_of_steps() => Simulation.Check(
        world =>
        {
            var store = new ListServer(bug: "");
            world.Start("server", process => process.Serve(store.Bind));
            var check = EtcdProperties.CheckStoreAsync(
                world, process => new RemoteAdapter(process.Connect("server"), AdapterFeatures.FutureRevisions));
            return Task.WhenAll(check, world.Disturb());
        },
        new() { Executions = 200, StepsMax = 1_000 });

    [Fact]
    public void A_store_that_ignores_a_feature_is_told_how_to_exclude_it()
    {
        var result = Simulation.Search(new() { ShrinkExecutionsMax = 0 }, world =>
        {
            var store = new ListStore(bug: "") { Features = AdapterFeatures.KeyRanges };
            return EtcdProperties.CheckStoreAsync(world, _ => store);
        });

        Assert.EndsWith("exclude it: KeyRanges.", result.Failure?.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_call_that_is_unimplemented_is_left_out()
    {
        var result = Simulation.Search(new() { Executions = 20 }, world =>
        {
            var store = new ListStore(bug: "") { Features = AdapterFeatures.Transactions };
            return EtcdProperties.CheckStoreAsync(world, _ => store);
        });

        result.ThrowIfFailed();
        Assert.Contains("Transactions, because Txn is unimplemented", result.LeftOut);
    }

    [Fact]
    public void Every_state_of_a_correct_store_passes() =>
        Assert.InRange(EtcdProperties.StatesOfStore(_ => new ListStore(bug: "")).Check().States, 1_000, int.MaxValue);

    [Theory]
    [InlineData("late header", "LinearizableRevisions")]
    [InlineData("no catch-up", "has a gap")]
    [InlineData("early cancellation", "CompactionError")]
    [InlineData("ignores compaction", "CompactionError")]
    public void A_bug_has_a_path_that_replays(string bug, string expected)
    {
        var search = EtcdProperties.StatesOfStore(_ => new ListStore(bug));

        var failure = search.Run().Failure;

        Assert.Contains(expected, failure?.Message, StringComparison.Ordinal);
        var saved = SimulationSchedule.Read(failure!.Schedule.Write());
        Assert.Equal(failure.Message, search.Replay(saved).Failure?.Message);
    }

    [Fact]
    public void An_added_property_applies_to_executions_and_to_states()
    {
        var options = new ConformanceOptions { Properties = [new("OneResponse", (_, all) => all.Count < 2)] };

        var ofExecutions = Simulation.Search(new() { ShrinkExecutionsMax = 0 }, world =>
        {
            var store = new ListStore(bug: "");
            return EtcdProperties.CheckStoreAsync(world, _ => store, options);
        });
        var ofStates = EtcdProperties.StatesOfStore(_ => new ListStore(bug: ""), options: options).Run();

        Assert.StartsWith("OneResponse: ", ofExecutions.Failure?.Message, StringComparison.Ordinal);
        Assert.StartsWith("OneResponse: ", ofStates.Failure?.Message, StringComparison.Ordinal);
    }

    [EtcdProperty(Executions = 100)]
    public Task A_correct_client_passes(SimEtcd etcd) =>
        EtcdProperties.CheckClientAsync(etcd, app => new VigilAdapter(app.Client));

    [EtcdProperty(Members = 3, Executions = 30)]
    public Task A_correct_client_passes_on_a_cluster(SimEtcd etcd) => A_correct_client_passes(etcd);

    [EtcdProperty(OnMachines = true, Executions = 10)]
    public Task A_correct_client_passes_on_machines(SimEtcd etcd) => A_correct_client_passes(etcd);

    [Fact]
    public void A_client_that_repeats_an_applied_put_fails()
    {
        var result = Simulation.Search(new() { Executions = 200, ShrinkExecutionsMax = 0 }, async world =>
            await EtcdProperties.CheckClientAsync(await SimEtcd.StartAsync(world), app => new Retrying(app.Client)));
        Assert.StartsWith("LinearizableRevisions: ", result.Failure?.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_schedule_of_1effb062_is_found_again() => Cases.AssertFoundAgain("store", world =>
    {
        var store = new ListStore("no catch-up") { Features = AdapterFeatures.None };
        return EtcdProperties.CheckStoreAsync(world, _ => store);
    });

    private static SimulationResult SearchStore(string bug) => Simulation.Search(
        new() { Executions = 300, ShrinkExecutionsMax = 100 },
        world =>
        {
            var store = new ListStore(bug);
            return EtcdProperties.CheckStoreAsync(world, _ => store);
        });

    private static SimulationResult Search(Func<ListStore> create, ConformanceOptions options, int executions = 200) =>
        Simulation.Search(new() { Executions = executions, ShrinkExecutionsMax = 0 }, world =>
        {
            var store = create();
            return EtcdProperties.CheckStoreAsync(world, _ => store, options);
        });

    private sealed class Retrying(VigilClient client) : VigilAdapter(client)
    {
        public override async Task<PutResponse> PutAsync(PutRequest request)
        {
            try
            {
                return await base.PutAsync(request);
            }
            catch (RpcException)
            {
                return await base.PutAsync(request);
            }
        }
    }
}
