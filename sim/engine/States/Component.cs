namespace Vigil.Sim.Engine;

/// <summary>Numbers the states of an actor, and caches its steps. The initial state has the number 0.</summary>
/// <remarks>
/// Real code can't be copied, so a state is rebuilt by giving its inputs to a new actor. That happens once for each
/// pair of a state and an input. A system has far more states than its components, so most steps come from the cache.
/// </remarks>
internal sealed class Component<TInput, TOutput, TView> : IComponent
    where TInput : struct, IEquatable<TInput>
{
    private readonly Func<Actor<TInput, TOutput, TView>> _create;
    private readonly HeapHasher _hasher;
    private readonly StateNumbers _numbers = new();
    private readonly List<KnownState> _states = [];
    private readonly Dictionary<(int State, TInput Input), (int Next, TOutput[] Outputs)> _steps = [];

    /// <summary>Creates a component that knows only its initial state.</summary>
    /// <param name="create">Creates an actor in its initial state.</param>
    /// <param name="hasher">Decides which states are equal.</param>
    public Component(Func<Actor<TInput, TOutput, TView>> create, HeapHasher hasher)
    {
        (_create, _hasher) = (create, hasher);
        NumberOf(create(), path: null);
    }

    /// <inheritdoc/>
    public int Steps => _steps.Count;

    /// <summary>Gets the view of a state.</summary>
    public TView this[int state] => _states[state].View;

    /// <summary>Returns the state after an input, and the outputs of that input.</summary>
    /// <remarks>A failed check and an exception of the real code both end the call with an exception.</remarks>
    public (int Next, TOutput[] Outputs) Step(int state, TInput input)
    {
        if (!_steps.TryGetValue((state, input), out var step))
        {
            var path = new Inputs(_states[state].Path, input);
            step = Run(path, addsState: true);
            _steps.Add((state, input), step);
        }

        return step;
    }

    /// <summary>Creates an actor in a known state.</summary>
    public Actor<TInput, TOutput, TView> Rebuild(int state) => Rebuild(_states[state].Path);

    /// <inheritdoc/>
    public HashAudit Audit(int maxSteps)
    {
        var candidates = _steps.Keys.Where(step => _states[step.State].OtherPath is not null).ToList();
        var count = Math.Min(maxSteps, candidates.Count);
        for (var audited = 0; audited < count; audited++)
        {
            var (state, input) = candidates[(int)((long)audited * candidates.Count / count)];
            if (FindDifference(state, input) is { } difference)
            {
                var paths = $"First path: {_states[state].Path}\nSecond path: {_states[state].OtherPath}";
                return new HashAudit(audited + 1, $"{paths}\nAfter the second path, {input} {difference}");
            }
        }

        return new HashAudit(count, Mismatch: null);
    }

    private string? FindDifference(int state, TInput input)
    {
        try
        {
            var expected = _steps[(state, input)];
            var (next, outputs) = Run(new Inputs(_states[state].OtherPath, input), addsState: false);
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
        if (_numbers.Find(hash) is var known and >= 0)
        {
            _states[known] = _states[known] with { OtherPath = path };
            return known;
        }

        // The inspection can throw, so the state gets its number afterward.
        _states.Add(new KnownState(actor.Inspect(), path, OtherPath: null));
        _numbers.TryAdd(hash, out var number);
        return number;
    }

    /// <summary>A state with the first path and the latest path that led to it.</summary>
    private readonly record struct KnownState(TView View, Inputs? Path, Inputs? OtherPath);

    /// <summary>A sequence of inputs, which shares its prefix with other sequences.</summary>
    private sealed record Inputs(Inputs? Earlier, TInput Last)
    {
        public override string ToString() => Earlier is null ? $"{Last}" : $"{Earlier}, {Last}";
    }
}
