namespace Vigil.Sim.Harness;

/// <summary>A machine's properties without faults.</summary>
/// <param name="Drift">How fast its clock runs, in parts per thousand above real time.</param>
/// <param name="SyncMs">The time that its disk takes to sync, in milliseconds of virtual time.</param>
internal readonly record struct MachineProfile(int Drift, int SyncMs);
