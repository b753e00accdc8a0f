using FsCheck;
using FsCheck.Fluent;
using Vigil.Sim.Harness;

namespace Vigil.Properties.Support;

/// <summary>Runs the cases of a property on the two kinds of single server that users can run.</summary>
internal static class SingleServer
{
    /// <summary>A server on a disk recovers from its WAL alone, or also from a snapshot.</summary>
    private static readonly Gen<int> SnapshotBytes = Gen.Elements(100, 1 << 20);

    /// <summary>One server in three has a disk. Restarts would empty the others, so they become disconnects.</summary>
    public static Gen<Case> InMemoryOrOnDisk(this Gen<Case> cases) =>
        from test in cases
        from hasDisk in Gen.Elements(false, false, true)
        from onDisk in OnDisk(test)
        select hasDisk ? onDisk : InMemory(test);

    /// <summary>Runs a case on an in-memory server, with disconnects instead of restarts.</summary>
    public static Case InMemory(Case test) =>
        new(test.Workload with { Faults = [.. test.Workload.Faults.Select(WithoutRestart)] });

    /// <summary>Runs a case on one member with a disk.</summary>
    public static Gen<Case> OnDisk(Case test) =>
        from bytes in SnapshotBytes
        let plain = test.Workload
        select new Case(WithDisk(plain with { World = plain.World with { SnapshotAfterBytes = bytes } }));

    /// <summary>Gives the server a disk if it restarts.</summary>
    public static Workload WithDiskIfNeeded(Workload workload) =>
        workload.World is { Members: 0, Embedding: Embedding.None } && workload.Faults.Any(IsRestart)
            ? WithDisk(workload)
            : workload;

    private static Workload WithDisk(Workload workload) =>
        workload with { World = workload.World with { Members = 1, IsStandalone = true } };

    private static bool IsRestart(FaultStep fault) => fault.Kind is FaultKind.Restart or FaultKind.SilentRestart;

    private static FaultStep WithoutRestart(FaultStep fault) =>
        IsRestart(fault) ? fault with { Kind = FaultKind.Reset, Client = Math.Max(0, fault.Client) } : fault;
}
