using Grpc.Core;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Etcd;

/// <summary>Represents the options of a check of <see cref="EtcdProperties"/>.</summary>
public sealed record ConformanceOptions
{
    /// <summary>Gets the features that the store lacks, and that the check must not use. The default is none.</summary>
    /// <remarks>A call that fails with the status <c>Unimplemented</c> needs no exclusion.</remarks>
    public AdapterFeatures Excluded { get; init; }

    /// <summary>Gets a value that indicates whether the store can skip revision numbers.</summary>
    /// <remarks>
    /// The empty store can then be at any revision. An execution can skip 100,000 numbers in total. A search of states
    /// doesn't support this option.
    /// </remarks>
    public bool SkipsRevisions { get; init; }

    /// <summary>Gets a value that indicates whether the store can compact its history without a request.</summary>
    /// <remarks>
    /// Any read or watch of a past revision can then get the compaction error. A search of states doesn't support this
    /// option.
    /// </remarks>
    public bool CompactsItself { get; init; }

    /// <summary>Gets your own properties, which the check applies in addition to Vigil's.</summary>
    public IReadOnlyList<WatchProperty> Properties { get; init; } = [];

    /// <summary>
    /// Gets a function that connects a client to the server of <see cref="EtcdProperties.CheckServerAsync"/>, or
    /// <see langword="null"/> to use <see cref="MachineProcess.Connect"/>.
    /// </summary>
    /// <remarks>For a server that listens on a simulated socket, return the invoker of a channel.</remarks>
    public Func<MachineProcess, CallInvoker>? Connect { get; init; }
}
