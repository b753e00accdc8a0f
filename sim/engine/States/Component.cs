namespace Vigil.Sim.Engine;

/// <summary>Numbers the states of an actor, and caches its steps. The initial state has the number 0.</summary>
/// <remarks>
/// Real code can't be copied, so a state is rebuilt by giving its inputs to a new actor. That happens once for each
/// pair of a state and an input. A system has far more states than its components, so most steps come from the cache.
/// Thread-safe. The numbers depend on the timing of the threads, so nothing may depend on their order.
/// </remarks>
internal sealed class Component<TInput, TOutput, TView> : IComponent
    where TInput : struct, IEquatable<TInput>
{
    private readonly Func<Actor<TInput, TOutput, TView>> _create;
    private readonly StateHasher _hasher;

    /// <summary>Guards the numbers, and all changes to the states.</summary>
    private readonly object _gate = new();
    private readonly StateNumbers _numbers = new();
    private readonly AppendOnlyList<KnownState> _states = new();

    /// <summary>Creates a component that knows only its initial state.</summary>
    /// <param name="create">Creates an actor in its initial state.</param>
    /// <param name="hasher">Decides which states are equal.</param>
    public Component(Func<Actor<TInput, TOutput, TView>> create, StateHasher hasher)
    {
        (_create, _hasher) = (create, hasher);
        NumberOf(create(), path: null);
    }

    /// <inheritdoc/>
    public int Steps { get; private set; }

    /// <summary>Gets the view of a state.</summary>
    public TView this[int state] => _states[state].View;

    /// <summary>Returns the state after an input, and the outputs of that input.</summary>
    /// <remarks>A failed check and an exception of the real code both end the call with an exception.</remarks>
    public (int Next, TOutput[] Outputs) Step(int state, TInput input)
    {
        var known = _states[state];
        return known.Find(input) ?? RunFirst(known, input);
    }

    /// <summary>Creates an actor in a known state.</summary>
    public Actor<TInput, TOutput, TView> Rebuild(int state) => Rebuild(_states[state].Path);

    /// <summary>Lists the steps that have run, each by its state and its input.</summary>
    public IEnumerable<(int State, TInput Input)> ListSteps() => Enumerable.Range(0, _states.Count)
        .SelectMany(number => _states[number].Steps, static (number, step) => (number, step.Input));

    /// <inheritdoc/>
    public HashAudit Audit(int maxSteps)
    {
        var candidates = Enumerable.Range(0, _states.Count)
            .Select(number => _states[number])
            .Where(static state => state.OtherPath is not null)
            .SelectMany(static state => state.Steps, static (state, step) => (State: state, Step: step))
            .ToList();
        var count = Math.Min(maxSteps, candidates.Count);
        for (var audited = 0; audited < count; audited++)
        {
            var (state, step) = candidates[(int)((long)audited * candidates.Count / count)];
            if (FindDifference(state, step) is { } difference)
            {
                var paths = $"First path: {state.Path}\nSecond path: {state.OtherPath}";
                return new HashAudit(audited + 1, $"{paths}\nAfter the second path, {step.Input} {difference}");
            }
        }

        return new HashAudit(count, Mismatch: null);
    }

    private (int Next, TOutput[] Outputs) RunFirst(KnownState state, TInput input)
    {
        var (next, outputs) = Run(new Inputs(state.Path, input), addsState: true);
        lock (_gate)
        {
            // Another thread may have run the same step meanwhile.
            if (state.Find(input) is { } earlier)
            {
                return earlier;
            }

            state.Steps = [.. state.Steps, new KnownStep(input, next, outputs)];
            Steps++;
            return (next, outputs);
        }
    }

    private string? FindDifference(KnownState state, KnownStep expected)
    {
        try
        {
            var (next, outputs) = Run(new Inputs(state.OtherPath, expected.Input), addsState: false);
            return !outputs.SequenceEqual(expected.Outputs) ? "has different outputs."
                : next != expected.Next ? "leads to a different state."
                : null;
        }
        catch (Exception thrown) when (StateSpace.IsFailure(thrown))
        {
            return $"fails: {thrown.Message}";
        }
    }

    private (int Next, TOutput[] Outputs) Run(Inputs path, bool addsState)
    {
        try
        {
            var actor = Rebuild(path.Earlier);
            var outputs = actor.Outputs = [];
            Watchdog.BeginStep();
            actor.Apply(path.Last);
            actor.Outputs = null;
            return (addsState ? NumberOf(actor, path) : _numbers.Find(_hasher.Hash(actor.State)), [.. outputs]);
        }
        finally
        {
            Watchdog.EndStep();
        }
    }

    private Actor<TInput, TOutput, TView> Rebuild(Inputs? path)
    {
        if (path is null)
        {
            return _create();
        }

        var actor = Rebuild(path.Earlier);
        actor.Apply(path.Last);
        return actor;
    }

    private int NumberOf(Actor<TInput, TOutput, TView> actor, Inputs? path)
    {
        var hash = _hasher.Hash(actor.State);
        lock (_gate)
        {
            if (_numbers.Find(hash) is var known and >= 0)
            {
                _states[known].NotePath(path);
                return known;
            }
        }

        // The inspection can throw, so the state gets its number afterward.
        var view = actor.Inspect();
        lock (_gate)
        {
            if (_numbers.TryAdd(hash, out var number))
            {
                _states.Add(new KnownState(view, path));
            }
            else
            {
                _states[number].NotePath(path);
            }

            return number;
        }
    }

    private readonly record struct KnownStep(TInput Input, int Next, TOutput[] Outputs);

    /// <summary>A state with the first path and the latest path that led to it, and its steps so far.</summary>
    private sealed record KnownState(TView View, Inputs? Path)
    {
        public Inputs? OtherPath { get; private set; }

        public KnownStep[] Steps { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); } = [];

        /// <summary>Notes another path to this state. Two threads that run the same step have the same path.</summary>
        public void NotePath(Inputs? path) => OtherPath = path == Path ? OtherPath : path;

        public (int Next, TOutput[] Outputs)? Find(TInput input)
        {
            foreach (ref readonly var step in Steps.AsSpan())
            {
                if (input.Equals(step.Input))
                {
                    return (step.Next, step.Outputs);
                }
            }

            return null;
        }
    }

    /// <summary>A sequence of inputs, which shares its prefix with other sequences.</summary>
    private sealed record Inputs(Inputs? Earlier, TInput Last)
    {
        public override string ToString() => Earlier is null ? $"{Last}" : $"{Earlier}, {Last}";
    }
}
