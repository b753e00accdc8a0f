using FsCheck;
using FsCheck.Fluent;
using Vigil.Sim.Harness;

namespace Vigil.Properties.Support;

/// <summary>Runs the cases of a property through <see cref="Vigil.Embedded.VigilStore"/>.</summary>
internal static class EmbeddedCases
{
    /// <summary>A crash, a disposal or disk errors, sometimes while the store is being opened.</summary>
    private static Gen<FaultStep> Restart { get; } =
        from kind in Gen.Elements([FaultKind.PowerCut, .. EmbeddedExecution.DurableFaults])
        from afterSteps in Gen.Choose(0, 40)
        from whileOpening in Gen.Elements(false, false, false, true)
        select new FaultStep(kind, FaultStep.Server, afterSteps, LastsMs: 0) { Overlaps = whileOpening };

    /// <summary>Calls in memory take few steps, so this cancellation comes early enough to hit a call.</summary>
    private static Gen<FaultStep> Cancellation { get; } =
        from client in Gen.Choose(0, 1)
        from afterSteps in Gen.Choose(0, 6)
        select new FaultStep(FaultKind.Reset, client, afterSteps, LastsMs: 0);

    /// <summary>The faults of each case become cancellations, after which the watches resume.</summary>
    public static Gen<Case> InMemory(this Gen<Case> cases) =>
        from test in cases
        from cancellations in Cancellation.Between(0, 3)
        from isSmall in Gen.Elements(false, true)
        let world = test.Workload.World with { Embedding = Embedding.InMemory, IsSmall = isSmall }
        let faults = cancellations.Concat(test.Workload.Faults)
        select test with { Workload = test.Workload with { World = world, Faults = [.. faults] } };

    /// <summary>Also restarts the application. It recovers from the WAL alone, or also from a snapshot.</summary>
    public static Gen<Case> OnDisk(this Gen<Case> cases) =>
        from test in cases.InMemory()
        from restarts in Restart.Between(1, 3)
        from faults in Gen.Shuffle(restarts.Concat(test.Workload.Faults))
        from snapshotBytes in Gen.Elements(1, 300, 1 << 20)
        let world = test.Workload.World with { Embedding = Embedding.Durable, SnapshotAfterBytes = snapshotBytes }
        select test with { Workload = test.Workload with { World = world, Faults = faults } };
}
