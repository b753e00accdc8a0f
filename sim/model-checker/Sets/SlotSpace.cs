using Vigil.Seams;
using Vigil.Sim.Engine;
using Vigil.Sim.Testing;

namespace Vigil.Sim.ModelChecker;

/// <summary>A system whose state has a value for each slot, and whose actions touch one slot at a time.</summary>
/// <remarks>
/// This class runs the operations on single states, for traces and replays. <see cref="SetSearch"/> runs the same
/// operations on sets of states. Not thread-safe.
/// </remarks>
internal abstract class SlotSpace(Situations required) : ScopeSpace<int[], SlotOp>(required)
{
    /// <summary>The slots, in the order of their levels.</summary>
    public abstract IReadOnlyList<Slot> Slots { get; }

    /// <summary>A read that fails if something is owed. It runs only in states at rest.</summary>
    public abstract SlotOp RestCheck { get; }

    /// <summary>The size of the diagrams at which a search changes from breadth first to saturation.</summary>
    public virtual int MaxShallowSize => 100_000;

    /// <summary>Receives the effects of the current action; null during a search.</summary>
    public StateTrace? Trace { get; private set; }

    /// <inheritdoc/>
    public sealed override IReadOnlyList<int[]> InitialStates => [new int[Slots.Count]];

    /// <inheritdoc/>
    public sealed override StateSearchResult Search(StateSearchOptions options) => new SetSearch(this, options).Run();

    /// <summary>Searches one state at a time. The result must agree with that of <see cref="Search"/>.</summary>
    public StateSearchResult SearchSingleStates() => base.Search(new StateSearchOptions { Workers = 1 });

    /// <inheritdoc/>
    public sealed override ulong Hash(in int[] state) => Hash64.Append<int>(0, state);

    /// <inheritdoc/>
    public sealed override void AddFairActions(in int[] state, List<SlotOp> actions) =>
        AddEnabled(state, static (slot, value) => slot.ListFairActions(value), actions);

    /// <inheritdoc/>
    public sealed override void AddOptionalActions(in int[] state, List<SlotOp> actions) =>
        AddEnabled(state, static (slot, value) => slot.ListOptionalActions(value), actions);

    /// <inheritdoc/>
    public sealed override int[] Next(in int[] state, SlotOp action, StateTrace? trace)
    {
        int[] next = [.. state];
        Trace = trace;
        return TryRun(next, [action]) ? next : throw Invariant.Unreachable("An enabled action is disabled.");
    }

    /// <inheritdoc/>
    public sealed override void CheckAtRest(in int[] state) => TryRun(state, [RestCheck]);

    /// <summary>Runs operations, each followed by those that it returns. Returns false if one is disabled.</summary>
    private static bool TryRun(int[] state, ReadOnlySpan<SlotOp> operations)
    {
        foreach (var operation in operations)
        {
            ref var value = ref state[operation.Slot.Level];
            var (changed, next) = operation.Run(operation.IsRead ? operation.Slot.ViewOf(value) : value);
            value = operation.IsRead ? value : changed;
            if (next is null || !TryRun(state, next))
            {
                return false;
            }
        }

        return true;
    }

    private void AddEnabled(int[] state, Func<Slot, int, IEnumerable<SlotOp>> list, List<SlotOp> actions) =>
        actions.AddRange(
            Slots.SelectMany(slot => list(slot, state[slot.Level])).Where(action => TryRun(state, Guard.Of(action))));
}
