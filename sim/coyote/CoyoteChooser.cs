using Vigil.Sim.Engine;

namespace Vigil.Sim.Coyote;

/// <summary>Makes each <see cref="Lane"/> of an execution an operation of Coyote, which picks the next one.</summary>
/// <remarks>
/// An operation is enabled while its lane has an enabled step, and Coyote also picks which of them it takes. The
/// workload, latencies and faults are no matter of scheduling, and follow from the seed.
/// </remarks>
/// <param name="coyote">The scheduler, which has begun the execution.</param>
/// <param name="seed">The seed of the execution.</param>
internal sealed class CoyoteChooser(CoyoteScheduler coyote, ulong seed) : IChooser
{
    private readonly RandomWalk _values = new(seed);
    private readonly Dictionary<Lane, int> _operations = [];

    /// <summary>The operation of each enabled step.</summary>
    private readonly List<int> _owners = [];

    /// <summary>The distinct values of <see cref="_owners"/>.</summary>
    private readonly List<int> _enabled = [];

    private int _current;

    /// <summary>The scheduler of this execution.</summary>
    public CoyoteScheduler Coyote => coyote;

    /// <summary>The most operations that were enabled at once.</summary>
    public int Concurrency { get; private set; }

    /// <inheritdoc/>
    public int Choose(ChoiceKind kind, string site, int bound) => _values.Choose(kind, site, bound);

    /// <inheritdoc/>
    public int ChooseStep(ReadOnlySpan<Step> enabled)
    {
        var state = FindOperations(enabled);
        _current = _enabled is [var only] ? only : coyote.NextOperation(_enabled, _current, state);

        var steps = 0;
        foreach (var owner in _owners)
        {
            steps += owner == _current ? 1 : 0;
        }

        var place = _owners.IndexOf(_current);
        for (var skip = steps > 1 ? coyote.NextInteger(steps, _current, state) : 0; skip > 0; skip--)
        {
            place = _owners.IndexOf(_current, place + 1);
        }

        return place;
    }

    /// <inheritdoc/>
    public void Taken(Step step, IReadOnlyList<Footprint> touched)
    {
        // Each decision of PCT looks at all operations that have not completed.
        if (step.Lane.HasEnded && _operations.Remove(step.Lane, out var operation))
        {
            coyote.Complete(operation);
        }
    }

    /// <summary>Finds the operations of the enabled steps.</summary>
    /// <returns>The state for Q-learning: a hash of the number of enabled steps of each kind of lane.</returns>
    private int FindOperations(ReadOnlySpan<Step> enabled)
    {
        _owners.Clear();
        _enabled.Clear();
        var state = 0;
        foreach (var step in enabled)
        {
            if (!_operations.TryGetValue(step.Lane, out var operation))
            {
                _operations.Add(step.Lane, operation = coyote.AddOperation());
            }

            _owners.Add(operation);
            if (!_enabled.Contains(operation))
            {
                _enabled.Add(operation);
            }

            // A sum doesn't depend on the order of the steps.
            state = unchecked(state + RandomWalk.At(seed: 0, step.Lane.Kind, int.MaxValue));
        }

        Concurrency = Math.Max(Concurrency, _enabled.Count);
        return state;
    }
}
