namespace Vigil.Sim.Suites;

/// <summary>The recipe that the workers use in an execution.</summary>
internal enum RecipeKind
{
    /// <summary>They take turns holding a mutex.</summary>
    Mutex,

    /// <summary>They take turns as leader, and one observes the leaders.</summary>
    Election,

    /// <summary>They read concurrently or write exclusively.</summary>
    ReaderWriterLock,

    /// <summary>Two of them may hold it at once.</summary>
    Semaphore,

    /// <summary>They add items to a queue and take them.</summary>
    Queue,

    /// <summary>One closes and opens a barrier that the others wait for.</summary>
    Barrier,

    /// <summary>They change three keys atomically.</summary>
    Stm,

    /// <summary>They change keys that one of them caches.</summary>
    Cache,
}
