namespace Vigil.Sim.Harness;

/// <summary>A violation of a law, with the details that reports highlight.</summary>
/// <param name="Law">The violated law.</param>
/// <param name="Message">What happened instead, in one or two sentences.</param>
internal sealed record Violation(Law Law, string Message)
{
    /// <summary>The IDs of the operations involved; may be empty.</summary>
    public IReadOnlyList<int> Operations { get; init; } = [];

    /// <summary>The ID of the watch involved; null when there is none.</summary>
    public int? Watch { get; init; }

    /// <summary>The revision involved; null when there is none.</summary>
    public long? Revision { get; init; }

    /// <summary>
    /// When the violation became visible, as a sequence number of the history; null if only at the end.
    /// </summary>
    public long? Seq { get; init; }

    /// <summary>Returns the law and the message.</summary>
    public override string ToString() => $"{Law}: {Message}";
}
