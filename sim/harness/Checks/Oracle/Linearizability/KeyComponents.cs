using Vigil.Model;

namespace Vigil.Sim.Harness;

/// <summary>Disjoint sets of keys (union–find).</summary>
internal sealed class KeyComponents
{
    private readonly Dictionary<Blob, int> _numbers = [];
    private readonly List<int> _parents = [];

    /// <summary>Merges the components of the keys into one.</summary>
    public void Join(List<Blob> keys)
    {
        var first = -1;
        foreach (var key in keys)
        {
            if (!_numbers.TryGetValue(key, out var number))
            {
                number = _parents.Count;
                _numbers.Add(key, number);
                _parents.Add(number);
            }

            if (first < 0)
            {
                first = Root(number);
            }
            else
            {
                _parents[Root(number)] = first;
            }
        }
    }

    /// <summary>
    /// The component of a key, −1 for an unknown key. Components are only comparable after the last join.
    /// </summary>
    public int Of(Blob key) => _numbers.TryGetValue(key, out var number) ? Root(number) : -1;

    private int Root(int number)
    {
        while (_parents[number] != number)
        {
            _parents[number] = _parents[_parents[number]];
            number = _parents[number];
        }

        return number;
    }
}
