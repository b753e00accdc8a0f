using System.Runtime.InteropServices;
using static Vigil.Sim.ModelChecker.Diagrams;
using static Vigil.Sim.ModelChecker.Programs;

namespace Vigil.Sim.ModelChecker;

/// <summary>An edge after some operations, with the program that is left.</summary>
internal readonly record struct PartialEdge(int Program, int Value, int Child) : IComparable<PartialEdge>
{
    /// <inheritdoc/>
    public int CompareTo(PartialEdge other) =>
        Program != other.Program ? Program.CompareTo(other.Program) : Value.CompareTo(other.Value);
}

/// <summary>Takes actions in all states of a set at once.</summary>
/// <remarks>
/// An operation runs only on values that a state of the set has. The real code therefore takes the same steps as in a
/// search of single states. No action declares which slots it touches.
/// </remarks>
internal sealed class SetActions(SlotSpace space, Programs programs)
{
    /// <summary>The level of a node whose values are unfinished programs, and whose children are their sets.</summary>
    private const int ListLevel = 255;

    /// <summary>Stands for the program of a read that has different results in a set.</summary>
    private const int Mixed = -2;
    private const int MinCollectedSize = 1 << 25;

    // The keys of the cache that are no programs.
    private const int ImageKey = -1;
    private const int FairImageKey = -2;
    private const int RestKey = -3;
    private const int ClosureKey = -4;
    private const int FirstViewKey = -5;

    private readonly Slot[] _slots = [.. space.Slots];
    private readonly PairTable<(int Lower, int Others)> _splits = new(isCache: false);
    private readonly PairTable<int> _results = new(isCache: true);
    private readonly List<PartialEdge> _outcomes = [];
    private int _collectedSize = MinCollectedSize;

    /// <summary>The sets.</summary>
    public Diagrams Sets { get; private set; } = new();

    /// <summary>Whether so many nodes were made that it is time to <see cref="Keep"/> only the needed ones.</summary>
    public bool HasGarbage => Sets.Size > _collectedSize;

    /// <summary>Whether it took more operations to reach a value than a path may have actions.</summary>
    public bool SeemsEndless => programs.Depth > space.MaxDepth;

    /// <summary>Frees all other sets, and replaces the nodes of the given ones.</summary>
    public void Keep(Span<int> sets)
    {
        Sets = Sets.Keep(sets);
        _results.Clear();
        _collectedSize = Sets.Size + Math.Max(MinCollectedSize, Sets.Size / 2);
    }

    /// <summary>Takes the actions of an edge's slot, and passes on each resulting edge.</summary>
    /// <returns>False if an action has violated a property.</returns>
    public bool TryExpand(int level, Edge edge, bool onlyFair, Action<int, int> add)
    {
        var (first, passes) = (_outcomes.Count, true);
        foreach (var action in programs.ActionsOf(level, edge.Value, onlyFair))
        {
            RunOnEdge(level, action, edge.Value, edge.Child);
        }

        for (var index = first; index < _outcomes.Count; index++)
        {
            var (program, value, child) = _outcomes[index];
            passes &= program == Done;
            add(value, program == Done ? child : Empty);
        }

        CollectionsMarshal.SetCount(_outcomes, first);
        return passes;
    }

    /// <summary>Returns the states that one action leads to from a set, and whether an action fails.</summary>
    public (int Successors, bool Fails) Image(int set, bool onlyFair)
    {
        var (key, start, known) = (onlyFair ? FairImageKey : ImageKey, Sets.Top, Empty);
        if (set <= End || _results.TryGet(set, key, out known))
        {
            return known < 0 ? (~known, true) : (known, false);
        }

        var (level, fails, push) = (Sets.LevelOf(set), false, new Action<int, int>(Sets.Push));
        foreach (var edge in Sets.EdgesOf(set))
        {
            var lower = Image(edge.Child, onlyFair);
            Sets.Push(edge.Value, lower.Successors);
            fails |= lower.Fails | !TryExpand(level, edge, onlyFair, push);
        }

        var successors = Sets.Make(level, start);
        _results.Add(set, key, fails ? ~successors : successors);
        return (successors, fails);
    }

    /// <summary>Caches a function that closes a set under its actions.</summary>
    public int ClosureOf(int set, Func<int, int> close) => Sets.IsClosed(set) ? set
        : _results.TryGet(set, ClosureKey, out var known) ? known
        : _results.Add(set, ClosureKey, Sets.Close(close(set)));

    /// <summary>Whether a set has a state at rest in which something is owed.</summary>
    public bool FailsAtRest(int set) =>
        AtRest(set) is var resting and not Empty && Run(resting, programs.RestCheck) < 0;

    /// <summary>Returns the states of a set in which no fair action is enabled.</summary>
    private int AtRest(int set)
    {
        var (start, known) = (Sets.Top, set);
        if (set <= End || _results.TryGet(set, RestKey, out known))
        {
            return known;
        }

        var (level, first) = (Sets.LevelOf(set), _outcomes.Count);
        foreach (var (value, child) in Sets.EdgesOf(set))
        {
            var actions = programs.ActionsOf(level, value, onlyFair: true);
            var resting = Array.TrueForAll(actions, action => programs[action].IsRead) ? AtRest(child) : Empty;
            for (var index = 0; index < actions.Length && resting != Empty; index++)
            {
                RunOnEdge(level, programs.GuardOf(actions[index]), value, resting);
                resting = _outcomes.Skip(first).Aggregate(resting, (left, enabled) => Sets.Minus(left, enabled.Child));
                CollectionsMarshal.SetCount(_outcomes, first);
            }

            Sets.Push(value, resting);
        }

        return _results.Add(set, RestKey, Sets.Make(level, start));
    }

