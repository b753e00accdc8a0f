using Vigil.Sim.Engine;

namespace Vigil.Sim.ModelChecker;

/// <summary>The first operation of a program, with the program that follows it.</summary>
/// <param name="Operation">The number of the operation.</param>
/// <param name="Rest">The other operations.</param>
/// <param name="Level">The level of the operation's slot; -1 in a program without operations.</param>
/// <param name="IsRead">Whether the operation is a read.</param>
internal readonly record struct Instruction(int Operation, int Rest, int Level, bool IsRead);

/// <summary>The result of an operation: the slot's new value, and the program that runs next.</summary>
internal readonly record struct Effect(int Value, int Next);

/// <summary>Numbers lists of operations, and runs each operation only once on each value.</summary>
internal sealed class Programs
{
    /// <summary>The program of an action that has happened.</summary>
    public const int Done = 0;

    /// <summary>The program of an action that has violated a property.</summary>
    public const int Failed = 1;

    /// <summary>The program of an action that isn't enabled.</summary>
    public const int Disabled = -1;

    private readonly SlotSpace _space;
    private readonly Numbering<SlotOp> _operations = new();
    private readonly Numbering<Instruction> _instructions = new();
    private readonly PairTable<int> _joined = new(isCache: false);
    private readonly Dictionary<int, int> _guards = [];

    /// <summary>The values of each slot, by their numbers.</summary>
    private readonly List<KnownValue>[] _values;

    /// <summary>Creates the tables of a system.</summary>
    public Programs(SlotSpace space)
    {
        _space = space;
        _values = [.. space.Slots.Select(static _ => new List<KnownValue> { new(depth: 0) })];
        _instructions.NumberOf(new(Operation: 0, Done, Level: -1, IsRead: false));
        _instructions.NumberOf(new(Operation: 0, Failed, Level: -1, IsRead: false));

        // The tables reserve the number 0.
        _operations.NumberOf(new Guard(space.RestCheck));
        RestCheck = Of([space.RestCheck]);
    }

    /// <inheritdoc cref="SlotSpace.RestCheck"/>
    public int RestCheck { get; }

    /// <summary>The effects so far, by the operation and its input.</summary>
    public PairTable<Effect> Effects { get; set; } = new(isCache: false);

    /// <summary>Whether an operation without a known effect is disabled, instead of being run.</summary>
    public bool IsFrozen { get; set; }

    /// <summary>The highest number of operations that it took to first reach a value.</summary>
    public int Depth { get; private set; }

    /// <summary>The fair actions of all values so far.</summary>
    public IEnumerable<int> FairActions =>
        _values.SelectMany(static values => values).SelectMany(static value => value.Fair ?? []);

    /// <summary>Gets the first instruction of a program.</summary>
    public Instruction this[int program] => _instructions[program];

    /// <summary>Returns an operation by its number.</summary>
    public SlotOp OperationOf(int number) => _operations[number];

    /// <summary>Returns the actions of a value.</summary>
    public int[] ActionsOf(int level, int value, bool onlyFair)
    {
        var (slot, known) = (_space.Slots[level], _values[level][value]);
        known.Fair ??= [.. slot.ListFairActions(value).Select(action => Of([action]))];
        return onlyFair
            ? known.Fair
            : known.All ??= [.. known.Fair, .. slot.ListOptionalActions(value).Select(action => Of([action]))];
    }

    /// <inheritdoc cref="Guard.Of"/>
    public int GuardOf(int action) => _guards.TryGetValue(action, out var guard)
        ? guard
        : _guards[action] = Of(Guard.Of(_operations[this[action].Operation]));

    /// <summary>Returns the effect of an operation on a value, or of a read on a view.</summary>
    public Effect Run(int operation, int input) => Effects.TryGet(operation, input, out var known) ? known
        : IsFrozen ? new Effect(input, Disabled)
        : Effects.Add(operation, input, RunFirst(_operations[operation], input));

    /// <summary>Returns the program that runs one program and then another.</summary>
    public int Join(int first, int second) => first == Done ? second
        : second == Done || first == Failed ? first
        : _joined.TryGet(first, second, out var both) ? both
        : _joined.Add(first, second, WithRest(first, Join(this[first].Rest, second)));

    /// <summary>Returns the program that has the first operation of one program, followed by another program.</summary>
    public int WithRest(int program, int rest) => _instructions.NumberOf(this[program] with { Rest = rest });

    private int Of(ReadOnlySpan<SlotOp> operations) => operations is [var first, .. var others]
        ? _instructions.NumberOf(new(_operations.NumberOf(first), Of(others), first.Slot.Level, first.IsRead))
        : Done;

    private Effect RunFirst(SlotOp operation, int input)
    {
        try
        {
            var (value, next) = operation.Run(input);
            var values = _values[operation.Slot.Level];
            if (!operation.IsRead && value == values.Count)
            {
                values.Add(new(values[input].Depth + 1));
                Depth = Math.Max(Depth, values[value].Depth);
            }

            return new Effect(value, next is null ? Disabled : Of(next));
        }
        catch (Exception thrown) when (StateSpace.IsFailure(thrown))
        {
            // The counterexample takes the action again, and describes the exception.
            return new Effect(input, Failed);
        }
    }

    private sealed class KnownValue(int depth)
    {
        public int Depth => depth;

        public int[]? Fair { get; set; }

        public int[]? All { get; set; }
    }
}
