using Vigil.Sim.Engine;

namespace Vigil.Sim.Harness;

/// <summary>The servers of an execution, as far as the faults of any store need them.</summary>
internal interface IServers
{
    /// <summary>The running processes.</summary>
    IEnumerable<SimProcess> Processes { get; }

    /// <summary>Returns the current process of the server that a fault affects.</summary>
    SimProcess TargetOf(FaultStep fault);

    /// <summary>Kills the server that a fault affects, and starts it again at once.</summary>
    /// <param name="fault">The fault.</param>
    /// <param name="isSilent">Whether the whole machine fails, so that connections are not reset.</param>
    void Restart(FaultStep fault, bool isSilent);
}
