using System.Numerics;

namespace Vigil.Sim.Engine;

/// <summary>The states of a declared system. A state is the number of a state of the only component.</summary>
internal sealed class DeclaredSpace<T>(Declarations<T> declared) : StateSpace<int, Move>
    where T : class
{
    private readonly NameSet _reached = [];
    private Component<Move, ulong, DeclaredView>? _component;

    /// <inheritdoc/>
    public override int MaxDepth => 2_000;

    /// <inheritdoc/>
    public override IReadOnlyList<IComponent> Components => _component is null ? [] : [_component];

    /// <inheritdoc/>
    public override IReadOnlyList<string> Unreached =>
        [.. declared.Situations.Select(static situation => situation.Name).Except(_reached)];

    /// <inheritdoc/>
    public override IEnumerable<string> LeftOut => declared.LeftOut;

    /// <inheritdoc/>
    public override bool MustRest => declared.AtRest.Length > 0;

    /// <inheritdoc/>
    public override bool HasGoals => declared.Goals.Length > 0;

    /// <inheritdoc/>
    public override StateViolation Endless => declared.NeverRests(
        $"A path still reaches new states after {MaxDepth} steps. Limit each action that can go on forever with "
        + "AtMost, and leave counters out with Ignore.");

    /// <inheritdoc/>
    /// <remarks>The system is first created here, where the search expects exceptions.</remarks>
    public override IReadOnlyList<int> InitialStates => Instances is not null ? [0] : [];

    private Component<Move, ulong, DeclaredView> Instances =>
        _component ??= new(() => new DeclaredActor<T>(declared, _reached), new StateHasher(declared.Rules));

    /// <inheritdoc/>
    public override StateViolation Describe(Exception thrown) =>
        (thrown as StateViolationException)?.Violation ?? declared.Describe(thrown);

    /// <inheritdoc/>
    public override ulong Hash(in int state) => Hash64.Append(0, state);

    /// <inheritdoc/>
    public override void AddFairActions(in int state, List<Move> actions) => actions.AddRange(Instances[state].Fair);

    /// <inheritdoc/>
    public override void AddOptionalActions(in int state, List<Move> actions) =>
        actions.AddRange(Instances[state].Optional);

    /// <inheritdoc/>
    public override int Next(in int state, Move action, StateTrace? trace)
    {
        if (trace is not null)
        {
            Rebuild(state).Apply(action, trace);
        }

        return Instances.Step(state, action).Next;
    }

    /// <inheritdoc/>
    public override void CheckAtRest(in int state)
    {
        if (Instances[state].AtRest is { } violation)
        {
            throw new StateViolationException(violation);
        }
    }

    /// <inheritdoc/>
    public override uint UnmetGoals(in int state) => Instances[state].UnmetGoals;

    /// <inheritdoc/>
    public override StateViolation? CheckCycle(in int state)
    {
        if (MustRest)
        {
            return declared.NeverRests(Cycle);
        }

        var (unmet, seen, open) = (UnmetGoals(state), new HashSet<int> { state }, new Queue<int>([state]));
        while (unmet != 0 && open.TryDequeue(out var from))
        {
            foreach (var next in Instances[from].Fair.Select(move => Instances.Step(from, move).Next).Where(seen.Add))
            {
                unmet &= UnmetGoals(next);
                open.Enqueue(next);
            }
        }

        return unmet == 0
            ? null
            : Rebuild(state).FindViolation([declared.Goals[BitOperations.TrailingZeroCount(unmet)]]);
    }

    private DeclaredActor<T> Rebuild(int state) => (DeclaredActor<T>)Instances.Rebuild(state);
}
