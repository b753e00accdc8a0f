using Vigil.Core;
using Vigil.Replica;
using Vigil.Server;
using Vigil.Sim.Engine;

namespace Vigil.Sim.Harness;

/// <summary>One server of a <see cref="SimCluster"/>: its machine, which survives restarts, and its process.</summary>
internal abstract class ServerHost(string name, ServerIdentity identity, SimProcess process)
{
    /// <summary>Its identity, which may be changed while it is down.</summary>
    public ServerIdentity Identity { get; set; } = identity;

    /// <summary>The name that clients connect to.</summary>
    public string Name => name;

    /// <summary>Its current process, or its last one if it is down.</summary>
    public SimProcess Process { get; protected set; } = process;

    /// <summary>Whether its process is alive.</summary>
    public bool IsRunning => Process.IsAlive;

    /// <summary>The parts of its process; null until a member has read its disk.</summary>
    public MemberAssembly? Assembly { get; protected set; }

    /// <summary>Its store; null until a member has read its disk.</summary>
    public abstract WatchableStore? Store { get; }

    /// <summary>The accumulated counters of its stores, across all restarts; null before its first store.</summary>
    public StoreStats? Totals => Store is null ? EarlierTotals : Store.ReadStats().After(EarlierTotals);

    /// <summary>The <see cref="Totals"/> when its last process ended; null before.</summary>
    protected StoreStats? EarlierTotals { get; set; }

    /// <summary>Starts its process. Does nothing if it is running.</summary>
    public abstract void Start();

    /// <summary>Kills its process.</summary>
    /// <param name="isSilent">Whether the whole machine fails, so that connections are not reset.</param>
    public abstract void Kill(bool isSilent);
}
