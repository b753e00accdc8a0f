namespace Vigil.Sim.Harness.Workloads.Faults;

/// <summary>One fault. It starts when the previous one is over, unless that one overlaps.</summary>
/// <param name="Kind">The kind of fault.</param>
/// <param name="Client">
/// The index of the client that it affects, if any. A fault of a process or clock affects a server if this is
/// <see cref="Server"/>.
/// </param>
/// <param name="After">The number of steps to yield before it starts.</param>
/// <param name="LastsMs">
/// Its duration in milliseconds of virtual time, if it has one; for a clock jump, the distance, negative for
/// backward.
/// </param>
public sealed record FaultStep(FaultKind Kind, int Client, int After, int LastsMs)
{
    /// <summary>Used in place of a client index: the server.</summary>
    public const int Server = -1;

    /// <summary>Used in place of a member index: the current leader.</summary>
    public const int Leader = -1;

    /// <summary>The index of the cluster member that it affects, if any, or <see cref="Leader"/>.</summary>
    public int Member { get; init; }

    /// <summary>
    /// The delay before <see cref="After"/> is counted, in milliseconds of virtual time. Steps alone would all be
    /// counted before anything that takes time, such as an election, can happen.
    /// </summary>
    public int WaitsMs { get; init; }

    /// <summary>Whether later faults may start while this one lasts.</summary>
    public bool Overlaps { get; init; }
}
