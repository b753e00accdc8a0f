using Vigil.Sim.Engine;
using Vigil.Sim.FsCheck;
using Vigil.Sim.Testing;

public sealed class Tests
{
    [SeededProperty]
    public void Broken(int count) => Simulation.Check(async world => world.Check(count < 5, "It is too large."));

    [SeededProperty(Skip = "It must not run.")]
    public bool Skipped(int count) => false;
}
