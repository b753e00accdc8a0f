using Vigil.Client;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Etcd;

/// <summary>Says in the trace why Vigil's client creates a watch again, which its messages don't show.</summary>
/// <param name="world">The world of the execution.</param>
/// <param name="client">The name of the client's machine.</param>
internal sealed class WatchRestarts(SimWorld world, string client) : IWatchObserver
{
    /// <inheritdoc/>
    public void Leaving(string reason) =>
        world.Log(client, $"will create its watch again: {reason.Split('\n')[0].TrimEnd()}");

    /// <inheritdoc/>
    public void Reconnected(int attempt, long fromRevision)
    {
    }

    /// <inheritdoc/>
    public void Disbelieved(long headerRevision, IReadOnlyList<Api.Event> events)
    {
    }

    /// <inheritdoc/>
    public void DisbelievedProgress(long revision)
    {
    }
}
