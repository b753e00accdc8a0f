using Vigil.Sim.Harness;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Suites;

/// <summary>Checks a stream: its positions never go back, and at rest its last position is the model's.</summary>
/// <param name="world">The world of the execution.</param>
/// <param name="name">The name of the stream, for reports.</param>
/// <param name="mayRepeat">Whether consecutive items may have the same position.</param>
internal sealed class StreamCheck<T>(SimWorld world, string name, bool mayRepeat = false)
    where T : struct, IComparable<T>
{
    /// <summary>The position of the last item.</summary>
    public T Last { get; private set; }

    /// <summary>Checks the position of the next item.</summary>
    public void Add(T position)
    {
        if (position.CompareTo(Last) < (mayRepeat ? 0 : 1))
        {
            world.Fail(Law.Ordered.Name, $"{name} reported {position} after {Last}");
        }

        Last = position;
    }

    /// <summary>Checks a stream that has had time to deliver everything.</summary>
    public void CheckAtRest(T expected)
    {
        if (Last.CompareTo(expected) != 0)
        {
            world.Fail(Law.Convergence.Name, $"{name} stays at {Last}, but the store is at {expected}");
        }
    }
}
