namespace Vigil.Sim.Concurrency;

/// <summary>Specifies differences from every sequential order that some correct classes have.</summary>
[Flags]
public enum Differences
{
    /// <summary>No differences.</summary>
    None = 0,

    /// <summary>Calls return other instances, as when a pool creates a spare object.</summary>
    Instances = 1,

    /// <summary>A returned sequence changes while it is enumerated, as a <c>ConcurrentDictionary</c> does.</summary>
    ChangingSequences = 2,

    /// <summary>A call sees a timer's callback halfway, as when a cache evicts entries one by one.</summary>
    PartialCallbacks = 4,

    /// <summary>A returned object changes later or differs between runs, as a handle to a live object does.</summary>
    LiveObjects = 8,

    /// <summary>The class reacts to time, but the model or the invariant doesn't. Time then doesn't pass.</summary>
    Time = 16,

    /// <summary>All differences.</summary>
    All = Instances | ChangingSequences | PartialCallbacks | LiveObjects | Time,
}
