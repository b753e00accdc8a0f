using System.Globalization;
using System.Numerics;
using System.Reflection;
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

/// <summary>A step that a fair execution doesn't postpone forever.</summary>
/// <param name="Move">The step.</param>
/// <param name="Duty">Identifies the step in later states; 0 if it needn't happen before an older step.</param>
/// <param name="IsTimeout">Whether it is a timer that gives up a wait.</param>
internal readonly record struct FairMove(Move Move, ulong Duty, bool IsTimeout = false)
{
    /// <summary>The duty of the oldest continuation. Each continuation that is postponed becomes the oldest.</summary>
    public const ulong OldestContinuation = 1;

    /// <summary>The same for timers. It is also the output of each step that fires or cancels that timer.</summary>
    public const ulong OldestTimer = 2;
}

/// <summary>What the search needs to know about a state of a declared system.</summary>
/// <param name="Fair">The enabled fair steps.</param>
/// <param name="Optional">The other enabled steps.</param>
/// <param name="Unmet">The goals that the state doesn't meet.</param>
/// <param name="AtRest">The violation of a state at rest; null if there is none.</param>
internal sealed record DeclaredView(FairMove[] Fair, Move[] Optional, Goals Unmet, StateViolation? AtRest);

/// <summary>One instance of a declared system. An output is the hash of a line that the system writes.</summary>
internal sealed class DeclaredActor<T> : Actor<Move, ulong, DeclaredView>
    where T : class
{
    private static readonly FieldInfo? Continuation = typeof(Task).GetField("m_continuationObject", HashRules.Declared);

    private readonly Declarations<T> _declared;
    private readonly SystemFields? _fields;
    private readonly StateWorld _world;
    private readonly T _system;

    /// <summary>How often each bounded action was taken.</summary>
    private readonly int[] _taken;

    /// <summary>Creates the system.</summary>
    /// <param name="declared">The declarations.</param>
    /// <param name="log">Receives what the system reports.</param>
    /// <param name="fields">Reads the fields of the system; null if the search is built in.</param>
    public DeclaredActor(Declarations<T> declared, StateLog log, SystemFields? fields)
    {
        (_declared, _fields, _taken) = (declared, fields, new int[declared.Actions.Length]);
        _world = new StateWorld(log, declared.IgnoresTime || declared.IsBuiltIn);
        T? system = null;
        Guard(() => _world.Context.Run(() => system = declared.Create(_world)));
        _system = system ?? throw new InvalidOperationException("The function that creates the system returned null.");
        fields?.NoteLocks(_system);
    }

    /// <inheritdoc/>
    public override void Apply(Move input)
    {
        if (Outputs is not { } outputs)
        {
            // This step was guarded when the search first took it.
            Take(input);
            return;
        }

        var oldest = _world.Timers.OldestTimer;
        Apply(input, (_, text) => outputs.Add(Hash64.Append<char>(0, text)));
        if (oldest is not null && oldest != _world.Timers.OldestTimer)
        {
            outputs.Add(FairMove.OldestTimer);
        }
    }

    /// <summary>Takes a step, and adds it and its effects to a trace.</summary>
    public void Apply(Move input, StateTrace trace)
    {
        _world.Log.Observe = trace.Observe;
        trace.Add("search", Describe(input));
        var before = _fields?.Read(_system) ?? [];
        try
        {
            Apply(input, trace.Add);
        }
        finally
        {
            if (SystemFields.DescribeChanges(before, _fields?.Read(_system) ?? []) is [_, ..] changes)
            {
                trace.Add("state", changes);
            }
        }
    }

    /// <inheritdoc/>
    public override DeclaredView Inspect()
    {
        var (context, clock) = (_world.Context, _world.Timers);
        FairMove[] fair =
        [
            .. Enumerable.Range(0, context.Pending).Select(static index =>
                new FairMove(new(MoveKind.Continuation, index), index == 0 ? FairMove.OldestContinuation : 0)),
            .. ListActions(isFair: true).Select(move => new FairMove(move, Hash64.Append<char>(0, Describe(move)))),
            .. clock.NextTimers.Select(index => new FairMove(
                new(MoveKind.Timer, index), index == 0 ? FairMove.OldestTimer : 0, IsTimeout(clock.StateOf(index)))),
        ];
        Move[] optional = [.. ListActions(isFair: false)];
        _world.Log.Reached.AddRange(
            _declared.Situations.Where(one => one.Holds?.Invoke(_system) == true).Select(static one => one.Name));
        var unmet = _declared.Goals.Index().Where(goal => goal.Item(_system) is not null).Aggregate(
            (context.Tasks.Any(static task => task.MustFinish) ? Goals.ActionsFinish : Goals.None)
                | (!context.HasWork && _fields?.FindAwaitedLock(_system) is not null ? Goals.LocksAreFree : Goals.None)
                | (fair.Length > 0 && _declared.AtRest.Length > 0 ? Goals.Rest : Goals.None),
            static (goals, goal) => goals | (Goals)((ulong)Goals.FirstDeclared << goal.Index));
        var atRest = fair.Length > 0 ? null : FindViolation(_declared.AtRest.Concat(_declared.Goals));
        return FindViolation(_declared.Invariants) is { } violation
            ? throw new StateViolationException(violation)
            : new DeclaredView(fair, optional, unmet, atRest is null ? null : Explain(atRest, "No fair step is left."));
    }

    /// <summary>Describes the first of some goals that this state doesn't meet, and why it never will.</summary>
    public StateViolation DescribeUnmet(Goals goals, string cause)
    {
        if ((goals & Goals.NoDeadlock) != Goals.None)
        {
            var advice = goals.HasFlag(Goals.ActionsFinish)
                ? "An action can never finish. If it may wait for work forever, declare that with MayWait."
                : $"The semaphore {_fields?.FindAwaitedLock(_system)} is never released.";
            return Explain(new StateViolation("Deadlock", Guarantee: "", advice), cause: "");
        }

        var index = BitOperations.TrailingZeroCount((ulong)goals / (ulong)Goals.FirstDeclared);
        var unmet = goals.HasFlag(Goals.Rest) ? null : _declared.Goals[index](_system);
        return Explain(unmet ?? _declared.NeverRests("Fair steps are always left."), cause);
    }

    /// <summary>Whether a timer ends a wait for something else, by the object that it passes to its callback.</summary>
    private static bool IsTimeout(object? state) => state is CancellationTokenSource
        || (state is Task && Array.Exists(
            [state, Continuation?.GetValue(state)],
            static one => one?.GetType().Name.Split('`')[0]
                is "CancellationPromise" or "CompleteOnInvokePromise" or "TwoTaskWhenAnyPromise"));

    /// <summary>Adds a cause, and where each task waits.</summary>
    private StateViolation Explain(StateViolation violation, string cause) => violation with
    {
        Message = $"{violation.Message} {cause}".TrimEnd() + string.Concat(
            from task in _world.Context.Tasks
            where !_declared.IsBuiltIn && !_world.Context.HasWork
            select $"\n  {task} {WaitDescription.Describe(task.Task)}"),
    };

    private StateViolation? FindViolation(IEnumerable<Func<T, StateViolation?>> checks) =>
        checks.Select(check => check(_system)).FirstOrDefault(static violation => violation is not null);

    /// <summary>Code on another thread would change states behind the search's back.</summary>
    private void Guard(Action code)
    {
        Exit? exit = null;
        var lost = DiscardedTasks.FindFailure(() => exit = Exits.Find(code), owner: this);
        if (exit is not null)
        {
            var advice = "In a state search, the process and its clock are the StateWorld of StateSearch.Of.";
            throw new StateViolationException(new StateViolation("Escape", Guarantee: "", $"{exit.Words} {advice}"));
        }

        if (lost is not null)
        {
            var where = $"It was thrown in {CodeNames.OfThrow(lost)}, and nothing awaits the failed task.";
            var violation = _declared.Describe(lost);
            throw new StateViolationException(violation with { Message = $"{violation.Message} {where}" });
        }
    }

    private void Apply(Move input, Action<string, string> write)
    {
        _world.Log.Write = write;
        Guard(() => Take(input));
        _world.Log.Write = null;
    }

    private string Describe(Move input) => input.Kind switch
    {
        MoveKind.Continuation => $"{_world.Context.NameOf(input.Index)} continues",
        MoveKind.Timer when _world.Timers.TimeUntil(input.Index) is { Ticks: > 0 } passed =>
            string.Create(CultureInfo.InvariantCulture, $"the time advances by {passed.TotalSeconds} s"),
        MoveKind.Timer => _world.Context.FindTask(_world.Timers.StateOf(input.Index)) is { } task
            ? $"the timer of {task} fires"
            : $"pending timer {input.Index + 1} fires",
        _ => _declared.Actions[input.Index].Describe(_system, input.Argument),
    };

    private void Take(Move input)
    {
        var context = _world.Context;
        switch (input.Kind)
        {
            case MoveKind.Continuation:
                context.RunNext(input.Index);
                break;
            case MoveKind.Timer:
                context.Run(() => _world.Timers.Fire(input.Index));
                break;
            default:
                var action = _declared.Actions[input.Index];
                var mustFinish = !action.MayWait && !_declared.IsBuiltIn;
                _taken[input.Index] += action.MaxCount is null ? 0 : 1;
                _world.Log.Taken[input.Index] = true;
                context.Run(() => context.Track(action.Run(_system, input.Argument), action.Name, mustFinish));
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
