namespace Vigil.Sim.Engine;

/// <summary>Something that can happen next: code between two awaits, the arrival of a message, or a timer.</summary>
internal readonly struct Step
{
    private readonly SendOrPostCallback _callback;
    private readonly object? _state;

    internal Step(
        Lane lane,
        SendOrPostCallback callback,
        object? state,
        long sequence,
        StepId id,
        StepId cause,
        int epoch,
        Footprint footprint)
    {
        Lane = lane;
        _callback = callback;
        _state = state;
        Sequence = sequence;
        Id = id;
        Cause = cause;
        Epoch = epoch;
        Footprint = footprint;
    }

    /// <summary>The lane that it belongs to. Steps of one lane are ordered among themselves as in a thread.</summary>
    public Lane Lane { get; }

    /// <summary>The number of the step in the order in which steps were enabled, from 0.</summary>
    public long Sequence { get; }

    /// <summary>Identifies the step in every execution that contains it.</summary>
    public StepId Id { get; }

    /// <summary>The step that enabled it.</summary>
    public StepId Cause { get; }

    /// <summary>
    /// How often time had advanced when the step was enabled. Time advances only when nothing is left to do, so all
    /// steps of one epoch come before all of the next.
    /// </summary>
    public int Epoch { get; }

    /// <summary>What the step is known to touch before it runs; it may touch more.</summary>
    public Footprint Footprint { get; }

    /// <summary>The async method that it resumes; empty when it resumes none.</summary>
    public string Name => CodeNames.OfContinuation(_state);

    /// <inheritdoc/>
    public override string ToString() => $"{Lane} #{Sequence}";

    /// <summary>The same step, enabled at a later time.</summary>
    internal Step Later(long sequence, int epoch) =>
        new(Lane, _callback, _state, sequence, Id, Cause, epoch, Footprint);

    /// <summary>The argument of its callback.</summary>
    internal object? State => _state;

    internal void Run() => _callback(_state);
}
