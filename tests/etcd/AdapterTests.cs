using Grpc.Core;
using Vigil.Api;
using Vigil.Client;
using Vigil.Sim.Etcd;
using Vigil.Sim.Testing;
using Vigil.Tests.Etcd.Consumers;
using Xunit;

namespace Vigil.Tests.Etcd;

/// <summary>The three properties, against a user's store and a user's client.</summary>
public sealed class AdapterTests
{
    [Fact]
    public void A_correct_store_passes() => SearchStore(bug: "").ThrowIfFailed();

    [Theory]
    [InlineData("late header", "LinearizableRevisions")]
    [InlineData("future read", "LinearizableRevisions")]
    [InlineData("no catch-up", "has a gap")]
    [InlineData("early cancellation", "CompactionError")]
    public void A_bug_in_a_store_is_found(string bug, string expected)
    {
        var failure = SearchStore(bug).Failure;
        Assert.Contains(expected, failure?.Message, StringComparison.Ordinal);
        var call = bug == "future read" ? ": list k" : ": put k";
        Assert.Contains(failure!.Story, line => line.Contains(call, StringComparison.Ordinal));
    }

    [EtcdProperty(Executions = 100)]
    public Task A_correct_client_passes(SimEtcd etcd) =>
        EtcdProperties.CheckClientAsync(etcd, app => new VigilAdapter(app.Client));

    [EtcdProperty(Members = 3, Executions = 30)]
    public Task A_correct_client_passes_on_a_cluster(SimEtcd etcd) => A_correct_client_passes(etcd);

    [EtcdProperty(OnMachines = true, Executions = 10)]
    [Trait("Category", "Slow")]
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

    private static SimulationResult SearchStore(string bug) => Simulation.Search(new() { Executions = 300 }, world =>
    {
        var store = new ListStore(bug);
        return EtcdProperties.CheckStoreAsync(world, _ => store);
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
