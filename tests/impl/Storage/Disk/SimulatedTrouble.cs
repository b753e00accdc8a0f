using Vigil.Sim.Engine;

namespace Vigil.Tests.Impl.Storage.Disk;

/// <summary>The troubles of a simulated disk.</summary>
internal sealed class SimulatedTrouble(DiskImage image) : IDiskTrouble
{
    public IDisposable FailSyncs() => Cause(new DiskFaults { FailSyncPercent = 100 });

    public IDisposable Freeze() => new Undo(image.Freeze());

    public IDisposable Fill() => Cause(new DiskFaults { CapacityBytes = image.UsedBytes });

    public IDisposable RefuseChanges() => Cause(new DiskFaults { FailWritePercent = 100 });

    public IDisposable Deny(string name) => RefuseChanges();

    private Undo Cause(DiskFaults faults)
    {
        image.Faults = faults;
        return new Undo(() => image.Faults = DiskFaults.None);
    }
}
