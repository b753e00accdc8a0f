using Vigil.Core;
using Vigil.Replica;
using Vigil.Server;
using Vigil.Sim.Etcd;
using Vigil.Sim.Testing;
using Xunit;

namespace Vigil.Tests.Etcd;

/// <summary>The conformance check of a server, with Vigil's own services or a small server as a user's.</summary>
public sealed class ServerCheckTests
{
    private const AdapterFeatures OfListServer =
        AdapterFeatures.FutureRevisions | AdapterFeatures.ProgressRequests | AdapterFeatures.WatchFromNow;

    [Fact]
    [Trait("Category", "Slow")]
    public void A_complete_server_passes_with_nothing_left_out()
    {
        var result = Search(keepsData: true, new ConformanceOptions());

        result.ThrowIfFailed();
        Assert.Null(result.Incomplete);
        Assert.Empty(result.LeftOut);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public void A_server_that_loses_its_data_fails_unless_restarts_are_excluded()
    {
        var result = Search(keepsData: false, new ConformanceOptions { Excluded = AdapterFeatures.Restarts });

        result.ThrowIfFailed();
        Assert.Equal(["Restarts, because of an exclusion"], result.LeftOut);
        Assert.Contains("Restarts", Search(keepsData: false, new()).Failure?.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_server_without_the_service_for_keys_is_named() => Assert.Contains(
        "KV/Range is unimplemented",
        Simulation.Search(new(), world => EtcdProperties.CheckServicesAsync(world, static _ => { })).Failure?.Message,
        StringComparison.Ordinal);

    [Fact]
    [Trait("Category", "Slow")]
    public void A_server_that_responds_before_it_reads_passes() => Search(bug: "", executions: 300).ThrowIfFailed();

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData("one sender", "A slow watch must not delay writes or other streams.")]
    [InlineData("endless handler", "or it waits for another call.")]
    [InlineData("no progress", "exclude it: ProgressRequests.")]
    public void A_server_that_waits_is_told_why(string bug, string end) =>
        Assert.EndsWith(end, Search(bug, executions: 1_000).Failure?.Message, StringComparison.Ordinal);

    [Fact]
    [Trait("Category", "Slow")]
    public void A_watch_that_reads_its_start_after_it_has_written_created_has_a_gap() =>
        Assert.Contains("has a gap", Search("late start", 1_000).Failure?.Message, StringComparison.Ordinal);

    private static SimulationResult Search(string bug, int executions) => Simulation.Search(
        new() { Executions = executions, ShrinkExecutionsMax = 0 },
        world => EtcdProperties.CheckServicesAsync(
            world,
            new ListServer(bug).Bind,
            new() { Excluded = ~OfListServer }));

    private static SimulationResult Search(bool keepsData, ConformanceOptions options) =>
        Simulation.Search(new() { Executions = 200, ShrinkExecutionsMax = 0 }, world =>
        {
            WatchableStore? store = null;
            var server = world.Start("server", process =>
            {
                store = keepsData && store is not null ? new(store.ReadSnapshot().Value) : new WatchableStore();
                var seams = new MemberSeams(
                    process.Clock, process, process, (task, failure) => world.Fail(task, $"{failure}"));
                var member = new MemberAssembly(
                    seams, new ServerIdentity(1, 1), store, new(), null, null, new(), CancellationToken.None);
                process.Serve(member.Bind);
                member.Begin();
            });
            return EtcdProperties.CheckServerAsync(world, server, options);
        });
}
