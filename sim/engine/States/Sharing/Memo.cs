using System.Collections.Concurrent;

namespace Vigil.Sim.Engine;

/// <summary>Computes the value of each key once. Thread-safe.</summary>
/// <param name="compute">Computes a value. Calls from different threads never overlap.</param>
#pragma warning disable RS0030 // The dictionary is never enumerated.
internal sealed class Memo<TKey, TValue>(Func<TKey, TValue> compute)
    where TKey : notnull
{
    private readonly ConcurrentDictionary<TKey, TValue> _values = [];
    private readonly object _gate = new();

    /// <summary>Gets the value of a key.</summary>
    public TValue this[TKey key] => _values.TryGetValue(key, out var value) ? value : Compute(key);

    private TValue Compute(TKey key)
    {
        lock (_gate)
        {
            return _values.GetOrAdd(key, compute);
        }
    }
}
#pragma warning restore RS0030
