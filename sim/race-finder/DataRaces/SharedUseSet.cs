namespace Vigil.Sim.RaceFinder;

/// <summary>A set of uses that needs no hashing, because instrumented code consults it at each access.</summary>
internal sealed class SharedUseSet
{
    private readonly List<SharedUse> _all = [];
    private bool[] _containsId = [];

    /// <summary>The uses, in the order in which they were added.</summary>
    public IReadOnlyList<SharedUse> All => _all;

    /// <summary>Whether a use has been added.</summary>
    public bool Contains(SharedUse use) => use.Id < _containsId.Length && _containsId[use.Id];

    /// <summary>Adds a use, unless the set contains it.</summary>
    public void Add(SharedUse use)
    {
        if (Contains(use))
        {
            return;
        }

        if (use.Id >= _containsId.Length)
        {
            Array.Resize(ref _containsId, 2 * use.Id);
        }

        _containsId[use.Id] = true;
        _all.Add(use);
    }
}
