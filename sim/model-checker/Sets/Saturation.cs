using System.Runtime.InteropServices;
using static Vigil.Sim.ModelChecker.Diagrams;

namespace Vigil.Sim.ModelChecker;

/// <summary>Finds all reachable states, in an order that keeps the diagrams small.</summary>
/// <remarks>
/// Each node is closed under the actions of its own slots before an action of an earlier slot sees it. Source: Ciardo,
/// Lüttgen and Siminiceanu, "Saturation" (TACAS 2001).
/// </remarks>
internal sealed class Saturation
{
    private readonly SetActions _actions;
    private readonly Frontier[] _frontiers;
    private readonly Func<int, int> _close;

    /// <summary>Starts from a set of states.</summary>
    public Saturation(SlotSpace space, SetActions actions, int set)
    {
        (_actions, _close) = (actions, Close);
        _frontiers = [.. space.Slots.Select(slot => new Frontier(this, slot))];
        _frontiers[0].AddAll(set);
    }

    /// <summary>Whether an action or a state at rest has violated a property.</summary>
    public bool HasFailed { get; private set; }

    /// <summary>The states so far.</summary>
    public int Reached => _frontiers[0].ToNode();

    private Diagrams Sets => _actions.Sets;

    /// <summary>Takes the actions of one value of the first slot. Returns false if none is left.</summary>
    public bool TryAdvance()
    {
        if (_actions.HasGarbage)
        {
            _actions.Keep(_frontiers[0].Children);
        }

        if (_frontiers[0].ExpandNext() is not { } expanded)
        {
            return false;
        }

        Sets.Push(expanded.Value, expanded.Child);
        HasFailed |= _actions.FailsAtRest(Sets.Make(level: 0, Sets.Top - 1));
        return true;
    }

    private int Close(int set)
    {
        var frontier = _frontiers[Sets.LevelOf(set)];
        frontier.AddAll(set);
        while (frontier.ExpandNext() is not null)
        {
            // An expansion queues each value whose set has grown.
        }

        var closed = frontier.ToNode();
        frontier.Clear();
        return closed;
    }

    /// <summary>The node of one level that is being closed.</summary>
    private sealed class Frontier
    {
        private readonly Saturation _owner;
        private readonly Slot _slot;
        private readonly Action<int, int> _add;
        private readonly List<int> _values = [];
        private readonly PriorityQueue<int, (int Rank, long Order)> _queue = new();

        // These two lists are indexed by the value.
        private readonly List<int> _children = [];
        private readonly List<bool> _isQueued = [];
        private long _queued;

        public Frontier(Saturation owner, Slot slot) => (_owner, _slot, _add) = (owner, slot, Add);

        public Span<int> Children => CollectionsMarshal.AsSpan(_children);

        public void AddAll(int set)
        {
            foreach (var (value, child) in _owner.Sets.EdgesOf(set))
            {
                Add(value, child);
            }
        }

        /// <summary>Takes the actions of the next queued value, and returns its edge; null if none is queued.</summary>
        public Edge? ExpandNext()
        {
            if (!_queue.TryDequeue(out var value, out _))
            {
                return null;
            }

            _isQueued[value] = false;
            var edge = new Edge(value, _children[value]);
            if (!_owner._actions.TryExpand(_slot.Level, edge, onlyFair: false, _add))
            {
                _owner.HasFailed = true;
            }

            return edge;
        }

        public int ToNode()
        {
            var (sets, start) = (_owner.Sets, _owner.Sets.Top);
            foreach (var value in _values)
            {
                sets.Push(value, _children[value]);
            }

            return sets.Make(_slot.Level, start);
        }

        public void Clear()
        {
            _values.ForEach(value => _children[value] = Empty);
            _values.Clear();
        }

        private void Add(int value, int child)
        {
            while (_children.Count <= value)
            {
                _children.Add(Empty);
                _isQueued.Add(false);
            }

            var before = _children[value];
            _children[value] = _owner.Sets.Union(before, _owner._actions.ClosureOf(child, _owner._close));
            if (_children[value] == before)
            {
                return;
            }

            if (before == Empty)
            {
                _values.Add(value);
            }

            // A value that is too deep may be part of an endless path, which the search must get to look for.
            if (!_isQueued[value] && !_owner._actions.SeemsEndless)
            {
                _isQueued[value] = true;
                _queue.Enqueue(value, (_slot.RankOf(value), _queued++));
            }
        }
    }
}
