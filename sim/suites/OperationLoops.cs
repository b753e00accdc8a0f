using Vigil.Sim.Engine;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Suites;

/// <summary>Loops of a <see cref="TestSuite"/> from which shrinking can remove iterations.</summary>
internal static class OperationLoops
{
    /// <summary>Counts from 0, and omits the iterations that shrinking has removed.</summary>
    /// <param name="scheduler">The scheduler of the execution.</param>
    /// <param name="name">The name of the loop, which is unique in its process.</param>
    /// <param name="count">The number of iterations.</param>
    public static IEnumerable<int> Repeat(this Scheduler scheduler, string name, int count) =>
        Enumerable.Range(0, count).Where(_ => scheduler.Choices.BeginOperation(name));

    /// <inheritdoc cref="Repeat(Scheduler, string, int)"/>
    public static IEnumerable<int> Repeat(this SimWorld world, string name, int count) =>
        world.Scheduler.Repeat(name, count);

    /// <summary>Whether an operation runs. It always does, unless shrinking has removed it.</summary>
    public static bool Runs(this SimWorld world, string name) => world.Scheduler.Choices.BeginOperation(name);
}