    /// <summary>Runs a program on a set until it ends, or needs a slot above the set.</summary>
    /// <returns>The new set if the program has ended everywhere. Otherwise, the negated node of a list.</returns>
    private int Run(int set, int program)
    {
        if (_results.TryGet(set, program, out var known))
        {
            return known;
        }

        // Most reads have one result in the whole set, which then needn't be taken apart.
        var (level, first, instruction) = (Sets.LevelOf(set), _outcomes.Count, programs[program]);
        if (instruction is { IsRead: true, Rest: Done } && ReadEverywhere(set, instruction) is var next and not Mixed)
        {
            return _results.Add(set, program, next == Disabled ? Empty
                : next == Done ? set
                : programs[next].Level >= level ? Run(set, next)
                : ListOf(next, set));
        }

        foreach (var (value, child) in Sets.EdgesOf(set))
        {
            RunOnEdge(level, program, value, child);
        }

        return _results.Add(set, program, Gather(level, first));
    }

    /// <summary>Adds an outcome for each way in which a program ends on an edge, or needs a slot above it.</summary>
    private void RunOnEdge(int level, int program, int value, int child)
    {
        while (programs[program] is var instruction && instruction.Level >= level)
        {
            if (instruction.Level == level)
            {
                var input = instruction.IsRead ? _slots[level].ViewOf(value) : value;
                var effect = programs.Run(instruction.Operation, input);
                if (effect.Next == Disabled)
                {
                    return;
                }

                value = instruction.IsRead ? value : effect.Value;
                program = programs.Join(effect.Next, instruction.Rest);
                continue;
            }

            (var lower, program) = instruction.Rest == Done ? (program, Done) : Split(program, level);
            child = Run(child, lower);
            if (child <= Empty)
            {
                foreach (var (unfinished, part) in Sets.EdgesOf(-child))
                {
                    RunOnEdge(level, programs.Join(unfinished, program), value, part);
                }

                return;
            }
        }

        _outcomes.Add(new PartialEdge(program, value, child));
    }

    /// <summary>Splits off the first operations, which are below a level. A read stands alone.</summary>
    private (int Lower, int Others) Split(int program, int level)
    {
        if (_splits.TryGet(program, level, out var known))
        {
            return known;
        }

        var (first, second) = (programs[program], programs[programs[program].Rest]);
        var (lower, others) = first.IsRead || second.IsRead || second.Level <= level
            ? (Done, first.Rest)
            : Split(first.Rest, level);
        return _splits.Add(program, level, (programs.WithRest(program, lower), others));
    }

    /// <summary>Makes a set for each program of the last outcomes. The result is as for <see cref="Run"/>.</summary>
    private int Gather(int level, int first)
    {
        var outcomes = CollectionsMarshal.AsSpan(_outcomes)[first..];
        outcomes.Sort();
        var list = Sets.Top;
        for (var index = 0; index < outcomes.Length;)
        {
            var (start, program) = (Sets.Top, outcomes[index].Program);
            for (; index < outcomes.Length && outcomes[index].Program == program; index++)
            {
                Sets.Push(outcomes[index].Value, outcomes[index].Child);
            }

            if (program == Done && index == outcomes.Length)
            {
                CollectionsMarshal.SetCount(_outcomes, first);
                return Sets.Make(level, start);
            }

            Sets.Push(program, Sets.Make(level, start));
        }

        CollectionsMarshal.SetCount(_outcomes, first);
        return -Sets.Make(ListLevel, list);
    }

    private int ListOf(int program, int set)
    {
        Sets.Push(program, set);
        return -Sets.Make(ListLevel, Sets.Top - 1);
    }

    private int ReadEverywhere(int set, Instruction read)
    {
        var views = Sets.EdgesOf(ViewsOf(set, read.Level));
        var next = programs.Run(read.Operation, views[0].Value).Next;
        foreach (var (view, _) in views[1..])
        {
            if (programs.Run(read.Operation, view).Next != next)
            {
                return Mixed;
            }
        }

        return next;
    }

    /// <summary>Returns the views that one slot has in a set, as a node above <see cref="End"/>.</summary>
    private int ViewsOf(int set, int level)
    {
        if (_results.TryGet(set, FirstViewKey - level, out var views))
        {
            return views;
        }

        var (start, isHere) = (Sets.Top, Sets.LevelOf(set) == level);
        foreach (var (value, child) in Sets.EdgesOf(set))
        {
            if (isHere)
            {
                Sets.Push(_slots[level].ViewOf(value), End);
            }
            else
            {
                views = Sets.Union(views, ViewsOf(child, level));
            }
        }

        return _results.Add(set, FirstViewKey - level, isHere ? Sets.Make(ListLevel, start) : views);
    }
}
