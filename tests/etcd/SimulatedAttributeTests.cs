extern alias Marked;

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
}
