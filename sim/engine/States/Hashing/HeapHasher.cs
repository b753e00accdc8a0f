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

    private readonly Dictionary<nint, TypeHasher> _types = [];
    private readonly Dictionary<object, int> _visited = new(ReferenceEqualityComparer.Instance);
    private ulong _hash;

    /// <summary>Hashes an object graph. The hash of a delegate is valid only in this process.</summary>
    public ulong Hash(object root)
    {
        _visited.Clear();
        _hash = 0;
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

        var handle = Type.GetTypeHandle(item).Value;
        if (!_types.TryGetValue(handle, out var type))
        {
            _types[handle] = type = rules.HasherOf(item.GetType());
        }

        if (tracksIdentity && type.HasIdentity)
        {
            ref var number = ref CollectionsMarshal.GetValueRefOrAddDefault(_visited, item, out var isVisited);
            if (isVisited)
            {
                AddNumber(number);
                return;
            }

            number = _visited.Count;
        }

        AddNumber(type.Tag);
        type.AddContent(this, item);
    }
}
