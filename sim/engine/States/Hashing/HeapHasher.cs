using System.Runtime.InteropServices;

namespace Vigil.Sim.Engine;

/// <summary>Hashes everything that is reachable from an object, including suspended async methods.</summary>
/// <remarks>
/// Every field counts unless a rule leaves it out, so a new field needs no change here. Objects are
/// numbered in the order of the visit, so the hash doesn't depend on their addresses. Not thread-safe.
/// </remarks>
/// <param name="rules">What to leave out, and how to hash special types.</param>
/// <param name="tracksIdentity">
/// Whether two references to one object differ from references to two equal objects. Use false only for a graph that
/// has no cycle and shares only immutable objects.
/// </param>
internal sealed class HeapHasher(HashRules rules, bool tracksIdentity = true)
{
    private const long Null = -1;

    /// <summary>The number of objects of one type that are faster to find by comparison than by a hash code.</summary>
    private const int MaxListed = 16;

    private readonly Dictionary<Type, KnownType> _types = [];

    /// <summary>The last type that was looked up, for each value of some bits of its handle.</summary>
    private readonly KnownType?[] _recent = new KnownType?[2048];
    private readonly Dictionary<object, int> _unlisted = new(ReferenceEqualityComparer.Instance);
    private readonly List<KnownType> _visitedTypes = [];
    private int _visitedCount;
    private ulong _hash;

    /// <summary>Hashes keys to sort them. It sorts nothing itself, because a key can refer to its collection.</summary>
    private HeapHasher? _keys;

    private bool Sorts { get; init; } = true;

    /// <summary>Hashes an object graph. The hash of a delegate is valid only in this process.</summary>
    public ulong Hash(object root)
    {
        _visitedTypes.ForEach(static type => type.Visited.Clear());
        _visitedTypes.Clear();
        _unlisted.Clear();
        (_hash, _visitedCount) = (0, 0);
        AddObject(root);
        return _hash;
    }

    /// <summary>Adds a number to the current hash.</summary>
    public void AddNumber(long value) => _hash = Hash64.Append(_hash, value);

    /// <summary>Adds the content of a span to the current hash.</summary>
    public void AddSpan<T>(ReadOnlySpan<T> items)
        where T : struct => _hash = Hash64.Append(_hash, items);

    /// <summary>Adds an object and everything that it refers to.</summary>
    public void AddObject(object? item)
    {
        if (item is null)
        {
            AddNumber(Null);
            return;
        }

        var known = Find(item.GetType());
        var type = known.Hasher;
        if (tracksIdentity && type.HasIdentity && Visit(item, known) is > 0 and var number)
        {
            AddNumber(number);
            return;
        }

        AddNumber(type.Tag);
        type.AddContent(this, item);
    }

    /// <summary>Adds the items of a set regardless of their order.</summary>
    public void AddSet<T>(HashSet<T>? set) => AddSorted(set, static item => item);

    /// <summary>Adds the pairs of a dictionary regardless of their order.</summary>
    public void AddMap<TKey, TValue>(Dictionary<TKey, TValue>? map)
        where TKey : notnull => AddSorted(map, static pair => pair.Key);

    private void AddSorted<T>(IEnumerable<T>? items, Func<T, object?> keyOf)
    {
        var keys = Sorts ? _keys ??= new HeapHasher(rules) { Sorts = false } : null;
        AddObject(keys is null ? items : items?.OrderBy(item => keyOf(item) is { } key ? keys.Hash(key) : 0).ToArray());
    }

    private KnownType Find(Type type)
    {
        ref var recent = ref _recent[(type.TypeHandle.Value >> 4) & (_recent.Length - 1)];
        if (recent is null || !ReferenceEquals(recent.Type, type))
        {
            recent = _types.GetValueOrDefault(type) ?? (_types[type] = new KnownType(type, rules.HasherOf(type)));
        }

        return recent;
    }

    /// <summary>Returns the number of an object that was visited before; 0 for its first visit.</summary>
    private int Visit(object item, KnownType type)
    {
        foreach (var (visited, number) in CollectionsMarshal.AsSpan(type.Visited))
        {
            if (ReferenceEquals(visited, item))
            {
                return number;
            }
        }

        if (type.Visited.Count == 0)
        {
            _visitedTypes.Add(type);
        }

        if (type.Visited.Count < MaxListed)
        {
            type.Visited.Add((item, ++_visitedCount));
            return 0;
        }

        return _unlisted.TryAdd(item, ++_visitedCount) ? 0 : _unlisted[item];
    }

    /// <summary>A type, with its first objects in the current graph.</summary>
    private sealed record KnownType(Type Type, TypeHasher Hasher)
    {
        public List<(object Item, int Number)> Visited { get; } = [];
    }
}
