namespace Vigil.Sim.Harness.Mutation;

/// <summary>What is run to find out whether a mutant is detected.</summary>
internal enum Setup
{
    /// <summary>A single in-memory server, with clients and faults.</summary>
    Server,

    /// <summary>Clusters of one, three and five members with disks.</summary>
    Clusters,

    /// <summary>Raft nodes alone.</summary>
    Raft,

    /// <summary>The log alone, with its disk.</summary>
    Storage,

    /// <summary>The client library alone, against misbehaving fake servers.</summary>
    Client,

    /// <summary>Clusters whose users send requests while their permissions change.</summary>
    Auth,

    /// <summary>The lock and election services, with callers that compete for one lock.</summary>
    Locks,

    /// <summary>The client library's recipes, used by several workers together.</summary>
    Recipes,

    /// <summary>Ranges that are streamed while others write.</summary>
    RangeStreams,

    /// <summary>Operators who change members, alarms, leases and users while a member is away.</summary>
    Operators,

    /// <summary>One server and the model, with requests that are drawn from the schema.</summary>
    Requests,

    /// <summary>The store alone and the model, with other calls wherever one releases the lock.</summary>
    Store,

    /// <summary>A cluster and the model, with the procedures of the guides for operators.</summary>
    Procedures,

    /// <summary>One member and the model, with requests from the schema by any user with any token.</summary>
    Users,

    /// <summary>One member, at each of its limits and beyond.</summary>
    Limits,

    /// <summary>The embedded store, in memory and on a disk with crashes.</summary>
    Embedded,

    /// <summary>Caches, recipes and watches whose member stays partitioned, or whose store is reset.</summary>
    Freshness,
}
