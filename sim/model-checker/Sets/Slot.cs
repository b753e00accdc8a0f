using Vigil.Seams;

namespace Vigil.Sim.ModelChecker;

/// <summary>A part of an action that touches one slot. Equal operations have equal effects.</summary>
/// <param name="Slot">The slot.</param>
/// <param name="IsRead">Whether it only reads the view of the slot.</param>
internal abstract record SlotOp(Slot Slot, bool IsRead)
{
    /// <summary>Runs the operation. A violation is an exception.</summary>
    /// <param name="input">The number of the slot's value; for a read, the number of the slot's view.</param>
    /// <returns>
    /// The number of the new value, which a read doesn't set, and the operations that run next. Those are null if the
    /// action isn't enabled.
    /// </returns>
    public abstract (int Value, SlotOp[]? Next) Run(int input);
}

/// <summary>A read that runs only the guard of an action. The guard is the chain of reads that starts it.</summary>
internal sealed record Guard(SlotOp Read) : SlotOp(Read.Slot, IsRead: true)
{
    /// <summary>Returns operations that change nothing, and are enabled exactly if an action is.</summary>
    public static SlotOp[] Of(SlotOp action) => action.IsRead ? [new Guard(action)] : [];

    /// <inheritdoc/>
    public override (int Value, SlotOp[]? Next) Run(int input) =>
        (input, Read.Run(input).Next is var next && next is [var first, ..] ? Of(first) : next);
}

/// <summary>One part of a state. Its values have numbers, and the initial value has the number 0.</summary>
/// <remarks>A slot lists the actions that touch no earlier slot, in an order that depends only on its value.</remarks>
internal abstract class Slot
{
    /// <summary>The place of the slot in a state, which is its level in the diagrams.</summary>
    public int Level { get; set; }

    /// <summary>Returns the number of the view of a value. Reads can't tell values with the same view apart.</summary>
    public abstract int ViewOf(int value);

    /// <summary>Lists the actions that eventually happen while they are enabled.</summary>
    public virtual IEnumerable<SlotOp> ListFairActions(int value) => [];

    /// <summary>Lists the actions that might never happen.</summary>
    public virtual IEnumerable<SlotOp> ListOptionalActions(int value) => [];

    /// <summary>Returns a number that no action decreases. The search prefers lower numbers.</summary>
    public virtual int RankOf(int value) => 0;
}

/// <inheritdoc cref="Slot"/>
internal abstract class Slot<TValue, TView> : Slot
    where TValue : notnull
    where TView : notnull
{
    private readonly Numbering<TValue> _values = new();
    private readonly Numbering<TView> _views = new();
    private readonly List<int> _viewNumbers = [];

    /// <summary>Creates a slot with an initial value.</summary>
    protected Slot(TValue initial) => _values.NumberOf(initial);

    /// <summary>Gets the value that has a number.</summary>
    protected TValue this[int number] => _values[number];

    /// <inheritdoc/>
    public sealed override int ViewOf(int value)
    {
        while (_viewNumbers.Count <= value)
        {
            _viewNumbers.Add(_views.NumberOf(Show(_values[_viewNumbers.Count])));
        }

        return _viewNumbers[value];
    }

    /// <summary>Returns what reads can see of a value.</summary>
    protected abstract TView Show(TValue value);

    /// <summary>Creates a read. It can return null to disable its action, but only as part of the guard.</summary>
    protected SlotOp Read<T>(T argument, Func<TView, T, SlotOp[]?> read) =>
        new Reading<T>(this, argument, RequireMethod(read));

    /// <summary>Creates an operation that changes the value. Its action is then certain to happen.</summary>
    protected SlotOp Change<T>(T argument, Func<TValue, T, (TValue, SlotOp[])> change) =>
        new Changing<T>(this, argument, RequireMethod(change));

    private T RequireMethod<T>(T function)
        where T : Delegate
    {
        // A closure would make the operation differ from its earlier uses.
        Invariant.Holds(function.Target == this, "The function of an operation must be a method of its slot.");
        return function;
    }

    private sealed record Reading<T>(Slot<TValue, TView> Owner, T Argument, Func<TView, T, SlotOp[]?> Function)
        : SlotOp(Owner, IsRead: true)
    {
        public override (int, SlotOp[]?) Run(int input) => (input, Function(Owner._views[input], Argument));
    }

    private sealed record Changing<T>(
        Slot<TValue, TView> Owner, T Argument, Func<TValue, T, (TValue, SlotOp[])> Function)
        : SlotOp(Owner, IsRead: false)
    {
        public override (int, SlotOp[]?) Run(int input)
        {
            var (value, next) = Function(Owner._values[input], Argument);
            return (Owner._values.NumberOf(value), next);
        }
    }
}
