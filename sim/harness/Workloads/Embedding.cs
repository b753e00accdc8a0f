namespace Vigil.Sim.Harness;

/// <summary>Whether a workload runs on a <see cref="Vigil.Embedded.VigilStore"/>.</summary>
internal enum Embedding
{
    /// <summary>The clients call servers over the simulated network.</summary>
    None,

    /// <summary>The clients share a store in memory.</summary>
    InMemory,

    /// <summary>The clients share a store on the simulated disk, and crash with it.</summary>
    Durable,
}
