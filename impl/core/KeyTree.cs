using Vigil.Seams;

namespace Vigil.Core;

/// <summary>A B+ tree of all keys of the store, in order, with their indexes.</summary>
/// <remarks>
/// Each node knows how many of its keys exist, so that a range is counted without visiting its keys. It also knows
/// the revision of its last change, so that a cursor skips deleted or unchanged keys. Underfull nodes are not merged:
/// later keys reuse the space, and empty nodes are removed. Guarded by the store's lock.
/// </remarks>
internal sealed class KeyTree
{
    private readonly int _order;

    private Node _root;

    /// <summary>The key that was found last, and its leaf. A put then needs no second search.</summary>
    private (KeyIndex Index, Node Leaf)? _found;

    /// <summary>Creates an empty tree.</summary>
    /// <param name="order">The maximum number of children of an inner node, and of keys in a leaf. At least 4.</param>
    public KeyTree(int order)
    {
        _order = order;
        _root = Node.Leaf(order);
    }

    public int Count { get; private set; }

    public KeyIndex? Find(Bytes key)
    {
        var leaf = LeafFor(key);
        var place = leaf.FirstAtOrAbove(key);
        _found = place < leaf.Count && leaf.Keys[place] == key ? (leaf.Values[place], leaf) : null;
        return _found?.Index;
    }

    /// <summary>Records a change of a key. Its index is added with the first one.</summary>
    public void Append(KeyIndex index, in KeyVersion version)
    {
        var (isNew, wasLive) = (index.IsEmpty, index.IsLive);
        index.Append(version);
        if (isNew)
        {
            Add(index);
            return;
        }

        var addedLive = (index.IsLive ? 1 : 0) - (wasLive ? 1 : 0);
        var leaf = _found is { } found && found.Index == index ? found.Leaf : LeafFor(index.Key);
        for (var node = leaf; node is not null; node = node.Parent)
        {
            node.Live += addedLive;
            node.LastRevision = version.ModRevision;
        }
    }

    /// <summary>Counts the existing keys of a range, which is not a single key.</summary>
    public long CountLive(KeyRange range) =>
        Math.Max(0, (range.IsOpenEnded ? _root.Live : LiveBelow(range.End)) - LiveBelow(range.Key));

    /// <summary>Adds a key, which must not be in the tree.</summary>
    public void Add(KeyIndex index)
    {
        _found = null;
        var sibling = Insert(_root, index);
        if (sibling is not null)
        {
            var root = Node.Inner(_order);
            root.InsertChild(0, _root);
            root.InsertChild(1, sibling);
            root.CountAll();
            _root = root;
        }

        Count++;
    }

    /// <summary>Removes a key, which must be in the tree and exist only in history.</summary>
    public void Remove(Bytes key)
    {
        _found = null;
        Remove(_root, key);
        while (_root.Children is { } children && _root.Count == 1)
        {
            _root = children[0];
            _root.Parent = null;
        }

        if (_root.Count == 0)
        {
            _root = Node.Leaf(_order);
        }

        Count--;
    }

    /// <summary>Counts the existing keys below <paramref name="key"/>.</summary>
    private long LiveBelow(Bytes key)
    {
        var below = 0L;
        var node = _root;
        while (node.Children is { } children)
        {
            var place = node.ChildFor(key);
            below += node.LiveBefore(place);
            node = children[place];
        }

        return below + node.LiveBefore(node.FirstAtOrAbove(key));
    }

    /// <summary>Returns a cursor before the first key that is not below <paramref name="key"/>.</summary>
    public Cursor Seek(Bytes key, KeyFilter filter = default)
    {
        var leaf = LeafFor(key);
        return new Cursor(leaf, leaf.MayMatch(filter) ? leaf.FirstAtOrAbove(key) : leaf.Count, filter);
    }

    private Node LeafFor(Bytes key)
    {
        var node = _root;
        while (node.Children is { } children)
        {
            node = children[node.ChildFor(key)];
        }

        return node;
    }

