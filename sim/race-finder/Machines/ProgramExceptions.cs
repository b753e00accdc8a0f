using Vigil.Sim.Engine;
using Vigil.Sim.Testing;

namespace Vigil.Sim.RaceFinder;

/// <summary>
/// Follows the exceptions in the user's code on machines, even caught ones. It finds the loops that retry without a
/// pause, and adds the first exception of each place to the trace.
/// </summary>
/// <param name="world">The world of the execution.</param>
internal sealed class ProgramExceptions(SimWorld world)
{
    /// <summary>Walking the stack is slow, so it begins after this many exceptions of a type without a pause.</summary>
    private const int MinRepeats = 20;

    private readonly HashSet<(int Process, string Place)> _told = [];

    /// <summary>Called on the thread that throws an exception, or throws it again.</summary>
    public void Thrown(SimProcess process, Exception failure)
    {
        var type = failure.GetType().Name;
        if ((world.Retries.Count(process, type) < MinRepeats && world.Trace is null)
            || UserStack.InnermostOwn() is not { } method)
        {
            return;
        }

        var place = $"{type} in {method}";
        if (world.Trace is not null && process != world.Test && _told.Add((process.Resource, place)))
        {
            world.Log(process.Name, Describe());
        }

        if (world.Retries.Count(process, type) >= MinRepeats
            && world.Retries.Count(process, place) >= RetryLoops.MaxRepeats)
        {
            world.Break(RetryLoops.Livelock(process, Describe()));
        }

        string Describe() => $"{place}: {failure.Message.Split('\n')[0].TrimEnd()}";
    }
}
