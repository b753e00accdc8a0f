using System.Collections;

namespace Vigil.Core;

/// <summary>A list of small rows that grows in chunks, so that it needs no large array and little spare room.</summary>
/// <remarks>Several threads may read it after the last row was added.</remarks>
internal sealed class RowList<T> : IEnumerable<T>
    where T : struct
{
    private const int ChunkRows = 1024;

    private readonly List<List<T>> _chunks = [];

    public int Count { get; private set; }

    /// <summary>The memory that the rows hold. Only the first chunk starts small.</summary>
    public long MemoryBytes => Count == 0 ? 0 : _chunks.Count * MemoryTally.SizeOfArray<T>(_chunks[0].Capacity);

    public T this[int index] => _chunks[index / ChunkRows][index % ChunkRows];

    public void Add(T row)
    {
        if (Count++ % ChunkRows == 0)
        {
            _chunks.Add(new List<T>(_chunks.Count == 0 ? 1 : ChunkRows));
        }

        _chunks[^1].Add(row);
    }

    public IEnumerator<T> GetEnumerator() => _chunks.SelectMany(static chunk => chunk).GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
}
