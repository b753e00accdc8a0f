using Vigil.Properties.Support;
using Vigil.Sim.Harness.Suites.Storage;
using Vigil.Sim.Testing;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Properties.Storage;

/// <summary>Whatever crashes and disks do, exactly the acknowledged writes are recovered.</summary>
public sealed class StorageLaws
{
    [Fact]
    public void Exactly_the_acknowledged_writes_are_recovered() =>
        Simulation.Check(StorageTest.RunAsync, Budget.For(3000)).MustReach(StorageTest.Opened, perExecution: 1.5);
}
