namespace Vigil.Sim.Testing;

/// <summary>Specifies the kinds of faults that <see cref="SimWorld.Disturb"/> can inject.</summary>
[Flags]
public enum Disturbances
{
    /// <summary>No faults.</summary>
    None = 0,

    /// <summary>The connections between two machines are reset.</summary>
    Reset = 1,

    /// <summary>No message gets through between two machines for a while.</summary>
    Partition = 2,

    /// <summary>
    /// No message gets through from one machine to another for a while; the opposite direction works.
    /// </summary>
    HalfOpen = 4,

    /// <summary>Messages between two machines take much longer for a while.</summary>
    SlowLink = 8,

    /// <summary>A machine is paused for a while, as in a long garbage collection.</summary>
    Pause = 16,

    /// <summary>The process of a machine is killed and restarted. It loses its in-memory state.</summary>
    Restart = 32,

    /// <summary>The wall clock of a machine jumps.</summary>
    ClockJump = 64,

    /// <summary>A machine loses power and restarts. Data that it did not sync to its disk can be lost.</summary>
    PowerCut = 128,

    /// <summary>
    /// The process of a machine receives SIGTERM, is killed if it still runs after 30 seconds, and restarts later.
    /// </summary>
    Stop = 256,

    /// <summary>The disk of a machine is full for a while.</summary>
    FullDisk = 512,

    /// <summary>Each fsync on a machine takes much longer for a while.</summary>
    SlowDisk = 1024,
}

/// <summary>
/// Specifies stronger forms of the <see cref="Disturbances"/>. Real systems must survive all of them.
/// </summary>
[Flags]
public enum FaultPatterns
{
    /// <summary>One fault at a time affects one link or machine, and a crashed machine restarts at once.</summary>
    None = 0,

    /// <summary>A network fault can separate a machine, or a group of machines, from all other machines.</summary>
    Groups = 1,

    /// <summary>A fault can begin before the previous fault has ended.</summary>
    Overlap = 2,

    /// <summary>
    /// A crashed machine can stay down for one of the <see cref="DisturbanceOptions.Durations"/>. A machine without
    /// power doesn't respond, not even with a TCP reset.
    /// </summary>
    Downtime = 4,

    /// <summary>Network faults also affect the connections of the test itself, so the test must retry.</summary>
    TestLinks = 8,

    /// <summary>TCP data can be split at any byte. Otherwise it is only split at the boundaries of segments.</summary>
    Splits = 16,

    /// <summary>All patterns.</summary>
    All = Groups | Overlap | Downtime | TestLinks | Splits,
}

/// <summary>Represents which faults <see cref="SimWorld.Disturb"/> injects, how often, and for how long.</summary>
public sealed record DisturbanceOptions
{
    /// <summary>Gets the kinds of faults to inject.</summary>
    /// <remarks>The default is the network faults, pauses, restarts and power cuts.</remarks>
    public Disturbances Kinds { get; init; } = Disturbances.Reset | Disturbances.Partition | Disturbances.HalfOpen
        | Disturbances.SlowLink | Disturbances.Pause | Disturbances.Restart | Disturbances.PowerCut;

    /// <summary>Gets the stronger forms of the faults to enable. The default is all patterns.</summary>
    public FaultPatterns Patterns { get; init; } = FaultPatterns.All;

    /// <summary>
    /// Gets the names of the machines that faults can affect. The default, an empty list, means all machines that are
    /// alive at the time of the fault.
    /// </summary>
    public IReadOnlyList<string> Machines { get; init; } = [];

    /// <summary>Gets the maximum number of faults in an execution, or 0 for none. The default is 2.</summary>
    public int FaultsMax { get; init; } = 2;

    /// <summary>
    /// Gets the maximum fault-free time before each fault, which must be positive. The default is 20 seconds.
    /// </summary>
    public TimeSpan QuietMax { get; init; } = TimeSpan.FromSeconds(20);

    /// <summary>
    /// Gets the possible durations of temporary faults, which are also the possible sizes of clock jumps.
    /// </summary>
    /// <remarks>
    /// The list must not be empty. The default is 50 milliseconds, 1 second, 5 seconds and 30 seconds.
    /// </remarks>
    public IReadOnlyList<TimeSpan> Durations { get; init; } =
    [
        TimeSpan.FromMilliseconds(50), TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(5), TimeSpan.FromSeconds(30),
    ];
}
