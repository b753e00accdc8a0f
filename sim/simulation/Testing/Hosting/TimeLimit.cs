using System.Diagnostics;

namespace Vigil.Sim.Testing.Hosting;

/// <summary>A limit of real time, counted from its creation.</summary>
/// <param name="limit">Null for no limit.</param>
internal sealed class TimeLimit(TimeSpan? limit)
{
    private readonly long _start = Stopwatch.GetTimestamp();

    public bool IsOver => Stopwatch.GetElapsedTime(_start) >= limit;
}
