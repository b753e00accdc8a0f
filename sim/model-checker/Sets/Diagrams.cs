using System.Runtime.InteropServices;

namespace Vigil.Sim.ModelChecker;

/// <summary>A value of one slot, and the set of the values that the later slots have with it.</summary>
internal readonly record struct Edge(int Value, int Child) : IComparable<Edge>
{
    /// <inheritdoc/>
    public int CompareTo(Edge other) => Value.CompareTo(other.Value);
}

/// <summary>Sets of states, as decision diagrams with one level for each slot. Equal sets are the same node.</summary>
/// <remarks>
/// A node is an index into one array. It starts with a header, followed by its edges in the order of their values.
/// The edges of a node never change, so a span of them stays valid when the array grows.
/// </remarks>
internal sealed class Diagrams
{
    /// <summary>The set without states.</summary>
    public const int Empty = 0;

    /// <summary>The node below the last level.</summary>
    public const int End = 1;

    /// <summary>The bit beside the level in a header. The other half of a header is the number of edges.</summary>
    private const int ClosedBit = 1 << 8;

    private readonly PairTable<int> _unique = new(isCache: false);
    private readonly PairTable<int> _unions = new(isCache: true);
    private readonly PairTable<int> _differences = new(isCache: true);
    private Edge[] _nodes = [new(ClosedBit, 0), new(ClosedBit, 0)];
    private Edge[] _pushed = new Edge[1024];

    /// <summary>The number of edges and headers.</summary>
    public int Size { get; private set; } = 2;

    /// <summary>The number of pushed edges that aren't part of a node yet. A new node starts here.</summary>
    public int Top { get; private set; }

    /// <summary>Returns the level of a node.</summary>
    public int LevelOf(int node) => _nodes[node].Value & ~ClosedBit;

    /// <summary>Returns the edges of a node.</summary>
    public ReadOnlySpan<Edge> EdgesOf(int node) => _nodes.AsSpan(node + 1, _nodes[node].Child);

    /// <summary>Whether the actions of a node's slots are known to lead to no other state.</summary>
    public bool IsClosed(int node) => (_nodes[node].Value & ClosedBit) != 0;

    /// <summary>Makes <see cref="IsClosed"/> true for a node, and returns the node.</summary>
    public int Close(int node)
    {
        _nodes[node] = _nodes[node] with { Value = _nodes[node].Value | ClosedBit };
        return node;
    }

    /// <summary>Adds an edge to the next node, unless its child is empty.</summary>
    public void Push(int value, int child)
    {
        if (Top == _pushed.Length)
        {
            Array.Resize(ref _pushed, 2 * Top);
        }

        _pushed[Top] = new Edge(value, child);
        Top += child == Empty ? 0 : 1;
    }

    /// <summary>Makes a node of the edges that were pushed since an earlier <see cref="Top"/>, in any order.</summary>
    public int Make(int level, int start)
    {
        var isSorted = true;
        for (var index = start + 1; index < Top && isSorted; index++)
        {
            isSorted = _pushed[index - 1].Value < _pushed[index].Value;
        }

        if (!isSorted)
        {
            SortAndMerge(start);
        }

        return MakeSorted(level, start);
    }

    /// <summary>Returns the set that has only one state.</summary>
    public int Of(int[] state) => state.Index().Reverse().Aggregate(End, (child, slot) =>
    {
        Push(slot.Item, child);
        return Make(slot.Index, Top - 1);
    });

    /// <summary>Whether a set has a state.</summary>
    public bool Contains(int set, int[] state) => Minus(Of(state), set) == Empty;

    /// <summary>Returns the states that are in either set.</summary>
    public int Union(int a, int b)
    {
        (a, b) = a < b ? (a, b) : (b, a);
        if (a == b || a == Empty)
        {
            return b;
        }

        if (_unions.TryGet(a, b, out var known))
        {
            return known;
        }

        var (start, next) = (Top, 0);
        var others = EdgesOf(b);
        foreach (var (value, child) in EdgesOf(a))
        {
            for (; next < others.Length && others[next].Value < value; next++)
            {
                Push(others[next].Value, others[next].Child);
            }

            var isInBoth = next < others.Length && others[next].Value == value;
            Push(value, isInBoth ? Union(child, others[next++].Child) : child);
        }

        foreach (var (value, child) in others[next..])
        {
            Push(value, child);
        }

        var union = MakeSorted(LevelOf(a), start);
        return _unions.Add(a, b, IsClosed(a) && IsClosed(b) ? Close(union) : union);
    }

