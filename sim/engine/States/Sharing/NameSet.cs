using System.Collections;
using System.Collections.Immutable;

namespace Vigil.Sim.Engine;

/// <summary>A sorted set of names that only grows. Thread-safe.</summary>
internal sealed class NameSet : IEnumerable<string>, IConstant
{
    private ImmutableSortedSet<string> _names = ImmutableSortedSet.Create<string>(StringComparer.Ordinal);

    /// <summary>Adds a name, unless the set has it.</summary>
    public void Add(string name) => ImmutableInterlocked.Update(ref _names, static (all, one) => all.Add(one), name);

    /// <summary>Adds several names.</summary>
    public void AddRange(IEnumerable<string> names)
    {
        foreach (var name in names)
        {
            Add(name);
        }
    }

    /// <inheritdoc/>
    public IEnumerator<string> GetEnumerator() => _names.GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
}
