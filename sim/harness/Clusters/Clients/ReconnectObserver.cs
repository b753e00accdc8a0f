using Vigil.Api;
using Vigil.Client;

namespace Vigil.Sim.Harness;

/// <summary>Observes only the reconnects of watches, for a trace.</summary>
/// <param name="onReconnect">Receives the revision that a watch resumes from; 0 for the current one.</param>
internal sealed class ReconnectObserver(Action<long> onReconnect) : IWatchObserver
{
    /// <summary>Starts a watch with this observer.</summary>
    public WatchHandle Watch(VigilClient client, ClientWatchOptions options, CancellationToken stop) =>
        client.Watch(options, this, stop);

    public void Reconnected(int attempt, long fromRevision) => onReconnect(fromRevision);

    public void Disbelieved(long headerRevision, IReadOnlyList<Event> events)
    {
    }

    public void DisbelievedProgress(long revision)
    {
    }
}
