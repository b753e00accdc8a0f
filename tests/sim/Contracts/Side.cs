namespace Vigil.Tests.Sim.Contracts;

/// <summary>The two sides of each seam.</summary>
public enum Side
{
    /// <summary>The system's clock, thread pool, random numbers and sockets.</summary>
    Real,

    /// <summary>What the simulation has in their place.</summary>
    Simulated,
}
