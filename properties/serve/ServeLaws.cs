using Vigil.Sim.Testing;
using Vigil.Simulation.Xunit;
using Xunit;

namespace Vigil.Properties.Serve;

/// <summary>Three times <c>vigil serve</c>, from its <c>Main</c>, with Kestrel, files and the real client.</summary>
/// <remarks>Threads switch only where they wait, since the recorder of the history is not thread-safe.</remarks>
public sealed class ServeLaws
{
    [Simulated(Escalates = false, Executions = 4)]
    [Trait("Category", "Slow")]
    public Task Every_law_holds(SimWorld world) => ServeExecution.RunAsync(world);
}
