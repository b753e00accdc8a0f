namespace Vigil.Sim.Engine;

/// <summary>A list that any thread can read without a lock. The caller must serialize the additions.</summary>
internal sealed class AppendOnlyList<T>
{
    private volatile T[] _items = new T[16];

    /// <summary>The number of items. Only the thread that adds can rely on it.</summary>
    public int Count { get; private set; }

    /// <summary>Gets an item by an index that <see cref="Add"/> has returned.</summary>
    public T this[int index] => _items[index];

    /// <summary>Adds an item, and returns its index.</summary>
    public int Add(T item)
    {
        var items = _items;
        if (Count == items.Length)
        {
            Array.Resize(ref items, 2 * Count);
        }

        items[Count] = item;
        _items = items;
        return Count++;
    }
}
