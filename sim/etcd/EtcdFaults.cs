namespace Vigil.Sim.Etcd;

/// <summary>Specifies the faults that a <see cref="SimEtcd"/> injects to test its clients.</summary>
[Flags]
public enum EtcdFaults
{
    /// <summary>No faults.</summary>
    None = 0,

    /// <summary>The response to a read is delayed while the store changes.</summary>
    DelayedRead = 1,

    /// <summary>A client loses its connections for a while, possibly while a watch catches up.</summary>
    Disconnect = 2,

    /// <summary>The history that a client needs is compacted while the client is disconnected or delayed.</summary>
    Compaction = 4,

    /// <summary>A write is applied, but the connection breaks before the response arrives.</summary>
    LostResponse = 8,

    /// <summary>A client is killed after one of its writes is applied. Its function then starts again.</summary>
    Crash = 16,

    /// <summary>A client is disconnected until its lease expires. Applies to TTLs of up to ten minutes.</summary>
    LeaseExpiry = 32,

    /// <summary>The member that serves a client is killed, and restarts with its data.</summary>
    Restart = 64,

    /// <summary>Leadership is transferred. Needs three members.</summary>
    LeaderChange = 128,

    /// <summary>A client can reconnect only to a member that lacks the latest writes. Needs three members.</summary>
    LaggingMember = 256,

    /// <summary>
    /// The member that serves a client is partitioned from its peers. <see cref="SimEtcd.SettleAsync"/> doesn't heal
    /// this fault. Needs three members.
    /// </summary>
    PartitionedMember = 512,

    /// <summary>A client is killed at any message, or in any step of the code that handles a message.</summary>
    CrashAnywhere = 1024,

    /// <summary>
    /// A client's process is paused for a while, at any message. A client with a lease is also paused between messages.
    /// </summary>
    Pause = 2048,

    /// <summary>A client's connections stop for good, without a reset. New connections work.</summary>
    HalfOpen = 4096,

    /// <summary>Two members are down at the same time, for a while. Needs three members.</summary>
    QuorumLoss = 8192,

    /// <summary>The store is restored from a backup, so its revision decreases. Needs one member.</summary>
    Restore = 16384,

    /// <summary>The NOSPACE alarm is raised for a while, so that puts are rejected.</summary>
    NoSpace = 32768,

    /// <summary>
    /// A generated script also writes the keys at the bounds of its prefix, and empty, repeated and large values.
    /// </summary>
    BoundaryData = 65536,

    /// <summary>A client receives SIGTERM, is killed if it still runs after 30 seconds, and starts again.</summary>
    Stop = 131072,

    /// <summary>
    /// The process of the member that serves a client hangs, while its machine still responds to TCP. In a cluster,
    /// <see cref="SimEtcd.SettleAsync"/> doesn't heal this fault.
    /// </summary>
    FrozenMember = 262144,

    /// <summary>A client's wall clock jumps forward or backward, and is corrected later.</summary>
    ClockJump = 524288,

    /// <summary>
    /// An operator deletes a key that a client has written, or revokes a client's lease. This fault is off by default,
    /// because no lock or election stays exclusive under it.
    /// </summary>
    Operator = 1048576,

    /// <summary>
    /// The default: all faults except <see cref="Restore"/> and <see cref="Operator"/>, as far as the members allow.
    /// </summary>
    All = DelayedRead | Disconnect | Compaction | LostResponse | Crash | LeaseExpiry | Restart | LeaderChange
        | LaggingMember | PartitionedMember | CrashAnywhere | Pause | HalfOpen | QuorumLoss | NoSpace | BoundaryData
        | Stop | FrozenMember | ClockJump,
}
