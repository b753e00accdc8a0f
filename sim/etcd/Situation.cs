namespace Vigil.Sim.Etcd;

/// <summary>Specifies a situation that an etcd client must handle.</summary>
/// <remarks>The result of a test counts the executions in which each situation occurred.</remarks>
public enum Situation
{
    /// <summary>A watched key changed after a client listed the keys and before it created its watch.</summary>
    WriteBetweenListAndWatch = 0,

    /// <summary>A client created a watch after a fault had ended an earlier watch.</summary>
    Reconnected = 1,

    /// <summary>A client's watch was canceled, because the history that it needed was compacted.</summary>
    ResumedAfterCompaction = 2,

    /// <summary>The compacted history that a client's watch needed contained the deletion of a watched key.</summary>
    DeleteCompacted = 3,

    /// <summary>A client's write was applied, but the response was lost.</summary>
    ResponseLost = 4,

    /// <summary>A client was killed after one of its writes was applied.</summary>
    CrashedAfterWrite = 5,

    /// <summary>A lease expired while its client was disconnected.</summary>
    LeaseExpired = 6,

    /// <summary>The member that served a client restarted.</summary>
    MemberRestarted = 7,

    /// <summary>Another member became the leader.</summary>
    LeaderChanged = 8,

    /// <summary>A client sent a request to a member that lacked a revision that the client had received.</summary>
    ReachedLaggingMember = 9,

    /// <summary>The member that served a client was partitioned from its peers.</summary>
    MemberPartitioned = 10,
}
