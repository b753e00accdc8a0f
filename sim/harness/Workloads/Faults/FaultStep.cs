using System.Text.Json.Serialization;

namespace Vigil.Sim.Harness;

/// <summary>A place in an execution: a step of a task, a stream or a timer.</summary>
/// <param name="Work">The kind of work: a hash of the name with which it was started, from 0 to 62.</param>
/// <param name="Step">The number of steps that work of this kind has taken before, in all processes.</param>
internal sealed record Point(int Work, int Step);

/// <summary>
/// One fault. It starts at its point, if it has one; otherwise when the previous one is over, unless that one overlaps.
/// </summary>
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
internal sealed record FaultStep(
    [property: JsonConverter(typeof(FaultKindConverter))] FaultKind Kind, int Client, int After, int LastsMs)
{
    /// <summary>Used in place of a client index: the server.</summary>
    public const int Server = -1;

    /// <summary>Used in place of a member index: the current leader.</summary>
    public const int Leader = -1;

    /// <summary>Used in place of a member index: the server that has reached <see cref="At"/>, or the leader.</summary>
    public const int AtPoint = -2;

    /// <summary>The point after which it starts; null for none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public Point? At { get; init; }

    /// <summary>The step of a <see cref="FaultKind.Request"/>; null for the one that the client is taking.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ScriptStep? Request { get; init; }

    /// <summary>
    /// The index of the cluster member that it affects, if any, <see cref="Leader"/> or <see cref="AtPoint"/>.
    /// </summary>
    public int Member { get; init; }

    /// <summary>
    /// The delay before <see cref="After"/> is counted, in milliseconds of virtual time. Steps alone would all be
    /// counted before anything that takes time, such as an election, can happen.
    /// </summary>
    public int WaitsMs { get; init; }

    /// <summary>Whether later faults may start while this one lasts.</summary>
    public bool Overlaps { get; init; }
}