    /// <summary>Returns the states of the first set that aren't in the second.</summary>
    public int Minus(int a, int b)
    {
        if (a == b || a == Empty || b == Empty)
        {
            return a == b ? Empty : a;
        }

        if (_differences.TryGet(a, b, out var known))
        {
            return known;
        }

        var (start, next) = (Top, 0);
        var others = EdgesOf(b);
        foreach (var (value, child) in EdgesOf(a))
        {
            while (next < others.Length && others[next].Value < value)
            {
                next++;
            }

            Push(value, next < others.Length && others[next].Value == value ? Minus(child, others[next].Child) : child);
        }

        return _differences.Add(a, b, MakeSorted(LevelOf(a), start));
    }

    /// <summary>Finds a state of a set by bisection.</summary>
    /// <param name="set">A set that has such a state.</param>
    /// <param name="hasIt">Whether a part of the set has such a state.</param>
    public int[] Find(int set, Func<int, bool> hasIt)
    {
        if (set == End)
        {
            return [];
        }

        var (level, edges) = (LevelOf(set), EdgesOf(set).ToArray());
        while (edges.Length > 1)
        {
            var half = edges.Length / 2;
            edges = hasIt(NodeOf(edges[..half])) ? edges[..half] : edges[half..];
        }

        return [edges[0].Value, .. Find(edges[0].Child, part => hasIt(NodeOf([edges[0] with { Child = part }])))];

        int NodeOf(Edge[] part)
        {
            Array.ForEach(part, edge => Push(edge.Value, edge.Child));
            return Make(level, Top - part.Length);
        }
    }

    /// <summary>Counts the states of a set.</summary>
    public long Count(int set)
    {
        var counts = new PairTable<long>(isCache: false);
        return CountBelow(set);

        long CountBelow(int node)
        {
            long count = node == End ? 1 : 0;
            if (node <= End || counts.TryGet(node, 0, out count))
            {
                return count;
            }

            foreach (var edge in EdgesOf(node))
            {
                count += CountBelow(edge.Child);
            }

            return counts.Add(node, 0, count);
        }
    }

    /// <summary>Returns diagrams that have only some sets, and replaces the nodes of those sets.</summary>
    public Diagrams Keep(Span<int> sets)
    {
        var (kept, copies) = (new Diagrams(), new PairTable<int>(isCache: false));
        foreach (ref var set in sets)
        {
            set = Copy(set);
        }

        return kept;

        int Copy(int node)
        {
            var (start, copy) = (kept.Top, node);
            if (node <= End || copies.TryGet(node, 0, out copy))
            {
                return copy;
            }

            foreach (var (value, child) in EdgesOf(node))
            {
                kept.Push(value, Copy(child));
            }

            copy = kept.MakeSorted(LevelOf(node), start);
            return copies.Add(node, 0, IsClosed(node) ? kept.Close(copy) : copy);
        }
    }

    private void SortAndMerge(int start)
    {
        _pushed.AsSpan(start..Top).Sort();
        var last = start;
        for (var index = start + 1; index < Top; index++)
        {
            var (value, child) = _pushed[index];
            if (value == _pushed[last].Value)
            {
                child = Union(_pushed[last--].Child, child);
            }

            _pushed[++last] = new Edge(value, child);
        }

        Top = last + 1;
    }

    private int MakeSorted(int level, int start)
    {
        var edges = _pushed.AsSpan(start..Top);
        Top = start;
        if (edges.IsEmpty)
        {
            return Empty;
        }

        var hash = (ulong)level;
        foreach (var edge in MemoryMarshal.Cast<Edge, ulong>(edges))
        {
            hash = unchecked((hash ^ edge) * 0x9E3779B97F4A7C15);
            hash ^= hash >> 29;
        }

        // Nodes with the same hash differ in the second number of their key.
        var (key, attempt) = unchecked(((int)(hash >> 32) | 1, (int)hash));
        for (; _unique.TryGet(key, attempt, out var known); attempt = unchecked(attempt + 1))
        {
            if (LevelOf(known) == level
                && MemoryMarshal.AsBytes(EdgesOf(known)).SequenceEqual(MemoryMarshal.AsBytes(edges)))
            {
                return known;
            }
        }

        var node = Size;
        Size += 1 + edges.Length;
        if (Size > _nodes.Length)
        {
            Array.Resize(ref _nodes, (int)Math.Min(Array.MaxLength, Size * 3L / 2));
        }

        _nodes[node] = new Edge(level, edges.Length);
        edges.CopyTo(_nodes.AsSpan(node + 1));
        return _unique.Add(key, attempt, node);
    }
}
