using Vigil.Core;
using Vigil.Server;
using Vigil.Sim.Engine.Scheduling;

namespace Vigil.Sim.Harness.Clusters.Servers;

/// <summary>The servers of an execution: a single in-memory server or the members of a cluster.</summary>
internal interface IServers
{
    /// <summary>The names that clients connect to, including servers that are down.</summary>
    IReadOnlyList<string> Names { get; }

    /// <summary>The running processes.</summary>
    IEnumerable<SimProcess> Processes { get; }

    /// <summary>The stores of the running servers.</summary>
    IEnumerable<WatchableStore> Stores { get; }

    /// <summary>The number of watcher buffers that <see cref="Stores"/> have evicted. Read after every step.</summary>
    long EvictedTotal { get; }

    /// <summary>The servers that are running and have read their disks.</summary>
    IEnumerable<MemberAssembly> Assemblies { get; }

    /// <summary>The accumulated counters of the stores, across all restarts.</summary>
    StoreStats Totals { get; }

    /// <summary>Whether a killed server restarts immediately, because no other one can serve in the meantime.</summary>
    bool RestartsImmediately { get; }

    /// <summary>Determines the server that a fault affects.</summary>
    /// <param name="member">An index into <see cref="Names"/>, wrapped around; negative for the current leader.</param>
    int Resolve(int member);

    /// <summary>The server ID that alarms use; an unused ID for an index past the last server.</summary>
    /// <param name="member">The server's index, from 0.</param>
    ulong IdOf(int member);

    /// <summary>The alarms and their causes.</summary>
    AlarmTracker Alarms { get; }

    /// <summary>The server's current process, or its last one if the server is down.</summary>
    SimProcess ProcessOf(int member);

    /// <summary>Kills a server's process. Does nothing if it is not running.</summary>
    /// <param name="member">An index into <see cref="Names"/>.</param>
    /// <param name="isSilent">Whether the whole machine fails, so that connections are not reset.</param>
    void Kill(int member, bool isSilent);

    /// <summary>Starts a server. Does nothing if it is running.</summary>
    void Start(int member);
}
