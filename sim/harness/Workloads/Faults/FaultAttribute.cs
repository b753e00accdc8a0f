namespace Vigil.Sim.Harness;

/// <summary>Where a kind of fault applies.</summary>
internal enum FaultScope
{
    /// <summary>Any server and its clients, including a single in-memory server.</summary>
    Server,

    /// <summary>The members of a cluster. All cluster workloads can have these faults.</summary>
    Cluster,

    /// <summary>
    /// Clusters whose test allows compound membership changes. <see cref="FeatureDraws"/> generates these faults.
    /// </summary>
    Reconfiguration,

    /// <summary>
    /// Clusters whose test allows recovery procedures, such as a restart with other flags or data.
    /// <see cref="FeatureDraws"/> and the generators of the properties add these faults.
    /// </summary>
    Recovery,

    /// <summary>Any server, but only at an injection point (<see cref="FaultStep.At"/>).</summary>
    InjectionPoint,
}

/// <summary>The worst effect that a short fault may have on a client's calls.</summary>
internal enum FaultImpact
{
    /// <summary>Calls are not affected.</summary>
    None,

    /// <summary>Calls are delayed for the duration of the fault, but not lost.</summary>
    Delay,

    /// <summary>A write in flight may be lost, and the client must not retry it.</summary>
    Loss,

    /// <summary>Any call may fail.</summary>
    Outage,
}

/// <summary>Declares where a <see cref="FaultKind"/> applies, and how it affects clients.</summary>
[AttributeUsage(AttributeTargets.Field)]
internal sealed class FaultAttribute(FaultScope scope, FaultImpact impact) : Attribute
{
    /// <summary>Where the fault applies.</summary>
    public FaultScope Scope => scope;

    /// <summary>The worst effect on a client's calls if the fault is short.</summary>
    public FaultImpact Impact => impact;
}
