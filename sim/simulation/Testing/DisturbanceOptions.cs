namespace Vigil.Sim.Testing;

/// <summary>The kinds of faults that can be injected.</summary>
[Flags]
public enum Disturbances
{
    /// <summary>No faults.</summary>
    None = 0,

    /// <summary>The connections between two machines break.</summary>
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

    /// <summary>A machine is killed and starts again without its memory.</summary>
    Restart = 32,

    /// <summary>The wall clock of a machine jumps.</summary>
    ClockJump = 64,

    /// <summary>A machine loses its power and starts again. What it did not sync to its disk may be lost.</summary>
    PowerCut = 128,

    /// <summary>A machine gets SIGTERM, is killed if it still runs after 30 seconds, and starts again later.</summary>
    Stop = 256,

    /// <summary>The disk of a machine has no room for a while.</summary>
    FullDisk = 512,

    /// <summary>The syncs of a machine take much longer for a while.</summary>
    SlowDisk = 1024,
}

/// <summary>Stronger forms of the <see cref="Disturbances"/>. Real systems must survive all of them.</summary>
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

/// <summary>Which faults are injected, how often and for how long.</summary>
public sealed record DisturbanceOptions
{
    /// <summary>The kinds of faults. By default, those of the network, and pauses.</summary>
    public Disturbances Kinds { get; init; } = Disturbances.Reset | Disturbances.Partition | Disturbances.HalfOpen
        | Disturbances.SlowLink | Disturbances.Pause;

    /// <summary>The stronger forms of the faults. The default is none.</summary>
    /// <remarks><see cref="FaultPatterns.All"/> is recommended for new tests.</remarks>
    public FaultPatterns Patterns { get; init; }

    /// <summary>The machines that faults may affect; empty for all machines that are alive at the time.</summary>
    public IReadOnlyList<string> Machines { get; init; } = [];

    /// <summary>The maximum number of faults in an execution; 0 for none.</summary>
    public int FaultsMax { get; init; } = 2;

    /// <summary>The maximum fault-free time before each fault. Must be positive.</summary>
    public TimeSpan QuietMax { get; init; } = TimeSpan.FromSeconds(20);

    /// <summary>The possible durations of temporary faults, and distances of clock jumps. At least one.</summary>
    public IReadOnlyList<TimeSpan> Durations { get; init; } =
    [
        TimeSpan.FromMilliseconds(50), TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(5), TimeSpan.FromSeconds(30),
    ];
}