    private Node? Insert(Node node, KeyIndex index)
    {
        node.LastRevision = Math.Max(node.LastRevision, index.LastRevision);
        if (node.Children is { } children)
        {
            node.Live += index.IsLive ? 1 : 0;
            var place = node.ChildFor(index.Key);
            var sibling = Insert(children[place], index);
            if (sibling is null)
            {
                return null;
            }

            return node.Count < _order ? node.InsertChild(place + 1, sibling) : SplitInner(node, place + 1, sibling);
        }

        var at = node.FirstAtOrAbove(index.Key);
        Invariant.Holds(at == node.Count || node.Keys[at] != index.Key, "The key is in the index already.");
        if (node.Count < _order)
        {
            node.InsertValue(at, index);
            return null;
        }

        var right = node.SplitLeaf();
        if (at <= node.Count)
        {
            node.InsertValue(at, index);
        }
        else
        {
            right.InsertValue(at - node.Count, index);
        }

        node.CountAll();
        right.CountAll();
        return right;
    }

    private static Node SplitInner(Node node, int place, Node child)
    {
        var right = node.SplitInner();
        if (place <= node.Count)
        {
            node.InsertChild(place, child);
        }
        else
        {
            right.InsertChild(place - node.Count, child);
        }

        node.CountAll();
        right.CountAll();
        return right;
    }

    private static void Remove(Node node, Bytes key)
    {
        if (node.Children is { } children)
        {
            var place = node.ChildFor(key);
            Remove(children[place], key);
            if (children[place].Count == 0)
            {
                node.RemoveAt(place);
            }

            return;
        }

        var at = node.FirstAtOrAbove(key);
        Invariant.Holds(at < node.Count && node.Keys[at] == key, "The key to remove is not in the index.");
        node.RemoveAt(at);
    }

    /// <summary>Iterates over the keys in ascending order. Valid until the tree changes.</summary>
    /// <remarks>It skips whole leaves that the filter excludes. The caller must check the remaining keys.</remarks>
    internal struct Cursor(Node leaf, int place, KeyFilter filter)
    {
        private Node? _leaf = leaf;
        private int _place = place;

        /// <summary>Advances to the next key; returns false at the end.</summary>
        public bool TryNext(out KeyIndex index)
        {
            while (_leaf is { } leaf)
            {
                if (_place < leaf.Count)
                {
                    index = leaf.Values[_place++];
                    return true;
                }

                _leaf = LeafAfter(leaf);
                _place = 0;
            }

            index = Nothing;
            return false;
        }

        private readonly Node? LeafAfter(Node node)
        {
            for (; node.Parent is { Children: { } siblings } parent; node = parent)
            {
                if (parent.MayMatch(filter) && FirstLeaf(parent, from: Array.IndexOf(siblings, node) + 1) is { } next)
                {
                    return next;
                }
            }

            return null;
        }

        private readonly Node? FirstLeaf(Node node, int from)
        {
            if (node.Children is not { } children)
            {
                return node;
            }

            foreach (var child in children.AsSpan(from..node.Count))
            {
                if (child.MayMatch(filter) && FirstLeaf(child, from: 0) is { } first)
                {
                    return first;
                }
            }

            return null;
        }

        private static readonly KeyIndex Nothing = new(default);
    }

    internal sealed class Node
    {
        private Node(int order, Node[]? children, KeyIndex[] values)
        {
            Keys = new Bytes[order];
            Children = children;
            Values = values;
        }

        public int Count { get; private set; }

        /// <summary>The number of keys in and below the node that exist.</summary>
        public long Live { get; set; }

        /// <summary>
        /// In a leaf, its keys; in an inner node, the smallest key that each child had when it was added.
        /// </summary>
        public Bytes[] Keys { get; }

        /// <summary>Null in a leaf.</summary>
        public Node[]? Children { get; }

        /// <summary>Empty in an inner node.</summary>
        public KeyIndex[] Values { get; }

        /// <summary>No key in or below the node was changed after this revision.</summary>
        public long LastRevision { get; set; }

