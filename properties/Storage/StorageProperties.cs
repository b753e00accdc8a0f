using Vigil.Properties.Support;
using Vigil.Sim.Suites;
using Xunit;

namespace Vigil.Properties.Storage;

/// <summary>Whatever crashes and disks do, exactly the acknowledged writes are recovered.</summary>
public sealed class StorageProperties
{
    [Fact]
    [Trait("Category", "Slow")]
    public void Exactly_the_acknowledged_writes_are_recovered() =>
        SuiteCatalog.Storage.Check(3000).MustReach(StorageTest.Opened, perExecution: 1.5);
}
