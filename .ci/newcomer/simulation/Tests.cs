using Vigil.Samples.Locks;
using Vigil.Sim.Coyote;
using Vigil.Sim.Engine;
using Vigil.Sim.Strategies;
using Vigil.Sim.Testing;
using Xunit;

public sealed class Tests
{
    private static readonly SimulationOptions Options = new() { Executions = 500 };

    [Fact]
    public void Broken() => Simulation.Search(Options, new LockTest(checksAgain: false).RunAsync).ThrowIfFailed();

    [Fact]
    public void Mended() => Simulation.Search(Options, new LockTest(checksAgain: true).RunAsync).ThrowIfFailed();

    [Fact]
    public void Coyote_finds_the_bug() => Assert.Equal(
        "Two workers hold the lock at once.",
        CoyoteSimulation
            .Search(Options with { Strategy = Strategy.CoyotePct }, new LockTest(checksAgain: false).RunAsync)
            .Failure?.Message);
}