        /// <summary>Null in the root.</summary>
        public Node? Parent { get; set; }

        public static Node Leaf(int order) => new(order, null, new KeyIndex[order]);

        public static Node Inner(int order) => new(order, new Node[order], []);

        /// <summary>Whether the filter may include a key in or below the node.</summary>
        public bool MayMatch(KeyFilter filter) =>
            (filter.IncludesLive && Live > 0) || LastRevision >= filter.ChangedFrom;

        public int FirstAtOrAbove(Bytes key)
        {
            int low = 0, high = Count;
            while (low < high)
            {
                var middle = (low + high) / 2;
                if (Keys[middle] < key)
                {
                    low = middle + 1;
                }
                else
                {
                    high = middle;
                }
            }

            return low;
        }

        /// <summary>
        /// The index of the child whose range includes <paramref name="key"/>. The first child also covers all lower
        /// keys, so its entry in <see cref="Keys"/> is not used, and may even be above the second one.
        /// </summary>
        public int ChildFor(Bytes key)
        {
            int low = 1, high = Count;
            while (low < high)
            {
                var middle = (low + high) / 2;
                if (Keys[middle] <= key)
                {
                    low = middle + 1;
                }
                else
                {
                    high = middle;
                }
            }

            return low - 1;
        }

        public void InsertValue(int place, KeyIndex index)
        {
            MakeRoom(place, index.Key);
            Array.Copy(Values, place, Values, place + 1, Count - 1 - place);
            Values[place] = index;
            Live += index.IsLive ? 1 : 0;
        }

        /// <summary>Counts the existing keys in the values or children before a place.</summary>
        public long LiveBefore(int place)
        {
            var live = 0L;
            for (var i = 0; i < place; i++)
            {
                live += Children is { } children ? children[i].Live : Values[i].IsLive ? 1 : 0;
            }

            return live;
        }

        /// <summary>Recomputes the summary of the node after values or children were moved.</summary>
        public void CountAll()
        {
            (Live, LastRevision) = (LiveBefore(Count), 0);
            for (var i = 0; i < Count; i++)
            {
                LastRevision = Math.Max(LastRevision, Children?[i].LastRevision ?? Values[i].LastRevision);
            }
        }

        public Node? InsertChild(int place, Node child)
        {
            Invariant.Holds(Children is not null, "A leaf was used as an inner node.");
            MakeRoom(place, child.Keys[0]);
            Array.Copy(Children, place, Children, place + 1, Count - 1 - place);
            Children[place] = child;
            child.Parent = this;
            return null;
        }

        public void RemoveAt(int place)
        {
            Count--;
            Array.Copy(Keys, place + 1, Keys, place, Count - place);
            Keys[Count] = default;
            Array items = Children is null ? Values : Children;
            Array.Copy(items, place + 1, items, place, Count - place);
            Array.Clear(items, Count, 1);
        }

        public Node SplitLeaf()
        {
            var right = Leaf(Keys.Length);
            MoveUpperHalf(right, Values, right.Values);
            return right;
        }

        public Node SplitInner()
        {
            var right = Inner(Keys.Length);
            Invariant.Holds(Children is not null && right.Children is not null, "A leaf was used as an inner node.");
            MoveUpperHalf(right, Children, right.Children);
            foreach (var child in right.Children.AsSpan(0, right.Count))
            {
                child.Parent = right;
            }

            return right;
        }

        private void MakeRoom(int place, Bytes key)
        {
            Array.Copy(Keys, place, Keys, place + 1, Count - place);
            Keys[place] = key;
            Count++;
        }

        private void MoveUpperHalf(Node right, Array from, Array to)
        {
            var kept = Count / 2;
            right.Count = Count - kept;
            Array.Copy(Keys, kept, right.Keys, 0, right.Count);
            Array.Clear(Keys, kept, right.Count);
            Array.Copy(from, kept, to, 0, right.Count);
            Array.Clear(from, kept, right.Count);
            Count = kept;
        }
    }
}
