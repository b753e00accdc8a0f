using Vigil.Sim.Engine;
using Vigil.Sim.Testing;

namespace Vigil.Sim.RaceFinder;

/// <summary>
/// Follows the exceptions in the user's code on machines, even caught ones. It finds the loops that retry without a
/// pause, and adds each process's first exception of each type to the trace.
/// </summary>
/// <param name="world">The world of the execution.</param>
internal sealed class ProgramExceptions(SimWorld world)
{
    /// <summary>Walking the stack is slow, so it begins after this many exceptions of a type without a pause.</summary>
    private const int MinRepeats = 20;

    private const int MaxMessageLength = 100;

    private readonly HashSet<(int Process, string Type)> _told = [];

    /// <summary>Called on the thread that throws an exception, or throws it again.</summary>
    public void Thrown(SimProcess process, Exception failure)
    {
        var type = failure.GetType().Name;
        var repeats = world.Retries.Count(process, type) >= MinRepeats;
        var tells = world.Trace is not null && failure is not OperationCanceledException
            && !_told.Contains((process.Resource, type)) && world.Machines.Any(machine => machine.Process == process);
        if (!(repeats || tells) || UserStack.InnermostOwn() is not { } method)
        {
            return;
        }

        var place = $"{type} in {method}";
        if (tells)
        {
            _told.Add((process.Resource, type));
            world.Log(process.Name, Describe());
        }

        if (repeats && world.Retries.Count(process, place) >= RetryLoops.MaxRepeats)
        {
            world.Break(RetryLoops.Livelock(process, Describe()));
        }

        string Describe()
        {
            var message = Secrets.OfProcess().Mask(failure.Message).Split('\n')[0].TrimEnd();
            return $"{place}: {string.Concat(message.EnumerateRunes().Take(MaxMessageLength))}"
                + (message.Length > MaxMessageLength ? "…" : "");
        }
    }
}
