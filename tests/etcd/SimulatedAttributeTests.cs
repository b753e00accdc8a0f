extern alias Marked;

using Grpc.Core;
using Grpc.Net.Client;
using Marked::Vigil.Simulation.Xunit;
using Vigil.Sim.Etcd;
using Vigil.Sim.Testing;
using Xunit;

namespace Vigil.Tests.Etcd;

/// <summary>A <c>[Simulated]</c> test gets a simulated etcd with its options, and generated arguments.</summary>
public sealed class SimulatedAttributeTests
{
    [Simulated(Executions = 3, Escalates = false)]
    [Trait("Category", "Slow")]
    public async Task Each_parameter_gets_its_argument(
        [EtcdOptions(Members = 3)] SimEtcd etcd, [Keys("c/")] EtcdScript script, SimWorld world, byte number)
    {
        var members = 0;
        etcd.StartClient("app", app =>
        {
            members = app.Urls.Count;
            return Record.ExceptionAsync(() => app.Client.PutAsync("c/a", $"{number}", default));
        });
        await etcd.RunAsync(script);

        Assert.Same(etcd.World, world);
        Assert.Equal(3, members);
        Assert.True(etcd.Revision > 1);
    }

    [Simulated(Executions = 1)]
    [Trait("Category", "Slow")]
    public async Task A_loop_that_polls_a_channel_lets_it_connect(
        [EtcdOptions(Members = 1, Faults = EtcdFaults.None)] SimEtcd etcd)
    {
        await etcd.StartClient("app", async app =>
        {
            using var channel = GrpcChannel.ForAddress(app.Urls[0]);
            var connecting = channel.ConnectAsync();
            Assert.Equal(ConnectivityState.Ready, Poll(channel));
            await connecting;
        }).Completion;

        static ConnectivityState Poll(GrpcChannel channel)
        {
            while (channel.State is ConnectivityState.Idle or ConnectivityState.Connecting)
            {
                // The loop neither waits nor reads a field.
            }

            return channel.State;
        }
    }
}
