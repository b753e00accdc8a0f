using System.Collections.Concurrent;
using System.Reflection;

namespace Vigil.Sim.Engine;

/// <summary>Gives each input of an ordinary FsCheck property its own seeds. Thread-safe.</summary>
internal sealed class InputSeeds
{
    private static readonly ConcurrentDictionary<(MethodInfo Code, string Name), InputSeeds> All = new();

    private readonly Lock _gate = new();
    private ulong _next;
    private ulong? _failed;

    /// <summary>Gets the seeds of a property.</summary>
    public static InputSeeds Of(MethodInfo code, string name) => All.GetOrAdd((code, name), static _ => new());

    /// <summary>Takes a number of seeds, and returns the distance of the first from the property's seed.</summary>
    public ulong Take(int count)
    {
        lock (_gate)
        {
            _next += (ulong)count;
            return _failed ?? (_next - (ulong)count);
        }
    }

    /// <summary>Repeats the seeds of a failure from now on, so that FsCheck shrinks only the input.</summary>
    public void Keep(ulong distance)
    {
        lock (_gate)
        {
            _failed ??= distance;
        }
    }
}
