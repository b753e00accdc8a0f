using System.Globalization;

namespace Vigil.Sim.Suites;

/// <summary>The external events of a small cluster, and the arrival of messages.</summary>
internal enum SmallKind : byte
{
    /// <summary>A message arrives, or is lost if the link is cut.</summary>
    Arrive,

    /// <summary>The election timeout expires, and the node campaigns.</summary>
    TimeOut,

    /// <summary>A leader's heartbeat is due. Enabled once the node has led.</summary>
    Beat,

    /// <summary>A client proposes a command, whose number is the argument. Enabled once the node has led.</summary>
    Propose,

    /// <summary>The removal of the node in the argument is proposed. Enabled once the node has led.</summary>
    Remove,

    /// <summary>The node in the argument is proposed as a learner. Enabled once the node has led.</summary>
    AddLearner,

    /// <summary>A client begins a linearizable read, whose number is the argument.</summary>
    Read,

    /// <summary>Leadership is transferred to the node in the argument. Enabled once the node has led.</summary>
    Transfer,

    /// <summary>The node takes a snapshot of its applied state and compacts the log.</summary>
    Compact,

    /// <summary>A client sets a key to the number in the argument. Enabled once the node has led.</summary>
    Put,

    /// <summary>
    /// A client watches that key at the node, starting at the revision in the argument; 0 for the current one.
    /// </summary>
    Watch,

    /// <summary>The client reads all pending events of its watch.</summary>
    Drain,

    /// <summary>The node is partitioned from all others: messages to and from it are lost.</summary>
    Cut,

    /// <summary>The partition ends.</summary>
    Heal,
}

/// <summary>An external event or the arrival of a message.</summary>
/// <param name="Kind">The kind of event.</param>
/// <param name="Node">The node; for a message, its recipient.</param>
/// <param name="Argument">The argument, depending on the kind; otherwise 0.</param>
internal readonly record struct SmallEvent(SmallKind Kind, int Node, int Argument = 0)
{
    /// <summary>Whether it is only enabled once its node has led.</summary>
    public bool NeedsLeader => Kind is SmallKind.Beat or SmallKind.Propose or SmallKind.Remove or SmallKind.AddLearner
        or SmallKind.Transfer or SmallKind.Put;

    /// <summary>Whether it affects only the network and no node.</summary>
    public bool IsOfNetwork => Kind is SmallKind.Cut or SmallKind.Heal;

    /// <inheritdoc/>
    public override string ToString() => Argument == 0
        ? string.Create(CultureInfo.InvariantCulture, $"n{Node} {Kind}")
        : string.Create(CultureInfo.InvariantCulture, $"n{Node} {Kind} {Argument}");
}
