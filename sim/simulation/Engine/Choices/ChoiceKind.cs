using System.ComponentModel;

namespace Vigil.Sim.Engine.Choices;

/// <summary>What a choice decides.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public enum ChoiceKind
{
    /// <summary>Which of the enabled steps runs next.</summary>
    Step = 0,

    /// <summary>The latency of a message.</summary>
    Latency = 1,

    /// <summary>Whether, when and how something fails.</summary>
    Fault = 2,

    /// <summary>A random number drawn by the code under test.</summary>
    Entropy = 3,

    /// <summary>What the clients do.</summary>
    Workload = 4,

    /// <summary>What a crash leaves of unsynced data, and whether a disk fails.</summary>
    Disk = 5,

    /// <summary>
    /// An addition to a workload. Additions have a random stream of their own, so that new ones leave the rest of a
    /// seed's execution unchanged.
    /// </summary>
    Addition = 6,

    /// <summary>Whether an operation of a test runs (1) or is skipped (0). Only shrinking adds these choices.</summary>
    Operation = 7,
}
