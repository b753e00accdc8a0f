namespace Vigil.Sim.Engine;

/// <summary>Specifies what a choice decides.</summary>
internal enum ChoiceKind
{
    /// <summary>Which of the enabled steps runs next.</summary>
    Step = 0,

    /// <summary>The latency of a message.</summary>
    Latency = 1,

    /// <summary>Whether, when and how something fails.</summary>
    Fault = 2,

    /// <summary>A random number that the code under test generates.</summary>
    Entropy = 3,

    /// <summary>What the clients do.</summary>
    Workload = 4,

    /// <summary>Which unsynced data survives a crash, and whether a disk fails.</summary>
    Disk = 5,

    /// <summary>Whether an operation of a test runs (1) or is skipped (0). Only shrinking adds these choices.</summary>
    Operation = 7,
}
