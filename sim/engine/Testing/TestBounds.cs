using Vigil.Sim.Engine.Network;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Engine;

/// <summary>The network behavior and step limits of a test's executions.</summary>
/// <param name="Link">The behavior of the network.</param>
/// <param name="StepsMax">The maximum number of steps.</param>
/// <param name="StepsAtOneTimeMax">The maximum number of steps while virtual time stands still.</param>
internal sealed record TestBounds(LinkOptions Link, int StepsMax, int StepsAtOneTimeMax)
{
    /// <summary>The number of a wait for recovery, from 1, and the time by which that wait is longer.</summary>
    public (int Number, TimeSpan Extra) LongerWait { get; init; }

    public static TestBounds Of(SimulationOptions options) =>
        new(options.Link, options.StepsMax, options.StepsAtOneTimeMax);
}
