namespace Vigil.Sim.Harness;

/// <summary>The kinds of faults.</summary>
/// <remarks>
/// Messages are never dropped or duplicated individually, because a TCP stream either delivers them in order or
/// breaks. To its user, packet loss shows as a slow or blocked link or a broken connection.
/// </remarks>
internal enum FaultKind
{
    /// <summary>A client's connection breaks at both ends at once.</summary>
    [Fault(FaultScope.Server, FaultImpact.Loss)]
    Reset,

    /// <summary>No messages are delivered between a client and the server.</summary>
    [Fault(FaultScope.Server, FaultImpact.Delay)]
    Partition,

    /// <summary>No messages are delivered from a client to the server: a half-open link.</summary>
    [Fault(FaultScope.Server, FaultImpact.Delay)]
    BlockRequests,

    /// <summary>No messages are delivered from the server to a client: a half-open link.</summary>
    [Fault(FaultScope.Server, FaultImpact.Delay)]
    BlockResponses,

    /// <summary>The server is killed and restarted; its machine resets the connections.</summary>
    [Fault(FaultScope.Server, FaultImpact.Outage)]
    Restart,

    /// <summary>The server's machine fails and is replaced, without resetting connections.</summary>
    [Fault(FaultScope.Server, FaultImpact.Outage)]
    SilentRestart,

    /// <summary>The link between a client and the server alternates between blocked and open.</summary>
    [Fault(FaultScope.Server, FaultImpact.Delay)]
    Flapping,

    /// <summary>Messages between a client and the server take much longer, in both directions.</summary>
    [Fault(FaultScope.Server, FaultImpact.Delay)]
    SlowLink,

    /// <summary>A process is paused, then resumes.</summary>
    [Fault(FaultScope.Server, FaultImpact.Delay)]
    Pause,

    /// <summary>Each step of a process takes time.</summary>
    [Fault(FaultScope.Server, FaultImpact.Outage)]
    SlowProcess,

    /// <summary>The wall clock of a process jumps.</summary>
    [Fault(FaultScope.Server, FaultImpact.None)]
    ClockJump,

    /// <summary>No messages are delivered between a member and the others.</summary>
    [Fault(FaultScope.Cluster, FaultImpact.Delay)]
    PeerPartition,

    /// <summary>No messages are delivered from a member to the others.</summary>
    [Fault(FaultScope.Cluster, FaultImpact.Delay)]
    PeerMute,

    /// <summary>No messages are delivered to a member from the others.</summary>
    [Fault(FaultScope.Cluster, FaultImpact.Delay)]
    PeerDeaf,

    /// <summary>The connections between a member and the others break, interrupting any snapshot in transit.</summary>
    [Fault(FaultScope.Cluster, FaultImpact.Loss)]
    PeerReset,

    /// <summary>All members' machines lose power at once.</summary>
    [Fault(FaultScope.Cluster, FaultImpact.Outage)]
    PowerCut,

    /// <summary>Syncs of a member's disk take a long time.</summary>
    [Fault(FaultScope.Cluster, FaultImpact.Outage)]
    SlowDisk,

    /// <summary>
    /// Syncs or reads of a member's disk fail, or a bit of a file of values is wrong: the process ends, and is
    /// restarted when the disk works again.
    /// </summary>
    [Fault(FaultScope.Cluster, FaultImpact.Outage)]
    FailingDisk,

    /// <summary>A member's disk is full: the process ends and is restarted when there is space.</summary>
    [Fault(FaultScope.Cluster, FaultImpact.Outage)]
    FullDisk,

    /// <summary>An operator transfers leadership.</summary>
    [Fault(FaultScope.Cluster, FaultImpact.Loss)]
    LeaderMove,

    /// <summary>
    /// An operator adds a learner, waits until it has caught up, promotes it and removes another member.
    /// </summary>
    [Fault(FaultScope.Cluster, FaultImpact.Outage)]
    MemberChange,

    /// <summary>
    /// A member's writes and syncs hang for the duration of the fault. The process is then killed, since they might
    /// never return.
    /// </summary>
    [Fault(FaultScope.Cluster, FaultImpact.Outage)]
    HangingDisk,

    /// <summary>Messages between a member and the others take much longer, in both directions.</summary>
    [Fault(FaultScope.Cluster, FaultImpact.Delay)]
    SlowPeer,

    /// <summary>
    /// A process outside the cluster sends messages to a member's peer port that no correct member sends: impossible
    /// terms and indexes, invalid entries and snapshots, messages under another member's name, and replays of
    /// recorded messages. If members share a secret, it also forges messages that a member could have sent.
    /// </summary>
    [Fault(FaultScope.Cluster, FaultImpact.Outage)]
    HostilePeer,

    /// <summary>
    /// A member's disk stalls for the duration of the fault and then continues; the process survives and has to catch
    /// up.
    /// </summary>
    [Fault(FaultScope.Cluster, FaultImpact.Delay)]
    FrozenDisk,

    /// <summary>
    /// An operator adds a member and immediately removes or promotes it, while another operator transfers leadership.
    /// </summary>
    [Fault(FaultScope.Reconfiguration, FaultImpact.Outage)]
    ChangeBesideMove,

    /// <summary>
    /// An operator removes a member and adds a new one with the same name and address on a new machine.
    /// </summary>
    [Fault(FaultScope.Reconfiguration, FaultImpact.Outage)]
    MemberReturn,

    /// <summary>An operator stops a member, which hands its leadership over, and starts it again.</summary>
    [Fault(FaultScope.Recovery, FaultImpact.Outage)]
    Stop,

    /// <summary>A member is started with its usual flags on an empty directory, and later on its own again.</summary>
    [Fault(FaultScope.Recovery, FaultImpact.Outage)]
    LostDirectory,

    /// <summary>An operator asks for <c>--force-new-cluster</c> while the other members are there.</summary>
    [Fault(FaultScope.Recovery, FaultImpact.Outage)]
    MistakenForce,

    /// <summary>All members fail. The one with the newest log is started with <c>--force-new-cluster</c>.</summary>
    [Fault(FaultScope.Recovery, FaultImpact.Outage)]
    ForcedCluster,

    /// <summary>Some reads of a member's values fail for lack of memory.</summary>
    [Fault(FaultScope.Recovery, FaultImpact.Outage)]
    LowMemory,

    /// <summary>While no response reaches a client, an operator replaces all members from a new backup.</summary>
    [Fault(FaultScope.Recovery, FaultImpact.Outage)]
    Restore,

    /// <summary>The task that has reached a point stalls, while its process goes on.</summary>
    [Fault(FaultScope.InjectionPoint, FaultImpact.Delay)]
    Stall,

    /// <summary>The tasks of its process that are ready to run then stall, such as those that it has woken.</summary>
    [Fault(FaultScope.InjectionPoint, FaultImpact.Delay)]
    StallWoken,

    /// <summary>A client takes a step at a point, beside those of its script.</summary>
    [Fault(FaultScope.InjectionPoint, FaultImpact.Delay)]
    Request,
}
