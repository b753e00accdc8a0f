using Grpc.Core;
using Vigil.Sim.Engine;
using Vigil.Sim.Engine.Network;
using Vigil.Sim.Harness;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Etcd;

/// <summary>The store or client library of a user, as a <see cref="BlackBoxCheck"/> reaches it.</summary>
/// <param name="world">The world of the execution.</param>
internal abstract class Subject(SimWorld world) : IServers
{
    /// <summary>The world of the execution.</summary>
    public SimWorld World => world;

    /// <summary>The network that the clients use.</summary>
    public virtual SimNetwork Network => world.Network;

    /// <summary>The features that the subject declares. They are known when the clients are connected.</summary>
    public AdapterFeatures Features { get; protected set; } = AdapterFeatures.All;

    /// <summary>The features that this kind of subject can't have, and why.</summary>
    public abstract (AdapterFeatures Features, string Reason) Impossible { get; }

    /// <summary>The most writes in a burst. Each write is expensive on simulated machines.</summary>
    public virtual int MaxBurst => world.Host is null ? Bursts.MaxWrites : 70;

    /// <summary>Whether faults happen beside those of the workload.</summary>
    public virtual bool HasOtherFaults => world.Disturbances.Exists(static faults => !faults.IsCompleted);

    /// <inheritdoc cref="SimServer.Abandoned"/>
    /// <remarks>An adapter has no handlers, and doesn't have to observe the token of a watch.</remarks>
    public virtual IEnumerable<string> Abandoned => [];

    /// <inheritdoc/>
    public abstract IEnumerable<SimProcess> Processes { get; }

    /// <summary>Applies the latencies and the flow control of a workload.</summary>
    public virtual void Configure(LinkOptions link)
    {
        world.Network.Options = Network.Options = link with
        {
            KeepAliveTimeout = world.Network.Options.KeepAliveTimeout,
        };

        // A real server would only log that it has written to a client that left.
        world.Network.CancelsAbortedCalls = Network.CancelsAbortedCalls = true;
        world.OmitFromTrace("/etcdserverpb.");
    }

    /// <summary>Starts the machine of a client, and returns the client's process and its connection.</summary>
    public abstract Task<(SimProcess Process, CallInvoker Server)> ConnectAsync(int client);

    /// <summary>Called just before the scripts begin.</summary>
    public virtual void Begin()
    {
    }

    /// <summary>Waits until the faults beside those of the workload have ended.</summary>
    public virtual async Task SettleAsync()
    {
        while (world.Disturbances.Find(static faults => !faults.IsCompleted) is { } running)
        {
            await running;
        }
    }

    /// <inheritdoc/>
    public abstract SimProcess TargetOf(FaultStep fault);

    /// <inheritdoc/>
    public virtual void Restart(FaultStep fault, bool isSilent) =>
        throw Seams.Invariant.Unreachable("A workload without the feature Restarts has no restart.");

    /// <summary>Returns the name of a client's machine.</summary>
    protected static string NameOf(int client) => $"client-{client}";
}
