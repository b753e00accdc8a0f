namespace Vigil.Core;

/// <summary>Iterates over the keys of a <see cref="KeyTree"/>. Valid until a key is added or removed.</summary>
/// <remarks>It skips whole leaves that the filter excludes. The caller must check the remaining keys.</remarks>
/// <param name="leaf">The first leaf.</param>
/// <param name="place">The place of the first key, which may be just outside the leaf.</param>
/// <param name="step">1 for ascending order, and -1 for descending order.</param>
/// <param name="filter">The keys that must be visited.</param>
internal struct KeyCursor(KeyNode leaf, int place, int step, KeyFilter filter)
{
    private KeyNode? _leaf = leaf;
    private int _place = place;

    /// <summary>Advances to the next key; returns false at the end.</summary>
    public bool TryNext(out KeyIndex index)
    {
        while (_leaf is { } leaf)
        {
            if (_place >= 0 && _place < leaf.Count && leaf.MayMatch(filter))
            {
                index = leaf[_place];
                _place += step;
                return true;
            }

            _leaf = LeafAfter(leaf);
            _place = _leaf is null ? 0 : FirstPlace(_leaf);
        }

        index = default;
        return false;
    }

    private readonly int FirstPlace(KeyNode node) => step > 0 ? 0 : node.Count - 1;

    private readonly KeyNode? LeafAfter(KeyNode node)
    {
        for (; node.Parent is { } parent; node = parent)
        {
            if (parent.MayMatch(filter) && FirstLeaf(parent, from: parent.PlaceOf(node) + step) is { } next)
            {
                return next;
            }
        }

        return null;
    }

    private readonly KeyNode? FirstLeaf(KeyNode node, int from)
    {
        if (node.IsLeaf)
        {
            return node;
        }

        for (var i = from; i >= 0 && i < node.Count; i += step)
        {
            var child = node.Children[i];
            if (child.MayMatch(filter) && FirstLeaf(child, FirstPlace(child)) is { } first)
            {
                return first;
            }
        }

        return null;
    }
}
