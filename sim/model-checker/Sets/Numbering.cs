using System.Runtime.InteropServices;

namespace Vigil.Sim.ModelChecker;

/// <summary>Numbers distinct values from 0, in the order of their first use.</summary>
internal sealed class Numbering<T>
    where T : notnull
{
    private readonly Dictionary<T, int> _numbers = [];
    private readonly List<T> _values = [];

    /// <summary>Gets the value that has a number.</summary>
    public T this[int number] => _values[number];

    /// <summary>Returns the number of a value.</summary>
    public int NumberOf(T value)
    {
        ref var number = ref CollectionsMarshal.GetValueRefOrAddDefault(_numbers, value, out var exists);
        if (!exists)
        {
            number = _values.Count;
            _values.Add(value);
        }

        return number;
    }
}
