namespace Vigil.Sim.Suites;

/// <summary>The part of the client library that a <see cref="FreshnessConsumer"/> uses.</summary>
internal enum ConsumerKind
{
    /// <summary>Reads a cache.</summary>
    Cache,

    /// <summary>Waits for a mutex.</summary>
    Mutex,

    /// <summary>Waits for a read lock.</summary>
    ReadLock,

    /// <summary>Waits for a write lock.</summary>
    WriteLock,

    /// <summary>Waits for a semaphore.</summary>
    Semaphore,

    /// <summary>Waits to be elected.</summary>
    Candidate,

    /// <summary>Waits at a barrier.</summary>
    Barrier,

    /// <summary>Waits for an item of a queue.</summary>
    Queue,

    /// <summary>Observes the leader of an election.</summary>
    Observer,

    /// <summary>Waits for the first leader of an election.</summary>
    ObserverWithoutLeader,

    /// <summary>Reads a watch.</summary>
    Watch,

    /// <summary>Reads a watch that resynchronizes.</summary>
    ResyncingWatch,

    /// <summary>Holds a mutex. This kind and the following ones are only used with a store that is reset.</summary>
    Holder,

    /// <summary>Commits transactions in a session.</summary>
    Committer,

    /// <summary>Resumes a watch from a saved position.</summary>
    SavedWatch,
}
