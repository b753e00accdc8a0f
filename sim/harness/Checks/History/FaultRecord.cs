namespace Vigil.Sim.Harness;

/// <summary>The effect of a fault on the processes involved.</summary>
internal enum FaultEffect
{
    /// <summary>Instantaneous: connections were broken.</summary>
    Strikes,

    /// <summary>A process ended and was replaced by a new one.</summary>
    Replaces,

    /// <summary>Lasts until the record that ends it.</summary>
    Lasts,

    /// <summary>Ends an earlier fault.</summary>
    Heals,
}

/// <summary>A fault or other intervention, recorded for reports. No law depends on it.</summary>
/// <param name="Seq">The sequence number in the history.</param>
/// <param name="At">The virtual time.</param>
/// <param name="Text">A short description.</param>
/// <param name="Effect">The effect on the processes involved.</param>
/// <param name="Processes">The names of the processes involved.</param>
internal sealed record FaultRecord(
    long Seq, TimeSpan At, string Text, FaultEffect Effect, IReadOnlyList<string> Processes)
{
    /// <summary>The fault that this record ends; null when it does not end one.</summary>
    public FaultRecord? Begin { get; init; }
}
