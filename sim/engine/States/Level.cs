using System.Runtime.InteropServices;

namespace Vigil.Sim.Engine;

/// <summary>The states at one depth of a search, in the order of their discovery.</summary>
/// <remarks>The states are in pages, so a level grows without a copy, and shrinks while it is expanded.</remarks>
internal sealed class Level<TState>
{
    /// <summary>The number of states of a full page. It is a power of two.</summary>
    public const int PageStates = 4096;

    private readonly List<List<TState>> _pages = [];

    /// <summary>The number of states that were added.</summary>
    public int Count { get; private set; }

    /// <summary>Adds a state at the end.</summary>
    public void Add(in TState state)
    {
        if (Count++ % PageStates == 0)
        {
            _pages.Add(new List<TState>(_pages.Count == 0 ? 0 : PageStates));
        }

        _pages[^1].Add(state);
    }

    /// <summary>Returns up to <paramref name="count"/> states from an index on, all from one page.</summary>
    public ReadOnlySpan<TState> Slice(int first, int count)
    {
        var rest = CollectionsMarshal.AsSpan(_pages[first / PageStates])[(first % PageStates)..];
        return rest[..Math.Min(count, rest.Length)];
    }

    /// <summary>Frees the page that ends at an index, if there is one.</summary>
    public void FreeBefore(int end)
    {
        if (end % PageStates == 0)
        {
            _pages[(end / PageStates) - 1] = [];
        }
    }
}
