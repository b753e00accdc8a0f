using Vigil.Sim.Testing;

namespace Vigil.Sim.Engine;

/// <summary>The kinds of steps of a declared system.</summary>
internal enum MoveKind
{
    /// <summary>A declared action.</summary>
    Action,

    /// <summary>A pending continuation.</summary>
    Continuation,

    /// <summary>A pending timer.</summary>
    Timer,
}

/// <summary>A step of a declared system, by its index among the steps of its kind, and that of its argument.</summary>
internal readonly record struct Move(MoveKind Kind, int Index, int Argument = 0);

/// <summary>What the search needs to know about a state of a declared system.</summary>
/// <param name="Fair">The enabled fair steps.</param>
/// <param name="Optional">The other enabled steps.</param>
/// <param name="UnmetGoals">A bit for each goal that the state doesn't meet.</param>
/// <param name="AtRest">The violation of a state at rest; null if there is none.</param>
internal sealed record DeclaredView(Move[] Fair, Move[] Optional, uint UnmetGoals, StateViolation? AtRest);

/// <summary>One instance of a declared system. An output is the hash of a line that the system writes.</summary>
internal sealed class DeclaredActor<T> : Actor<Move, ulong, DeclaredView>
    where T : class
{
    private readonly Declarations<T> _declared;
    private readonly StateWorld _world;
    private readonly T _system;

    /// <summary>How often each bounded action was taken.</summary>
    private readonly int[] _taken;

    /// <summary>Creates the system.</summary>
    /// <param name="declared">The declarations.</param>
    /// <param name="reached">Receives the situations.</param>
    public DeclaredActor(Declarations<T> declared, NameSet reached)
    {
        (_declared, _world, _taken) = (declared, new StateWorld(reached), new int[declared.Actions.Length]);
        T? system = null;
        Guard(() => _world.Context.Run(() => system = declared.Create(_world)));
        _system = system ?? throw new InvalidOperationException("The function that creates the system returned null.");
    }

    /// <inheritdoc/>
    public override void Apply(Move input)
    {
        var outputs = Outputs;
        Apply(input, outputs is null ? null : (_, text) => outputs.Add(Hash64.Append<char>(0, text)), describe: null);
    }

    /// <summary>Takes a step, and adds it and its effects to a trace.</summary>
    public void Apply(Move input, StateTrace trace)
    {
        _world.Log.Observe = trace.Observe;
        Apply(input, trace.Add, text => trace.Add("search", text));
    }

    /// <inheritdoc/>
    public override DeclaredView Inspect()
    {
        Move[] fair =
        [
            .. Enumerable.Range(0, _world.Context.Pending).Select(static i => new Move(MoveKind.Continuation, i)),
            .. ListActions(isFair: true),
            .. Enumerable.Range(0, _world.Timers.PendingTimers).Select(static i => new Move(MoveKind.Timer, i)),
        ];
        Move[] optional = [.. ListActions(isFair: false)];
        _world.Log.Reached.AddRange(
            _declared.Situations.Where(one => one.Holds?.Invoke(_system) == true).Select(static one => one.Name));
        var unmet = _declared.Goals.Index()
            .Aggregate(0U, (bits, goal) => goal.Item(_system) is null ? bits : bits | (1U << goal.Index));
        var atRest = fair.Length > 0 ? null : FindViolation(_declared.AtRest.Concat(_declared.Goals));
        return FindViolation(_declared.Invariants) is { } violation
            ? throw new StateViolationException(violation)
            : new DeclaredView(fair, optional, unmet, atRest);
    }

    /// <summary>Returns the first violation that some checks find; null if they all pass.</summary>
    public StateViolation? FindViolation(IEnumerable<Func<T, StateViolation?>> checks) =>
        checks.Select(check => check(_system)).FirstOrDefault(static violation => violation is not null);

    /// <summary>Code on another thread would change states behind the search's back.</summary>
    private static void Guard(Action code)
    {
        if (Exits.Find(code) is { } exit)
        {
            var advice = "In a state search, the process and its clock are the StateWorld of StateSearch.Of.";
            throw new StateViolationException(new StateViolation("Escape", Guarantee: "", $"{exit.Words} {advice}"));
        }
    }

    private void Apply(Move input, Action<string, string>? write, Action<string>? describe)
    {
        _world.Log.Write = write;
        if (write is null)
        {
            // This step was guarded when the search first took it.
            Take(input, describe);
            return;
        }

        Guard(() => Take(input, describe));
        _world.Log.Write = null;
    }

    private void Take(Move input, Action<string>? describe)
    {
        var context = _world.Context;
        switch (input.Kind)
        {
            case MoveKind.Continuation:
                describe?.Invoke(
                    $"{(context.NameOf(input.Index) is [_, ..] method ? method : "a callback")} continues");
                context.RunNext(input.Index);
                break;
            case MoveKind.Timer:
                describe?.Invoke($"pending timer {input.Index + 1} fires");
                context.Run(() => _world.Timers.Fire(input.Index));
                break;
            default:
                var action = _declared.Actions[input.Index];
                _taken[input.Index] += action.MaxCount is null ? 0 : 1;
                context.Run(() => context.Track(action.Run(_system, input.Argument, describe)));
                break;
        }
    }

    private IEnumerable<Move> ListActions(bool isFair) =>
        from action in _declared.Actions.Index()
        where action.Item.IsFair == isFair && !(_taken[action.Index] >= action.Item.MaxCount)
            && action.Item.IsEnabled(_system)
        from argument in Enumerable.Range(0, action.Item.CountArguments(_system))
        select new Move(MoveKind.Action, action.Index, argument);
}
