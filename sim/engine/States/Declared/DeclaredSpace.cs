using Vigil.Sim.Testing;

namespace Vigil.Sim.Engine;

/// <summary>The states of a declared system. A state is the number of a state of the only component.</summary>
internal sealed class DeclaredSpace<T>(Declarations<T> declared) : StateSpace<int, Move>
    where T : class
{
    private const string IgnoreTime = "If the time doesn't affect behavior, call Ignore<TimeProvider>().";
    private const string Unreachable = "After the last step, no fair steps can change that.";

    private readonly StateLog _log = new(Reached: [], Uses: [], Taken: new bool[declared.Actions.Length]);
    private readonly SystemFields? _fields = declared.IsBuiltIn ? null : new(declared.Rules);
    private Component<Move, ulong, DeclaredView>? _component;

    /// <inheritdoc/>
    public override int MaxDepth => 2_000;

    /// <inheritdoc/>
    public override IReadOnlyList<IComponent> Components => _component is null ? [] : [_component];

    /// <inheritdoc/>
    public override IReadOnlyList<string> Unreached =>
        [.. declared.Situations.Select(static situation => situation.Name).Except(_log.Reached)];

    /// <inheritdoc/>
    public override IEnumerable<string> LeftOut => declared.IsBuiltIn && _log.Uses.Contains(StateClock.WasRead)
        ? declared.LeftOut.Append("the passing of time, because the clock of this search stands still")
        : declared.LeftOut;

    /// <inheritdoc/>
    public override StateViolation Livelock => declared.NeverRests(Cycle);

    /// <inheritdoc/>
    public override StateViolation Endless => declared.NeverRests(
        $"A path still reaches new states after {MaxDepth} steps. Limit each action that can go on forever with "
        + "AtMost, and leave counters out with Ignore."
        + (_log.Uses.Contains(StateClock.HasAdvanced)
            ? $" The system reads the clock, so each timer leads to a new state. {IgnoreTime}"
            : ""));

    /// <inheritdoc/>
    /// <remarks>The system is first created here, where the search expects exceptions.</remarks>
    public override IReadOnlyList<int> InitialStates => Instances is not null ? [0] : [];

    private Component<Move, ulong, DeclaredView> Instances =>
        _component ??= new(() => new DeclaredActor<T>(declared, _log with { }, _fields), new(declared.Rules));

    /// <inheritdoc/>
    public override string? FindOmission()
    {
        var unused = declared.Actions.Where((action, index) => !_log.Taken[index] && action.MaxCount != 0).ToList();
        return declared.IsBuiltIn ? base.FindOmission()
            : unused.Count > 0
                ? $"The search never takes these actions: {string.Join(", ", unused.Select(static one => one.Name))}. "
                    + "Check their conditions and arguments, or turn them off with AtMost(0)."
            : !declared.IgnoresTime && _log.Uses.SequenceEqual([StateClock.WasRead])
                ? "The system reads the clock, but no timer fires afterward, so the time stands still. Add an action "
                    + $"that waits with Task.Delay on that clock. {IgnoreTime}"
            : base.FindOmission();
    }

    /// <inheritdoc/>
    /// <remarks>It repeats each kind of move at least once, and other steps that are spread evenly.</remarks>
    public override string? FindHiddenState(int maxSteps)
    {
        if (declared.IsBuiltIn || _component is null)
        {
            return null;
        }

        var outside = new OutsideState([declared.Create, .. declared.Actions.Select(one => one.Run)], declared.Rules);
        var stride = 1 + (_component.Steps / Math.Max(1, maxSteps));
        var steps = _component.ListSteps();
        foreach (var (state, move) in steps.DistinctBy(static step => step.Input)
            .Union(steps.Where((_, index) => index % stride == 0)))
        {
            var actor = Rebuild(state);
            if (outside.DescribeChanges(() => actor.Apply(move)) is [_, ..] changes)
            {
                return $"A step changes a static field or a captured variable, which no state includes: {changes}. "
                    + "Move it into the system. If a static field doesn't affect behavior, pass it to Ignore.";
            }
        }

        return null;
    }

    /// <inheritdoc/>
    public override StateViolation Describe(Exception thrown) =>
        (thrown as StateViolationException)?.Violation ?? declared.Describe(thrown);

    /// <inheritdoc/>
    public override ulong Hash(in int state) => Hash64.Append(0, state);

    /// <inheritdoc/>
    public override void AddFairActions(in int state, List<Move> actions) =>
        actions.AddRange(Instances[state].Fair.Select(static fair => fair.Move));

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
    public override Counterexample? FindLivenessViolation(int expanded, Func<Counterexample?> findCycle)
    {
        if (new Liveness(Instances).FindPath(expanded) is not { } path)
        {
            return null;
        }

        var states = path.Select(static step => step.From).ToList();
        var last = path is [.., var (before, move)] ? Instances.Step(before, move).Next : 0;
        var violation = CheckEnd(states.Contains(last) ? path[states.IndexOf(last)..] : [], last)
            ?? throw Seams.Invariant.Unreachable("A path that violates liveness has no violation.");
        var choices =
            from step in path
            let moves = Liveness.MovesOf(Instances[step.From]).ToList()
            select (moves.IndexOf(step.Move), moves.Count);
        return Counterexample.Of(violation, [(0, 1), .. choices]);
    }

    /// <inheritdoc/>
    public override StateViolation? CheckEnd(IReadOnlyList<(int From, Move Action)> cycle, in int state)
    {
        var liveness = new Liveness(Instances);
        return liveness.FindUnreachable(state, MaxDepth) is var lost and not Goals.None
                ? Rebuild(state).DescribeUnmet(lost, Unreachable)
            : liveness.FindStarved(cycle) is var starved and not Goals.None
                ? Rebuild(state).DescribeUnmet(starved, Cycle)
            : null;
    }

    private DeclaredActor<T> Rebuild(int state) => (DeclaredActor<T>)Instances.Rebuild(state);
}
